import { createHash } from 'node:crypto';
import { download, type Downloaded } from '../../activities/http.ts';
import { parseImageReference } from '../../cluster/declaration/image-reference.ts';
import type { Images } from '../../cluster/declaration/images.ts';
import { CkeError } from '../../cluster/errors.ts';

const timeoutMilliseconds = 30_000;
/** Size limit of a response. Registries accept manifests of up to about 4 MiB. */
const maxBytes = 16 * 1024 * 1024;
const tooLong = () => new Error(`more than ${maxBytes} bytes`);

/** Accepted manifest types: a multi-platform index if the registry has one, otherwise the manifest of a single image. */
const manifestTypes = [
  'application/vnd.oci.image.index.v1+json',
  'application/vnd.docker.distribution.manifest.list.v2+json',
  'application/vnd.oci.image.manifest.v1+json',
  'application/vnd.docker.distribution.manifest.v2+json',
].join(', ');

/**
 * Pins each image reference to the digest that its tag currently points to. References that already have a digest are unchanged. Queries
 * the registries anonymously.
 * @throws CkeError ImageMissing
 */
export async function withDigests(images: Partial<Images>): Promise<Partial<Images>> {
  const pinned = Object.entries(images).map(async ([name, image]) => [name, await withDigest(image)]);
  return Object.fromEntries(await Promise.all(pinned)) as Partial<Images>;
}

async function withDigest(image: string): Promise<string> {
  const { digest } = parseImageReference(image) ?? {};
  if (digest !== undefined) return image;
  try {
    // Compute the digest from the manifest, as Docker does, instead of trusting the registry's header.
    return `${image}@sha256:${createHash('sha256')
      .update(await manifestOf(image))
      .digest('hex')}`;
  } catch (error) {
    throw new CkeError({
      code: 'ImageMissing',
      message: `could not get the digest from the registry for ${image}`,
      got: error instanceof Error ? error.message : String(error),
      fix: `on a machine that reaches the registry (after docker login, if required), run: docker buildx imagetools inspect ${image}`,
      remedy: 'never',
    });
  }
}

async function manifestOf(image: string): Promise<Buffer> {
  const url = manifestUrl(image);
  const headers = { accept: manifestTypes };
  const first = await fetchWithTimeout(url, headers);
  const response =
    first.status === 401
      ? await fetchWithTimeout(url, { ...headers, ...(await anonymousAuthorization(first)) })
      : first;
  if (!response.ok) throw new Error(`HTTP status ${response.status}`);
  return response.body;
}

const fetchWithTimeout = (url: string, headers: Record<string, string> = {}): Promise<Downloaded> =>
  download(url, { headers, timeoutMilliseconds, maxBytes, tooLong });

/** URL of a tag's manifest. As in Docker, short names refer to Docker Hub, and a registry on this machine is reached without TLS. */
function manifestUrl(image: string): string {
  const { registry = 'docker.io', repository, tag = 'latest' } = parseImageReference(image) ?? { repository: image };
  const isHub = registry === 'docker.io';
  const scheme = /^(?:localhost|127(?:\.\d+){3})(?::\d+)?$/u.test(registry) ? 'http' : 'https';
  const path = isHub && !repository.includes('/') ? `library/${repository}` : repository;
  return `${scheme}://${isHub ? 'registry-1.docker.io' : registry}/v2/${path}/manifests/${tag}`;
}

/** Fetches an anonymous token from the token server that a public registry names in its 401 response. */
async function anonymousAuthorization({ headers }: Downloaded): Promise<{ authorization: string }> {
  const challenge = headers.get('www-authenticate') ?? '';
  const fields = [...challenge.matchAll(/(\w+)="([^"]*)"/gu)].map(([, name = '', value = '']) => [name, value]);
  const { realm, ...query } = Object.fromEntries(fields) as Record<string, string>;
  if (realm === undefined || !/^bearer /iu.test(challenge)) throw new Error('the registry requires a login');
  const response = await fetchWithTimeout(`${realm}?${new URLSearchParams(query).toString()}`);
  if (!response.ok) throw new Error(`the registry requires a login: HTTP status ${response.status}`);
  const { token, access_token } = JSON.parse(response.body.toString()) as { token?: string; access_token?: string };
  return { authorization: `Bearer ${token ?? access_token ?? ''}` };
}
