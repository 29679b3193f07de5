import type { CertificateRequest } from '../../cluster/certificates/certificate.ts';
import { trustedIssuers } from '../../cluster/certificates/trust.ts';
import { endpoint, ports } from '../../cluster/components/endpoint.ts';
import type { Declaration } from '../../cluster/declaration/declaration.ts';
import { controlPlanes } from '../../cluster/declaration/nodes.ts';
import { operatorName } from '../session/operator.ts';
import type { Session } from '../session/session.ts';
import { stderr, stdout } from '../terminal/terminal.ts';

interface EtcdCertificateRequest {
  declaration: Declaration;
  request: CertificateRequest;
}

/**
 * Issues a client certificate for etcd, for use with `etcdctl`, and records the issuance. Prints the certificate and its key as JSON, to
 * standard output only.
 */
export async function issueAndPrintEtcdCertificate(
  session: Session,
  { declaration, request }: EtcdCertificateRequest,
): Promise<void> {
  const { name: cluster } = declaration;
  const vault = session.vault();
  const issuers = trustedIssuers(declaration.trust, 'server');
  const [ca, { certificate, privateKey, issued }] = await Promise.all([
    vault.authorityBundle({ cluster, authority: 'server', ...(issuers && { issuers }) }),
    vault.issue({ cluster, request }),
  ]);
  const { serial, notAfter } = issued;
  const { commonName: user } = request;
  // Record the certificate before printing it, so that nobody holds an unrecorded certificate.
  const issuance = {
    at: new Date().toISOString(),
    by: operatorName(session),
    user,
    groups: [],
    opens: 'etcd' as const,
  };
  await session.store().issued.append(cluster, { ...issuance, serial, notAfter });
  const endpoints = controlPlanes(declaration).map(({ address }) => `https://${endpoint(address, ports.etcdClient)}`);
  stdout.write(`${JSON.stringify({ endpoints, user, ca, cert: certificate, key: privateKey, notAfter }, null, 2)}\n`);
  if (stdout.isTTY)
    stderr.write(`valid until ${notAfter}. To save the certificate: umask 077; cke-client etcd … > FILE\n`);
}
