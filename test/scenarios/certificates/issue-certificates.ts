import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { fromJson } from '../support/json.ts';
import { cluster, run } from '../support/harness.ts';

/** A certificate and its private key, both in PEM format. */
export interface CertificateAndKey {
  readonly certificate: string;
  readonly key: string;
}

interface Subject {
  readonly commonName: string;
  readonly addresses: readonly string[];
  /** The start of the validity period, as YYYYMMDDHHMMSSZ. Defaults to a date in the past. */
  readonly from?: string;
}

const newKey = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes'];

const opensslCaConfig = `[ca]
default_ca = own
[own]
new_certs_dir = .
database = database
rand_serial = yes
default_md = sha256
policy = names
copy_extensions = copy
[names]
commonName = supplied
`;

/** Issues a certificate and key from a throwaway CA that the cluster does not trust. */
export async function issueFromUntrustedCa({
  commonName,
  addresses,
  from = '20200101000000Z',
}: Subject): Promise<CertificateAndKey> {
  const directory = mkdtempSync(join(tmpdir(), 'cke-forged-'));
  const openssl = (...argv: string[]) => promisify(execFile)('openssl', argv, { cwd: directory });
  const readText = (name: string) => readFileSync(join(directory, name), 'utf8');
  try {
    writeFileSync(join(directory, 'configuration'), opensslCaConfig);
    writeFileSync(join(directory, 'database'), '');
    await openssl(
      'req',
      '-x509',
      ...newKey,
      '-days',
      '9',
      '-subj',
      '/CN=stranger',
      '-keyout',
      'ca.key',
      '-out',
      'ca.crt',
    );
    const names = `subjectAltName=${addresses.map((address) => `IP:${address}`).join(',')}`;
    const subject = ['-subj', `/CN=${commonName}`, '-addext', names, '-keyout', 'leaf.key', '-out', 'leaf.csr'];
    await openssl('req', '-new', ...newKey, ...subject);
    const times = ['-startdate', from, '-enddate', '20601231000000Z'];
    const signer = ['-batch', '-config', 'configuration', '-cert', 'ca.crt', '-keyfile', 'ca.key', '-notext'];
    await openssl('ca', ...signer, ...times, '-in', 'leaf.csr', '-out', 'leaf.crt');
    return { certificate: readText('leaf.crt'), key: readText('leaf.key') };
  } finally {
    rmSync(directory, { recursive: true });
  }
}

interface VaultIssueOptions {
  readonly authority: string;
  readonly role: string;
  readonly commonName: string;
  readonly address: string;
  readonly ttl?: string;
}

/** Issues a certificate and key from one of the cluster's own CAs in Vault. */
export async function issueFromClusterCa({
  authority,
  role,
  commonName,
  address,
  ttl,
}: VaultIssueOptions): Promise<CertificateAndKey> {
  const names = [`common_name=${commonName}`, `ip_sans=${address}`, 'exclude_cn_from_sans=true'];
  const path = `cke/${cluster}/ca-${authority}/issue/${role}`;
  const output = await run(
    'vault',
    'write',
    '-format=json',
    path,
    ...names,
    ...(ttl === undefined ? [] : [`ttl=${ttl}`]),
  );
  const { data } = fromJson<{ data: { certificate: string; private_key: string } }>(output);
  return { certificate: data.certificate, key: data.private_key };
}
