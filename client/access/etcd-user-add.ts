import { certificateRequest } from '../../cluster/certificates/catalogue.ts';
import { requireSafeEtcdUser } from '../../cluster/access/etcd-user.ts';
import { chosenCluster } from '../session/cluster-name.ts';
import { issueAndPrintEtcdCertificate } from './etcd-certificate.ts';
import { askForEtcdUser } from '../session/ask-worker.ts';
import type { ClusterOptions } from '../cli/options.ts';
import type { Session } from '../session/session.ts';
import { acceptedDeclaration } from './kubeconfig.ts';
import { stderr } from '../terminal/terminal.ts';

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
