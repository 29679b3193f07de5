import { createHash } from 'node:crypto';
import { canonicalJson } from '../../cluster/canonical.ts';
import type { CertificateRequest, IssuedCertificate } from '../../cluster/certificates/certificate.ts';
import { wantedGeneration, type ReissueOrder } from '../../cluster/certificates/expiry.ts';
import type { ComponentSpec, FileSpec } from '../../cluster/components/spec.ts';
import { loginAddress, type PrivateRegistry } from '../../cluster/declaration/private-registries.ts';
import { memoByIdentity } from '../../cluster/memo.ts';
import { renderKubeconfig } from '../../cluster/resources/kubeconfig.ts';
import type { Vault } from '../vault/vault.ts';
import type { IssuedPair } from '../certificates/vault/issue.ts';

export interface RenderedFile {
  path: string;
  mode: '0600' | '0644';
  bytes: Buffer;
}

export interface RenderedSet {
  files: RenderedFile[];
  /** Public facts about the issued certificates. */
  certificates: IssuedCertificate[];
}

/** Digest of a component's file specs. The specs refer to secrets by name, and never contain their values. */
export const filesDigest = memoByIdentity(({ files }: ComponentSpec): string => digestOf(canonicalJson(files)));

/** Returns a hash that is short enough to be part of a name. */
export function digestOf(text: string): string {
  return createHash('sha256').update(text).digest('hex').slice(0, 16);
}

/**
 * Renders the content of a component's files. Issues one certificate per distinct request, and reads the secrets from Vault. The result
 * must be sent only to the node that it was rendered for.
 * @throws CkeError when a call to Vault fails
 */
export async function renderFiles(input: {
  cluster: string;
  node: string;
  spec: ComponentSpec;
  vault: Vault;
  /** Operators' requests to renew certificates. They determine each certificate's `generation`. */
  rotations: ReissueOrder[];
}): Promise<RenderedSet> {
  const { cluster, node, spec, vault, rotations } = input;
  const issued = new Map<string, Promise<IssuedPair>>();
  const issueOnce = (request: CertificateRequest): Promise<IssuedPair> => {
    const key = canonicalJson(request);
    const keyPair = issued.get(key) ?? vault.issue({ cluster, request });
    issued.set(key, keyPair);
    return keyPair;
  };
  const texts = await Promise.all(spec.files.map((file) => renderFileText(file, { cluster, vault, issueOnce })));
  const pairs = await Promise.all(issued.values());
  return {
    files: spec.files.map(({ path, mode }, index) => ({ path, mode, bytes: Buffer.from(texts[index] ?? '') })),
    certificates: pairs.map(({ issued: one }) => ({
      ...one,
      generation: wantedGeneration(rotations, { kind: one.kind, node }),
    })),
  };
}

interface FileContentSources {
  cluster: string;
  vault: Vault;
  issueOnce: (request: CertificateRequest) => Promise<IssuedPair>;
}

async function renderFileText(file: FileSpec, { cluster, vault, issueOnce }: FileContentSources): Promise<string> {
  switch (file.content) {
    case 'text':
      return file.text;
    case 'certificate':
      return (await issueOnce(file.certificate)).certificate;
    case 'private-key':
      return (await issueOnce(file.certificate)).privateKey;
    case 'authority':
      return vault.authorityBundle({ cluster, authority: file.authority, ...issuersOption(file) });
    case 'kubeconfig': {
      const { certificate, privateKey } = await issueOnce(file.certificate);
      const authority = await vault.authorityBundle({ cluster, authority: 'kubernetes', ...issuersOption(file) });
      const user = file.certificate.commonName;
      return renderKubeconfig({ cluster: file.cluster, server: file.server, user, authority, certificate, privateKey });
    }
    case 'service-account': {
      const pairs = await vault.serviceAccountKeys({ cluster, ...(file.keys && { names: file.keys }) });
      return pairs.map(({ publicKey, privateKey }) => (file.part === 'public' ? publicKey : privateKey)).join('');
    }
    case 'registry-logins':
      return dockerConfig(file.registries, { cluster, vault });
    case 'encryption-configuration':
      return vault.encryptionConfiguration({ cluster, ciphers: file.ciphers });
  }
}

async function dockerConfig(
  registries: PrivateRegistry[],
  { cluster, vault }: Pick<FileContentSources, 'cluster' | 'vault'>,
): Promise<string> {
  const logins = registries.map(async (registry) => {
    const { username, password } = await vault.registryLogin({ cluster, entry: registry.credentials_secret });
    return [loginAddress(registry), { auth: Buffer.from(`${username}:${password}`).toString('base64') }] as const;
  });
  return `${JSON.stringify({ auths: Object.fromEntries(await Promise.all(logins)) })}\n`;
}

function issuersOption({ issuers }: { issuers?: string[] }): { issuers?: string[] } {
  return issuers === undefined ? {} : { issuers };
}
