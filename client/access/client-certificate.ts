import { execFile } from 'node:child_process';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { PersonRole } from '../../activities/access/vault/person-roles.ts';
import { CkeError } from '../../cluster/errors.ts';
import { newLoginText } from '../../activities/access/new-login-text.ts';
import { placeholderPerson } from './login-file.ts';

/** All fields are PEM texts. */
export interface ClientCertificate {
  caCertificate: string;
  certificate: string;
  privateKey: string;
}

interface CertificateOptions {
  /** Directory with `ca.crt` and `ca.key` of the manager's own CA. */
  caDirectory: string;
  /** The person's user name in the management etcd. */
  commonName: string;
  /** The person's role, which becomes the certificate's organisational unit (OU). */
  role?: PersonRole;
  /** Lifetime of the certificate, in days. */
  days: number;
}

const run = promisify(execFile);

/** Generates a key and a client certificate signed by the manager's CA. @throws CkeError InvalidRequest when openssl fails */
export async function makeClientCertificate({
  caDirectory,
  commonName,
  role,
  days,
}: CertificateOptions): Promise<ClientCertificate> {
  const [caFile, caKey] = [join(caDirectory, 'ca.crt'), join(caDirectory, 'ca.key')];
  const tempDir = await mkdtemp(join(tmpdir(), 'cke-client-certificate-'));
  const [key, certificate] = [join(tempDir, 'client.key'), join(tempDir, 'client.crt')];
  const signingArgs = [
    '-CA',
    caFile,
    '-CAkey',
    caKey,
    '-days',
    String(days),
    '-sha256',
    '-subj',
    `/CN=${commonName.replaceAll(/[\\/+]/gu, String.raw`\$&`)}${role === undefined ? '' : `/OU=${role}`}`,
  ];
  const extensions = [
    'keyUsage=critical,digitalSignature',
    'extendedKeyUsage=clientAuth',
    'basicConstraints=critical,CA:FALSE',
  ];
  const keyAndOutputArgs = [
    '-newkey',
    'ec',
    '-pkeyopt',
    'ec_paramgen_curve:prime256v1',
    '-noenc',
    '-keyout',
    key,
    '-out',
    certificate,
  ];
  try {
    await run('openssl', [
      'req',
      '-x509',
      ...keyAndOutputArgs,
      ...signingArgs,
      ...extensions.flatMap((one) => ['-addext', one]),
    ]);
    const [ca, clientPem, privateKey] = await Promise.all(
      [caFile, certificate, key].map((file) => readFile(file, 'utf8')),
    );
    return { caCertificate: ca ?? '', certificate: clientPem ?? '', privateKey: privateKey ?? '' };
  } catch (error) {
    throw signingFailed(caDirectory, error);
  } finally {
    await rm(tempDir, { recursive: true });
  }
}

function signingFailed(caDirectory: string, error: unknown): CkeError {
  const firstErrorLine =
    error instanceof Error && 'stderr' in error ? String(error.stderr).trim().split('\n')[0] : String(error);
  return new CkeError({
    code: 'InvalidRequest',
    message: `the manager's CA in ${caDirectory} cannot sign a certificate`,
    got: firstErrorLine ?? 'openssl failed',
    want: 'openssl 3, and read access to ca.crt and ca.key for the current user',
    fix: newLoginText(placeholderPerson),
    remedy: 'never',
  });
}
