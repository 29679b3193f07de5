import { X509Certificate } from 'node:crypto';
import type { Authority, CertificateRequest } from '../../../cluster/certificates/certificate.ts';
import type { Component } from '../../../cluster/components/component.ts';
import type { ComponentSpec, FileSpec } from '../../../cluster/components/spec.ts';
import type { Damage } from '../../nodes/files/damage.ts';
import { differencesFromRequest } from '../../certificates/vault/issued.ts';

interface DamageContext {
  damage: Damage[];
  /** Specs of the node's containers, by component. A spec defines the expected content of each file. */
  specs: Partial<Record<Component, ComponentSpec>>;
  /** Reads a non-secret file from the node. If the path is a symlink, the link is not followed. */
  read: (path: string) => Promise<Buffer | undefined>;
  /** Returns all CA certificates of an authority, as PEM. */
  authorityBundle: (authority: Authority) => Promise<string>;
  now: Date;
}

/** Describes damaged files, in one sentence per component. Reads certificates from the node, but never private keys. */
export async function explainDamage(context: DamageContext): Promise<Partial<Record<Component, string>>> {
  const { damage, specs } = context;
  const damageBySet = Object.groupBy(damage, ({ set }) => set);
  const sentences = Object.values(specs).map(async (spec) => {
    const damagedFiles = damageBySet[spec.component] ?? [];
    const texts = await Promise.all(damagedFiles.map((one) => explainFile(one, spec, context)));
    const rest = texts.length > 2 ? `, and ${texts.length - 2} more files` : '';
    return [spec.component, texts.slice(0, 2).join(', ') + rest] as const;
  });
  return Object.fromEntries((await Promise.all(sentences)).filter(([, text]) => text !== ''));
}

async function explainFile({ path, what }: Damage, spec: ComponentSpec, context: DamageContext): Promise<string> {
  const file = spec.files.find((one) => one.path === `${spec.root}/${path}`);
  if (what === 'resolvers') return `${path} does not name the node’s own resolvers`;
  if (what.startsWith('mode')) return `${path} has ${what}`;
  if (file?.content === 'certificate') {
    const link = `${spec.root}/${path}`;
    // An installed file is a symlink into `..data`, so read the link's target. If a file has replaced the link, read that file.
    const pathToRead = what === 'link' ? link : `${spec.root}/.sets/${spec.component}/..data/${path}`;
    const verdict = await explainCertificate({ ...file, path: pathToRead }, what, context);
    return `${path} ${verdict}`;
  }
  if (what === 'link') return `${path} is not the file that was installed`;
  if (file?.content === 'private-key' && !isCertificateDamaged(spec, file, context))
    return `${path} is not the key of its certificate`;
  return `${path} was changed`;
}

/** Whether the certificate that belongs to a private key is damaged too. If so, a mismatch can't be blamed on the key. */
function isCertificateDamaged(
  { root, component }: ComponentSpec,
  { path }: FileSpec,
  { damage }: Pick<DamageContext, 'damage'>,
): boolean {
  const certificatePath = path.replace(/\.key$/u, '.crt');
  return damage.some((one) => one.set === component && `${root}/${one.path}` === certificatePath);
}

async function explainCertificate(
  { path, certificate }: { path: string; certificate: CertificateRequest },
  damageKind: string,
  { read, authorityBundle, now }: DamageContext,
): Promise<string> {
  const bytes = await read(path);
  if (bytes === undefined) return 'is missing';
  const leaf = parseCertificate(bytes);
  if (leaf === undefined) return 'is truncated or not a certificate';
  if (leaf.validToDate < now) return `has expired at ${leaf.validToDate.toISOString()}`;
  if (leaf.validFromDate > now) return `is not valid before ${leaf.validFromDate.toISOString()}`;
  const bundle = await authorityBundle(certificate.authority);
  const isIssuedByOurCa = bundle.split(/(?<=-----END CERTIFICATE-----)/u).some((pem) => isIssuedBy(leaf, pem));
  if (!isIssuedByOurCa) return `was not issued by the ${certificate.authority} CA`;
  const [difference] = differencesFromRequest({ certificate: bytes.toString() }, certificate);
  if (difference !== undefined) return `has the wrong names: ${difference}`;
  return damageKind === 'link' ? 'is not the file that was installed' : 'is not the certificate that was installed';
}

function isIssuedBy(leaf: X509Certificate, pem: string): boolean {
  const authority = parseCertificate(Buffer.from(pem));
  return authority !== undefined && leaf.checkIssued(authority) && leaf.verify(authority.publicKey);
}

function parseCertificate(bytes: Buffer): X509Certificate | undefined {
  try {
    return new X509Certificate(bytes);
  } catch {
    return undefined;
  }
}
