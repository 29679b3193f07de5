import { chosenCluster } from '../session/cluster-name.ts';
import { operatorName } from '../session/operator.ts';
import type { ClusterOptions, OutputOptions } from '../cli/options.ts';
import { print } from '../terminal/output.ts';
import type { Session } from '../session/session.ts';
import { notifyEntity } from './pause.ts';

type ResumeOptions = ClusterOptions & OutputOptions & { node?: string };

/** `cke-client resume`: ends the pause of a cluster or of a node, and wakes the cluster's entity workflow. */
export async function resumeClusterOrNode(session: Session, options: ResumeOptions): Promise<void> {
  return options.node === undefined
    ? resumeCluster(session, options)
    : resumeNode(session, { ...options, node: options.node });
}

async function resumeCluster(session: Session, options: ResumeOptions): Promise<void> {
  const cluster = await chosenCluster(session, options);
  const store = session.store();
  const pause = await store.pauses.get(cluster);
  await store.pauses.clear(cluster);
  if (pause !== undefined) await notifyEntity(session, cluster, `${operatorName(session)} resumed it`);
  const asText = () =>
    pause === undefined
      ? `${cluster} was not paused.`
      : `${cluster}: resumed (it was paused by ${pause.by}: ${pause.because}).\nNext: cke-client status --watch --cluster ${cluster}`;
  print({ data: { cluster, ...(pause && { was: pause }) }, format: options.output, asText });
}

async function resumeNode(session: Session, options: ResumeOptions & { node: string }): Promise<void> {
  const cluster = await chosenCluster(session, options);
  const { node } = options;
  const lease = await session.store().leases.release(cluster, node);
  if (lease !== undefined) await notifyEntity(session, cluster, `${operatorName(session)} resumed ${node}`);
  const asText = () =>
    lease === undefined
      ? `${node} was not paused.`
      : `${node} is reconciled again (it was paused by ${lease.holder}: ${lease.because}).\nNext: cke-client status --watch --cluster ${cluster}`;
  print({ data: { cluster, node, ...(lease && { was: lease }) }, format: options.output, asText });
}
