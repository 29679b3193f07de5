import type { FileSet } from '../../../activities/nodes/files/file-set.ts';
import type { IssuedCertificate } from '../../../cluster/certificates/certificate.ts';

/** A component's installed files, as its process reads them. In the model, files hold only the names of issuers and keys, not PEM data. */
export interface InstalledSet {
  digest: string;
  certificates: IssuedCertificate[];
  epoch: number;
  /** The issuers of the certificates that the process presents, by authority. */
  leafIssuers: Map<string, string[]>;
  /** The CAs that the process trusts, by authority. */
  trusted: Map<string, string[]>;
  /** The keys that sign and that verify service-account tokens. The lists are empty if the set holds no such keys. */
  tokens: { signs: string[]; verifies: string[] };
  /** The keys that encrypt and decrypt Secrets, with the write key first. Undefined if the set has no encryption configuration. */
  ciphers: string[] | undefined;
}

/** Parses a file set whose content comes from the model's Vault (rotations/vault.ts). */
export function parseInstalledSet({ files, manifest, by }: FileSet): InstalledSet {
  const texts = files.map(({ bytes }) => withEmbeddedDataDecoded(bytes.toString()));
  const valuesAfter = (prefix: string) => [
    ...new Set(
      texts.flatMap((text) => [...text.matchAll(new RegExp(`^${prefix} (.+)$`, 'gmu'))].map(([, rest = '']) => rest)),
    ),
  ];
  const [ciphers] = valuesAfter('ciphers');
  return {
    ...manifest,
    epoch: by.epoch,
    leafIssuers: byAuthority(valuesAfter('leaf')),
    trusted: byAuthority(valuesAfter('ca')),
    tokens: { signs: valuesAfter('signs'), verifies: valuesAfter('verifies') },
    ciphers: ciphers?.split(','),
  };
}

/** Groups lines of the form `<authority> <issuer>` by authority. */
function byAuthority(lines: string[]): Map<string, string[]> {
  const issuers = new Map<string, string[]>();
  for (const [authority = '', issuer = ''] of lines.map((line) => line.split(' ')))
    issuers.set(authority, [...(issuers.get(authority) ?? []), issuer]);
  return issuers;
}

/** The text, followed by the decoded form of any base64 data that a kubeconfig embeds. */
function withEmbeddedDataDecoded(text: string): string {
  const embedded = [...text.matchAll(/-data: "?([A-Za-z0-9+/=]+)"?/gu)].map(([, data = '']) => atob(data));
  return [text, ...embedded].join('\n');
}
