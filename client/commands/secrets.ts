import { setTimeout as sleep } from 'node:timers/promises';
import type { WorkflowHandle } from '@temporalio/client';
import type { EncryptionRecord } from '../../cluster/encryption/key-change.ts';
import { keyChangeProgress, keyChangeWorkflowId, type KeyChangeProgress } from '../../workflows/contracts.ts';
import { startCampaign } from '../campaign.ts';
import { chosenCluster } from '../cluster-name.ts';
import { encryptionStateText, stageLine } from '../encryption-text.ts';
import { exitCodes, type ExitCode } from '../exit-codes.ts';
import { abortOnCtrlC } from '../interrupt.ts';
import { operatorName } from '../operator.ts';
import type { ClusterOptions, OutputOptions, WaitOptions } from '../options.ts';
import { print } from '../output.ts';
import type { Session } from '../session.ts';
import { requireWorker } from '../temporal.ts';
import { stderr } from '../terminal.ts';

type SecretsOptions = ClusterOptions & OutputOptions;
type RotateOptions = SecretsOptions & WaitOptions;

const pollMilliseconds = 1000;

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
    return (await askProgress(handle)).because;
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
  const handle = await startCampaign(client, 'changeSecretsKey', {
    cluster,
    workflowId: keyChangeWorkflowId(cluster),
    input: { cluster, by: operatorName(session) },
    summary: `${cluster}: another key for Secrets`,
  });
  const exitCode = options.wait ? await followKeyChange(session, { cluster, handle }) : await waitUntilRecorded(handle);
  print({ data: await readEncryptionStatus(session, cluster), format: options.output, asText });
  return exitCode;
}

/** Waits until the key change is recorded in the management etcd. From then on, the change continues without this command. */
async function waitUntilRecorded(handle: WorkflowHandle): Promise<ExitCode> {
  while ((await askProgress(handle)).stage === 'beginning') {
    await requireNotFailed(handle);
    await sleep(pollMilliseconds);
  }
  return exitCodes.ok;
}

/** Prints each stage and any reason for waiting, until the key change is done. Ctrl-C stops only the printing. */
async function followKeyChange(
  session: Session,
  { cluster, handle }: { cluster: string; handle: WorkflowHandle },
): Promise<ExitCode> {
  const detached = abortOnCtrlC();
  let lastLine = '';
  while (!detached.aborted) {
    if ((await requireNotFailed(handle)) === 'completed') return exitCodes.ok;
    const { encryption, because } = await readEncryptionStatus(session, cluster);
    const stage = encryption?.change === undefined ? 'beginning' : stageLine(encryption.change);
    const line = because === undefined || stage.includes(because) ? stage : `${stage} (${because})`;
    if (line !== lastLine) stderr.write(`${line}\n`);
    lastLine = line;
    await sleep(pollMilliseconds, undefined, { signal: detached }).catch(() => undefined);
  }
  stderr.write(
    `Detached. The key change continues; to check it, run: cke-client secrets status --cluster ${cluster}\n`,
  );
  return exitCodes.detached;
}

const askProgress = (handle: Pick<WorkflowHandle, 'query'>): Promise<KeyChangeProgress> =>
  handle.query(keyChangeProgress);

/** @throws the error with which the key change workflow failed */
async function requireNotFailed(handle: WorkflowHandle): Promise<'running' | 'completed'> {
  const { status } = await handle.describe();
  if (status.name === 'RUNNING') return 'running';
  await handle.result();
  return 'completed';
}
