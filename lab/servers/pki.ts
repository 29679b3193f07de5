import { existsSync, writeFileSync } from 'node:fs';
import { chmod } from 'node:fs/promises';
import { run } from '../command.ts';
import { registryHosts } from './registry.ts';
import type { LabPaths, LabRecord } from '../state.ts';

const validityDays = '825';
const loopback = ['DNS:localhost', 'IP:127.0.0.1'];
const newKeyFlags = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes'];

/** Creates the lab's small CA and the certificates for Vault, etcd, their clients and the registry, unless they already exist. */
export async function ensurePki({ gateway }: Pick<LabRecord, 'gateway'>, paths: LabPaths): Promise<void> {
  if (!existsSync(paths.pki('ca.crt'))) {
    const ca = ['req', '-x509', ...newKeyFlags, '-days', validityDays, '-subj', '/CN=cke lab CA'];
    const usage = ['-addext', 'keyUsage=critical,keyCertSign,cRLSign'];
    await run('openssl', [...ca, ...usage, '-keyout', paths.pki('ca.key'), '-out', paths.pki('ca.crt')]);
    await chmod(paths.pki('ca.key'), 0o600);
  }
  await ensureCertificate(paths, {
    name: 'server',
    subject: '/CN=localhost',
    usage: 'serverAuth,clientAuth',
    names: [...loopback, `IP:${gateway}`],
  });
  await ensureCertificate(paths, { name: 'client', subject: '/CN=cke', usage: 'clientAuth', names: loopback });
  await ensureCertificate(paths, {
    name: 'registry',
    subject: '/CN=registry',
    usage: 'serverAuth',
    names: registryHosts.map((host) => `DNS:${host}`),
  });
}

async function ensureCertificate(
  paths: LabPaths,
  { name, subject, usage, names }: { name: string; subject: string; usage: string; names: string[] },
): Promise<void> {
  if (existsSync(paths.pki(`${name}.crt`))) return;
  const [key, request, extensions] = [`${name}.key`, `${name}.csr`, `${name}.ext`].map((file) => paths.pki(file));
  if (key === undefined || request === undefined || extensions === undefined) return;
  writeFileSync(
    extensions,
    `extendedKeyUsage=${usage}\nsubjectAltName=${names.join(',')}\nbasicConstraints=CA:FALSE\n`,
  );
  await run('openssl', ['req', '-new', ...newKeyFlags, '-subj', subject, '-keyout', key, '-out', request]);
  await chmod(key, 0o600);
  const signerFlags = ['-CA', paths.pki('ca.crt'), '-CAkey', paths.pki('ca.key'), '-CAcreateserial'];
  const outputFlags = ['-days', validityDays, '-extfile', extensions, '-out', paths.pki(`${name}.crt`)];
  await run('openssl', ['x509', '-req', '-in', request, ...signerFlags, ...outputFlags]);
}
