import type { EncryptionRecord } from '../../cluster/encryption/key-change.ts';
import { keyChangeProgress, keyChangeWorkflowId } from '../../workflows/contracts.ts';
import { startCampaign } from '../session/campaign.ts';
import { chosenCluster } from '../session/cluster-name.ts';
import { encryptionStateText, stageLine } from './encryption-text.ts';
import { exitCodes, type ExitCode } from '../cli/exit-codes.ts';
import { followCampaign, waitUntilRecorded } from '../session/follow-campaign.ts';
import { operatorName } from '../session/operator.ts';
import type { ClusterOptions, OutputOptions, WaitOptions } from '../cli/options.ts';
import { print } from '../terminal/output.ts';
import type { Session } from '../session/session.ts';
import { requireWorker } from '../session/temporal.ts';

type SecretsOptions = ClusterOptions & OutputOptions;
type RotateOptions = SecretsOptions & WaitOptions;

interface EncryptionStatus {
  cluster: string;
  encryption?: EncryptionRecord;
  /** The reason why the key change is waiting. Absent if no change is running, or if no worker answers. */
  because?: string;
}

/**
 * `cke-client secrets status`: reads the encryption record from the management etcd, so it works while Temporal, Vault or the cluster is
 * down.
 */
export async function showEncryption(session: Session, options: SecretsOptions): Promise<void> {
  const cluster = await chosenCluster(session, options);
  print({ data: await readEncryptionStatus(session, cluster), format: options.output, asText });
}

async function readEncryptionStatus(session: Session, cluster: string): Promise<EncryptionStatus> {
  const encryption = (await session.store().encryption.get(cluster))?.value;
  const because = encryption?.change === undefined ? undefined : await queryWaitReason(session, cluster);
  return { cluster, ...(encryption && { encryption }), ...(because !== undefined && { because }) };
}

/** Queries the key change workflow for the reason why it is waiting. Returns undefined if no worker answers. */
async function queryWaitReason(session: Session, cluster: string): Promise<string | undefined> {
  try {
    const client = await session.temporal();
    const handle = client.workflow.getHandle(keyChangeWorkflowId(cluster));
    const { status } = await handle.describe();
    if (status.name !== 'RUNNING') return 'you: the key change workflow has stopped; run cke-client secrets rotate-key';
    return (await handle.query(keyChangeProgress)).because;
  } catch {
    return undefined;
  }
}

function asText({ cluster, encryption, because }: EncryptionStatus): string {
  if (encryption === undefined)
    return `${cluster}: Secrets are written with the key that cke-client init created; the key was never changed.`;
  const { change } = encryption;
  if (change === undefined) return `${cluster}: Secrets are ${encryptionStateText(encryption)}.`;
  const lines = [`${cluster}: ${encryption.settled.join(', ')} → ${change.to}, since ${change.since}, by ${change.by}`];
  lines.push(`stage      ${stageLine(change)}`);
  if (because !== undefined) lines.push(`waits for  ${because}`);
  return lines.join('\n');
}

/**
 * `cke-client secrets rotate-key`: encrypts Secrets with a new key of the declared provider. Ctrl-C does not stop the key change; repeat
 * the command to follow the progress again.
 */
export async function rotateKey(session: Session, options: RotateOptions): Promise<ExitCode> {
  const cluster = await chosenCluster(session, options);
  const client = await session.temporal();
  await requireWorker(client);
  const handle = await startCampaign(client, 'changeSecretsKey', { cluster, by: operatorName(session) });
  const query = keyChangeProgress;
  const seen = options.wait
    ? await followCampaign(handle, {
        cluster,
        query,
        lines: async ({ because }, state) =>
          state === 'running' ? [await progressLine(session, cluster, because)] : [],
        detachedText: `The key change continues; to check it, run: cke-client secrets status --cluster ${cluster}`,
      })
    : await waitUntilRecorded(handle, { cluster, query, firstStage: 'beginning' });
  print({ data: await readEncryptionStatus(session, cluster), format: options.output, asText });
  return seen.state === 'left' ? seen.exitCode : exitCodes.ok;
}

/** Formats the recorded stage of the key change, and the reason why the workflow waits. */
async function progressLine(session: Session, cluster: string, because: string): Promise<string> {
  const change = (await session.store().encryption.get(cluster))?.value.change;
  if (change === undefined) return 'beginning';
  const stage = stageLine(change);
  return stage.includes(because) ? stage : `${stage} (${because})`;
}
