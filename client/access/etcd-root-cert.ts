import { certificateRequest } from '../../cluster/certificates/catalogue.ts';
import { chosenCluster } from '../session/cluster-name.ts';
import { issueAndPrintEtcdCertificate } from './etcd-certificate.ts';
import type { ClusterOptions } from '../cli/options.ts';
import type { Session } from '../session/session.ts';
import { acceptedDeclaration } from './kubeconfig.ts';

/** `cke-client etcd root-cert`: issues a certificate for the etcd user `root`, for troubleshooting. It is valid for two hours. */
export async function issueEtcdRootCertificate(session: Session, options: ClusterOptions): Promise<void> {
  const declaration = await acceptedDeclaration(session, await chosenCluster(session, options));
  const request = certificateRequest({ kind: 'etcd-root', declaration });
  await issueAndPrintEtcdCertificate(session, { declaration, request });
}
