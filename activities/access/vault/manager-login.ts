import { X509Certificate } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { type LoginNetworks, tokenCidrSettings, workerTokenSettings } from './approle.ts';
import { ensureCertificateMethod, ensureWritten } from '../../encryption/kms-access.ts';
import type { OperatorCall } from '../../vault/mounts.ts';
import { certificateLoginMount, identityName } from '../../vault/paths.ts';

interface CertificateLogin extends LoginNetworks {
  /** File of the CA that signs the manager's certificates. */
  caFile: string;
  /** File of the certificate with which this machine logs in. */
  certFile: string;
}

/**
 * Lets workers use their client certificates to log in to Vault with a cluster's policy. Used when the manager spans several machines.
 * Returns one line per change made. Idempotent.
 */
export async function ensureManagerLogin(
  call: OperatorCall,
  { caFile, certFile, ...networks }: CertificateLogin,
): Promise<string[]> {
  const name = identityName(call.cluster);
  return [
    ...(await ensureCertificateMethod(call, certificateLoginMount, 'cke: workers and cke-client')),
    ...(await ensureWritten(call, {
      path: `auth/${certificateLoginMount}/certs/${name}`,
      body: {
        certificate: readFileSync(caFile, 'utf8').trim(),
        allowed_common_names: allowedCommonNames(certFile),
        ...workerTokenSettings,
        ...tokenCidrSettings(networks),
        token_policies: [name],
      },
      what: `let the manager log in for ${call.cluster} with its certificate`,
    })),
  ];
}

/**
 * Returns the common names that may log in; an empty list allows any name. deploy/three/certificates.sh issues one certificate per program
 * and gives the worker the common name `manager`. If `certFile` comes from that script, only `manager` is allowed. Certificates from other
 * sources have a different name on each machine, so any name is allowed for them.
 */
function allowedCommonNames(certFile: string): string[] {
  const { subject, issuer } = new X509Certificate(readFileSync(certFile));
  return subject === 'CN=manager' && issuer.startsWith('CN=cke manager') ? ['manager'] : [];
}
