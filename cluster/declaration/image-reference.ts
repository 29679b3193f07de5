import type { Finding } from './problems/problem.ts';
import { parseVersion, type Version } from './versions/versions.ts';

/** The parts of an image reference. */
export interface ImageReference {
  /** Host of the registry, with its port; absent for Docker Hub's short names. */
  registry?: string;
  repository: string;
  tag?: string;
  digest?: string;
}

const registryPattern =
  /^(?:[a-zA-Z0-9](?:[a-zA-Z0-9-]*[a-zA-Z0-9])?(?:\.[a-zA-Z0-9](?:[a-zA-Z0-9-]*[a-zA-Z0-9])?)*|\[[0-9a-fA-F:]+\])(?::[0-9]{1,5})?$/;
const pathComponentPattern = /^[a-z0-9]+(?:(?:\.|_|__|-+)[a-z0-9]+)*$/;
const tagPattern = /^[A-Za-z0-9_][A-Za-z0-9_.-]{0,127}$/;
const digestPattern = /^sha256:[0-9a-f]{64}$/;

/** Parses an image reference with the grammar of the CNCF Distribution project. Returns undefined if the text is not valid. */
export function parseImageReference(text: string): ImageReference | undefined {
  const [nameAndTag = '', digest, ...extraParts] = text.split('@');
  if (extraParts.length > 0 || (digest !== undefined && !digestPattern.test(digest)) || text.length > 512)
    return undefined;
  const slash = nameAndTag.lastIndexOf('/');
  const colon = nameAndTag.lastIndexOf(':');
  const tag = colon > slash ? nameAndTag.slice(colon + 1) : undefined;
  const name = colon > slash ? nameAndTag.slice(0, colon) : nameAndTag;
  if (tag !== undefined && !tagPattern.test(tag)) return undefined;
  const [first = '', ...rest] = name.split('/');
  const hasRegistry = rest.length > 0 && (/[.:]/.test(first) || first === 'localhost' || first.startsWith('['));
  if (hasRegistry && !registryPattern.test(first)) return undefined;
  const repository = hasRegistry ? rest : [first, ...rest];
  if (!repository.every((part) => pathComponentPattern.test(part))) return undefined;
  return {
    ...(hasRegistry && { registry: first }),
    repository: repository.join('/'),
    ...(tag !== undefined && { tag }),
    ...(digest !== undefined && { digest }),
  };
}

/** Version in the tag of an image; undefined if the image is named only by its digest. */
export function versionOfImage(image: string | undefined): Version | undefined {
  return parseVersion(parseImageReference(image ?? '')?.tag ?? '');
}

/** Validates an image override. It must be a valid reference, with a digest or with a tag other than `latest`. */
export function imageFinding(text: string): Finding | undefined {
  const reference = parseImageReference(text);
  if (reference === undefined)
    return {
      code: 'invalid-image',
      want: '[registry/]repository[:tag][@sha256:…]',
      hint: 'the reference grammar requires a lower-case path without "..", and 64 hexadecimal digits in a digest',
    };
  if (reference.digest !== undefined) return undefined;
  if (reference.tag === undefined || reference.tag === 'latest')
    return {
      code: 'floating-image',
      want: 'a tag that names a version, or a digest',
      hint: 'otherwise each node could run a different image',
    };
  return undefined;
}

/** Validates a registry mirror: `host[:port][/path]`. */
export function mirrorFinding(text: string): Finding | undefined {
  const [host = '', ...path] = text.split('/');
  const isRegistryHost = /[.:]/.test(host) || host === 'localhost' || path.length === 0;
  if (
    text.length <= 256 &&
    registryPattern.test(host) &&
    isRegistryHost &&
    path.every((part) => pathComponentPattern.test(part))
  )
    return undefined;
  return {
    code: 'invalid-mirror',
    want: 'host[:port][/path], such as registry.example.com/k8s',
    hint: 'no https://, no slash at the end, no tag',
  };
}

/** Validates the name of a registry: `host[:port]`. */
export function registryFinding(text: string): Finding | undefined {
  if (text.length <= 256 && registryPattern.test(text) && (/[.:]/.test(text) || text === 'localhost')) return undefined;
  return {
    code: 'invalid-registry',
    want: 'host[:port], such as registry.example.com:5000',
    hint: 'write the host as it appears in image names: no https://, no path',
  };
}

/** Replaces the registry of an image reference with a mirror. Docker Hub's short names get the prefix `library/`. */
export function mirrored(text: string, mirror: string): string {
  const reference = parseImageReference(text);
  if (reference === undefined) return text;
  const { registry, repository, tag, digest } = reference;
  const path = registry === undefined && !repository.includes('/') ? `library/${repository}` : repository;
  return `${mirror}/${path}${tag === undefined ? '' : `:${tag}`}${digest === undefined ? '' : `@${digest}`}`;
}
