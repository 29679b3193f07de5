import { setTimeout as sleep } from 'node:timers/promises';
import type { WorkflowHandle } from '@temporalio/client';
import type { EncryptionRecord } from '../../cluster/encryption/key-change.ts';
import { keyChangeProgress, keyChangeWorkflowId, type KeyChangeProgress } from '../../workflows/contracts.ts';
import { startCampaign } from '../campaign.ts';
import { chosenCluster } from '../cluster-name.ts';
import { howWritten, stageLine } from '../encryption-text.ts';
import { exitCodes, type ExitCode } from '../exit-codes.ts';
import { interruption } from '../interrupt.ts';
import { operatorName } from '../operator.ts';
import type { ClusterOptions, OutputOptions, WaitOptions } from '../options.ts';
import { print } from '../output.ts';
import type { Session } from '../session.ts';
import { demandWorker } from '../temporal.ts';
import { stderr } from '../terminal.ts';

type SecretsOptions = ClusterOptions & OutputOptions;
type RotateOptions = SecretsOptions & WaitOptions;

const pollMilliseconds = 1000;

interface SecretsSituation {
  cluster: string;
  encryption?: EncryptionRecord;
  /** What the key change waits for; absent when no change is running, or when no worker answers. */
  because?: string;
}

/** `cke-client secrets status`: reads the record, so it works while Temporal, Vault or the cluster is down. */
export async function showEncryption(session: Session, options: SecretsOptions): Promise<void> {
  const cluster = await chosenCluster(session, options);
  print({ data: await situationOf(session, cluster), format: options.output, asText });
}

async function situationOf(session: Session, cluster: string): Promise<SecretsSituation> {
  const encryption = (await session.store().encryption.get(cluster))?.value;
  const because = encryption?.change === undefined ? undefined : await askBecause(session, cluster);
  return { cluster, ...(encryption && { encryption }), ...(because !== undefined && { because }) };
}

/** What the key change waits for. Undefined when no worker answers: then only the record is shown. */
async function askBecause(session: Session, cluster: string): Promise<string | undefined> {
  try {
    const client = await session.temporal();
    const handle = client.workflow.getHandle(keyChangeWorkflowId(cluster));
    const { status } = await handle.describe();
    if (status.name !== 'RUNNING') return 'its workflow does not run: cke-client secrets rotate-key goes on with it';
    return (await askProgress(handle)).because;
  } catch {
    return undefined;
  }
}

function asText({ cluster, encryption, because }: SecretsSituation): string {
  if (encryption === undefined)
    return `${cluster}: Secrets are written with the key of cke-client init; it was never changed.`;
  const { change } = encryption;
  if (change === undefined) return `${cluster}: Secrets are ${howWritten(encryption)}.`;
  const lines = [`${cluster}: ${encryption.settled.join(', ')} → ${change.to}, since ${change.since}, by ${change.by}`];
  lines.push(`stage      ${stageLine(change)}`);
  if (because !== undefined) lines.push(`waits for  ${because}`);
  return lines.join('\n');
}

/**
 * `cke-client secrets rotate-key`: encrypts Secrets with a new key of the declared provider. Ctrl-C only detaches; the same command shows
 * the progress again.
 */
export async function rotateKey(session: Session, options: RotateOptions): Promise<ExitCode> {
  const cluster = await chosenCluster(session, options);
  const client = await session.temporal();
  await demandWorker(client);
  const handle = await startCampaign(client, 'changeSecretsKey', {
    cluster,
    workflowId: keyChangeWorkflowId(cluster),
    input: { cluster, by: operatorName(session) },
    summary: `${cluster}: another key for Secrets`,
  });
  const ended = options.wait ? await watched(session, { cluster, handle }) : await begun(handle);
  print({ data: await situationOf(session, cluster), format: options.output, asText });
  return ended;
}

/** Waits until the change is recorded: from then on it continues without this command. */
async function begun(handle: WorkflowHandle): Promise<ExitCode> {
  while ((await askProgress(handle)).stage === 'beginning') {
    await demandRunning(handle);
    await sleep(pollMilliseconds);
  }
  return exitCodes.ok;
}

/** Prints each stage and what it waits for, until the change is done. Ctrl-C only detaches. */
async function watched(
  session: Session,
  { cluster, handle }: { cluster: string; handle: WorkflowHandle },
): Promise<ExitCode> {
  const detached = interruption();
  let told = '';
  while (!detached.aborted) {
    if ((await demandRunning(handle)) === 'completed') return exitCodes.ok;
    const { encryption, because } = await situationOf(session, cluster);
    const stage = encryption?.change === undefined ? 'beginning' : stageLine(encryption.change);
    const line = because === undefined || stage.includes(because) ? stage : `${stage} (${because})`;
    if (line !== told) stderr.write(`${line}\n`);
    told = line;
    await sleep(pollMilliseconds, undefined, { signal: detached }).catch(() => undefined);
  }
  stderr.write(`Detached. It goes on; look again with: cke-client secrets status --cluster ${cluster}\n`);
  return exitCodes.detached;
}

const askProgress = (handle: Pick<WorkflowHandle, 'query'>): Promise<KeyChangeProgress> =>
  handle.query(keyChangeProgress);

/** @throws the error with which the campaign failed */
async function demandRunning(handle: WorkflowHandle): Promise<'running' | 'completed'> {
  const { status } = await handle.describe();
  if (status.name === 'RUNNING') return 'running';
  await handle.result();
  return 'completed';
}
