import type { EncryptionRecord, KeyChangeStage } from '../../../cluster/encryption/key-change.ts';
import { fromJson } from '../support/json.ts';
import { cke, cluster, until } from '../support/harness.ts';

/** On a busy machine, updating the API servers one after another takes minutes. */
export const keyChangeWaitOptions = { seconds: 840, everyMilliseconds: 500 };

/** How Secrets are encrypted, as reported by `secrets status`. */
export async function readEncryptionRecord(): Promise<EncryptionRecord> {
  const { stdout } = await cke('secrets', 'status', '--cluster', cluster, '--output', 'json');
  const { encryption } = fromJson<{ encryption?: EncryptionRecord }>(stdout);
  if (encryption === undefined) throw new Error('there is no record of the encryption');
  return encryption;
}

/** Waits until the key change reaches this stage or a later one. On a busy machine, polling may miss a stage. */
export async function untilKeyChangeStage(stage: KeyChangeStage): Promise<void> {
  const stages: KeyChangeStage[] = ['adding', 'leading', 'rewriting', 'dropping'];
  await until(
    `stage ${stage}`,
    async () => {
      const { change } = await readEncryptionRecord();
      return change === undefined || stages.indexOf(change.stage) >= stages.indexOf(stage) || undefined;
    },
    keyChangeWaitOptions,
  );
}

/** Starts a change of the encryption key, which then continues in the background. */
export async function beginKeyChange(): Promise<void> {
  const { code, stderr } = await cke('secrets', 'rotate-key', '--no-wait', '--cluster', cluster);
  if (code !== 0) throw new Error(`secrets rotate-key ended with ${code}: ${stderr}`);
}

/** Waits until the old key is dropped. */
export async function untilKeyChanged(): Promise<void> {
  await until(
    'the old key dropped',
    async () => (await readEncryptionRecord()).change === undefined || undefined,
    keyChangeWaitOptions,
  );
}
