import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { type BoundLogin, boundTokens, workerToken } from './approle.ts';
import { ensureCertificateMethod, ensureWritten } from './kms-access.ts';
import type { OperatorCall } from './mounts.ts';
import { certificateLogin, identityName } from './paths.ts';

interface CertificateLogin extends BoundLogin {
  /** File of the CA that signs the manager's certificates. */
  caFile: string;
  /** File of the certificate with which this machine logs in. */
  certFile: string;
}

/**
 * For a manager that runs on several machines: lets its workers log in for a cluster with their client certificates. Returns what was
 * done. Idempotent.
 */
export async function ensureManagerLogin(
  call: OperatorCall,
  { caFile, certFile, ...bound }: CertificateLogin,
): Promise<string[]> {
  const name = identityName(call.cluster);
  return [
    ...(await ensureCertificateMethod(call, certificateLogin, 'cke: workers and cke-client')),
    ...(await ensureWritten(call, {
      path: `auth/${certificateLogin}/certs/${name}`,
      body: {
        certificate: readFileSync(caFile, 'utf8').trim(),
        allowed_common_names: namesLike(certFile),
        ...workerToken,
        ...boundTokens(bound),
        token_policies: [name],
      },
      what: `let the manager log in for ${call.cluster} with its certificate`,
    })),
  ];
}

/**
 * The common names that may log in; an empty list allows all. deploy/three/certificates.sh names each certificate after its program, and
 * the worker's certificate `manager`. Certificates from other sources have a different name on each machine.
 */
function namesLike(certFile: string): string[] {
  const { subject, issuer } = new X509Certificate(readFileSync(certFile));
  return subject === 'CN=manager' && issuer.startsWith('CN=cke manager') ? ['manager'] : [];
}
