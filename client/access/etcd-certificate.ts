import { requireSafeEtcdUser } from '../../cluster/access/etcd-user.ts';
import { certificateRequest } from '../../cluster/certificates/catalogue.ts';
import type { CertificateRequest } from '../../cluster/certificates/certificate.ts';
import { trustedIssuers } from '../../cluster/certificates/trust.ts';
import { endpoint, ports } from '../../cluster/components/endpoint.ts';
import type { Declaration } from '../../cluster/declaration/declaration.ts';
import { controlPlanes } from '../../cluster/declaration/nodes.ts';
import type { ClusterOptions } from '../cli/options.ts';
import { askForEtcdUser } from '../session/ask-worker.ts';
import { chosenCluster } from '../session/cluster-name.ts';
import { operatorName } from '../session/operator.ts';
import type { Session } from '../session/session.ts';
import { stderr, stdout } from '../terminal/terminal.ts';
import { acceptedDeclaration } from './kubeconfig.ts';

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

/** `cke-client etcd root-cert`: issues a certificate for the etcd user `root`, for troubleshooting. It is valid for two hours. */
export async function issueEtcdRootCertificate(session: Session, options: ClusterOptions): Promise<void> {
  const declaration = await acceptedDeclaration(session, await chosenCluster(session, options));
  const request = certificateRequest({ kind: 'etcd-root', declaration });
  await issueAndPrintEtcdCertificate(session, { declaration, request });
}

/** `ttl` is the certificate's lifetime in hours. */
type AddOptions = ClusterOptions & { prefix: string; role?: string; ttl?: number };

/** `cke-client etcd user add NAME --prefix P`: creates an application's etcd user, and prints its certificate. */
export async function addEtcdUser(
  session: Session,
  user: string,
  { prefix, role = user, ttl, ...options }: AddOptions,
): Promise<void> {
  requireSafeEtcdUser({ user, role, prefix });
  const cluster = await chosenCluster(session, options);
  const declaration = await acceptedDeclaration(session, cluster);
  const request = certificateRequest({
    kind: 'etcd-user',
    declaration,
    user,
    ...(ttl !== undefined && { ttlHours: ttl }),
  });
  await askForEtcdUser(await session.temporal(), { cluster, user, role, prefix });
  stderr.write(`${cluster}: ${user} may read and write the keys under ${prefix} (role ${role})\n`);
  await issueAndPrintEtcdCertificate(session, { declaration, request });
}
