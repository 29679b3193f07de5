import { createPrivateKey, X509Certificate } from 'node:crypto';
import { parse } from 'yaml';
import { authorities } from '../../../cluster/certificates/certificate.ts';
import type { Authority } from '../../../cluster/certificates/certificate.ts';
import type { LabNode } from '../../../lab/node/controls.ts';
import { decodeBase64 } from '../support/api-client.ts';
import { cluster, run } from '../support/harness.ts';
import { fromJson } from '../support/json.ts';

/** A certificate and a key that are stored together on a node. */
export interface CertificateKeyPair {
  readonly node: string;
  readonly path: string;
  readonly serial: string;
  /** Whether the key matches the certificate. A mismatch means that the two files come from different install attempts. */
  readonly keyMatches: boolean;
}

/** Every certificate and key pair on a node, whether in adjacent .crt and .key files or inside a kubeconfig. */
export async function certificateKeyPairsOn(node: LabNode): Promise<CertificateKeyPair[]> {
  const files = await filesOn(node);
  return [...files].flatMap(([path, text]) => {
    const found = path.endsWith('/kubeconfig') ? pairFromKubeconfig(text) : pairFromFiles(files, path, text);
    return found === undefined ? [] : [{ node: node.name, path, ...found }];
  });
}

/** The files that components read, by path. Skips the `.sets` directories, which store the versions that the symlinks point to. */
async function filesOn(node: LabNode): Promise<Map<string, string>> {
  const script =
    'find -L /etc/kubernetes /etc/etcd /etc/rivers -path \'*/.sets\' -prune -o -type f -print | while read -r file; do printf \'@@%s\\n\' "$file"; cat "$file"; echo; done';
  const parts = (await node.exec(['sh', '-c', script])).split(/^@@/mu).slice(1);
  return new Map(parts.map((part) => [part.slice(0, part.indexOf('\n')), part.slice(part.indexOf('\n') + 1)]));
}

type PairDetails = Pick<CertificateKeyPair, 'serial' | 'keyMatches'> | undefined;

function pairFromFiles(files: ReadonlyMap<string, string>, path: string, text: string): PairDetails {
  const key = files.get(path.replace(/\.crt$/u, '.key'));
  if (!path.endsWith('.crt') || key === undefined || !text.includes('BEGIN CERTIFICATE')) return undefined;
  return pair(text, key);
}

interface Kubeconfig {
  users: { user: { 'client-certificate-data': string; 'client-key-data': string } }[];
}

function pairFromKubeconfig(text: string): PairDetails {
  const { users }: Kubeconfig = parse(text);
  const user = users[0]?.user;
  if (user === undefined) return undefined;
  return pair(decodeBase64(user['client-certificate-data']), decodeBase64(user['client-key-data']));
}

function pair(certificate: string, key: string): PairDetails {
  const leaf = new X509Certificate(certificate);
  return { serial: canonicalSerial(leaf.serialNumber), keyMatches: leaf.checkPrivateKey(createPrivateKey(key)) };
}

/** Normalises a serial number, which different tools format differently. */
export const canonicalSerial = (serial: string): string => serial.replaceAll(':', '').toLowerCase().replace(/^0+/u, '');

/** Serial numbers of the certificates that Vault issued for the nodes. Omits those of the CAs, the Temporal worker and users. */
export async function serialsForNodes(): Promise<string[]> {
  const perAuthority = await Promise.all(authorities.map(issuedBy));
  return perAuthority.flat();
}

async function issuedBy(authority: Authority): Promise<string[]> {
  const mount = `cke/${cluster}/ca-${authority}`;
  const serials = fromJson<string[]>(await run('vault', 'list', '-format=json', `${mount}/certs`));
  const found: string[] = [];
  for (const serial of serials) {
    const text = await run('vault', 'read', '-field=certificate', `${mount}/cert/${serial}`);
    const certificate = new X509Certificate(text);
    if (!certificate.ca && !/^CN=(root|cke:user:admin)$/mu.test(certificate.subject))
      found.push(canonicalSerial(serial));
  }
  return found;
}
