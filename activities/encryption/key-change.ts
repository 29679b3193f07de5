import type { Declaration } from '../../cluster/declaration/declaration.ts';
import { cipherRolloutState, type CipherRolloutState } from '../../cluster/encryption/cipher-rollout.ts';
import { excludedNodes } from '../../cluster/encryption/exclusion.ts';
import {
  encryptionAfterStage,
  apiServerCiphers,
  describeChange,
  keyChangeStageText,
  oldestKeyVersionToKeep,
  requiredKeyVersion,
  writingCipher,
  type EncryptionRecord,
} from '../../cluster/encryption/key-change.ts';
import { CkeError } from '../../cluster/errors.ts';
import type { Observation } from '../../cluster/observation.ts';
import { approvalFacts } from '../approvals/approvals.ts';
import type { EncryptionActivities, KeyChangeCheckResult } from '../contracts/campaigns.ts';
import { ensureEncryptionRecord } from './first-record.ts';
import { whyKmsVersionNotInUse } from './kms-version-in-use.ts';
import { ensureNextCipher } from './next-cipher.ts';
import { rewriteSecrets } from './rewrite-secrets.ts';
import type { KeyChangeDeps } from './rewrite-secrets.ts';

/**
 * Creates the activities that rotate the key for Secrets, stage by stage. A stage begins only when the previous stage is complete on every
 * API server (C-05).
 */
export function keyChangeActivities(deps: KeyChangeDeps): EncryptionActivities {
  return {
    beginKeyChange: (input) => beginKeyChange(deps, input),
    advanceKeyChange: (input) => advanceKeyChange(deps, input),
    rewriteSecrets: (input) => rewriteSecrets(deps, input),
  };
}

/** Creates the key first, then the record that names the key. After a crash between the two, the next attempt reuses the key. */
async function beginKeyChange(deps: KeyChangeDeps, { cluster, by }: { cluster: string; by: string }) {
  const { store, vault, declarations } = deps;
  const { declaration } = await declarations.get(cluster, 'latest');
  const { value: record, version } = await ensureEncryptionRecord(deps, cluster);
  if (record.change !== undefined) return { change: describeChange(record, record.change) };
  const { to, generation } = await ensureNextCipher({ declaration, record, vault });
  if (to === writingCipher(record)) throw nothingToRotate(cluster);
  const change = { stage: 'adding' as const, to, by, since: deps.now().toISOString() };
  const begun = { ...record, generation, change };
  await store.encryption.put(cluster, begun, { version });
  return { change: describeChange(begun, change) };
}

function nothingToRotate(cluster: string): CkeError {
  return new CkeError({
    code: 'InvalidRequest',
    message: `${cluster}: Secrets are not encrypted, and no encryption is declared`,
    got: 'secrets_encryption.provider: none',
    fix: 'declare a provider, run cke-client apply cluster.yaml, then run cke-client secrets rotate-key',
    remedy: 'never',
  });
}

async function advanceKeyChange(
  deps: KeyChangeDeps,
  { cluster, secrets }: { cluster: string; secrets: 'clean' | 'unknown' },
): Promise<KeyChangeCheckResult> {
  const { store, declarations, look: observe, vault } = deps;
  const stored = await store.encryption.get(cluster);
  const change = stored?.value.change;
  if (stored === undefined || change === undefined)
    return { state: 'done', servers: 'complete', because: `Secrets are written ${describeWritingKey(stored?.value)}` };
  const { declaration, revision } = await declarations.get(cluster, 'latest');
  const [observation, paused, approvalRecords] = await Promise.all([
    observe(declaration),
    store.pauses.get(cluster),
    store.approvals.list(cluster),
  ]);
  const { stage } = change;
  if (paused !== undefined)
    return { state: 'waiting', stage, servers: 'open', because: `the cluster is paused by ${paused.by}` };
  const withLatestRecord = { ...observation, records: { ...observation.records, encryption: stored.value } };
  const approvals = approvalFacts(approvalRecords, revision, deps.now());
  const without = excludedNodes({ declaration, observation: withLatestRecord, approvals });
  const rollout = await checkApiServers(deps, {
    declaration,
    observation: withLatestRecord,
    record: stored.value,
    without,
  });
  const because = whyNotComplete(stage, rollout, secrets);
  const servers = rollout.state === 'complete' && without.length === 0 ? 'complete' : 'open';
  if (because !== undefined) return { state: 'waiting', stage, servers, because };
  const oldest = oldestKeyVersionToKeep(stored.value);
  if (oldest !== undefined) await vault.dropTransitVersionsBefore({ cluster, version: oldest });
  const { value } = await store.encryption.put(cluster, encryptionAfterStage(stored.value), {
    version: stored.version,
  });
  if (value.change === undefined)
    return { state: 'done', servers, because: `Secrets are written ${describeWritingKey(value)}` };
  // `open` means incomplete: the API servers either lack the new stage's keys, or have not been checked for that stage yet.
  return {
    state: 'moved',
    stage: value.change.stage,
    servers: 'open',
    because: keyChangeStageText[value.change.stage],
  };
}

interface ApiServerKeysCheck {
  declaration: Declaration;
  observation: Observation;
  record: EncryptionRecord;
  /** Nodes that a person has excluded from the key change. */
  without: readonly string[];
}

/** Checks that every API server uses the keys in the record. With vault-kms, each must also know the transit key's newest version. */
async function checkApiServers(
  { kubernetes, credentials }: KeyChangeDeps,
  input: ApiServerKeysCheck,
): Promise<CipherRolloutState> {
  const { record, declaration, without } = input;
  const rollout = cipherRolloutState({ ...input, ciphers: apiServerCiphers(record) });
  const version = requiredKeyVersion(record);
  if (rollout.state === 'open' || version === undefined) return rollout;
  const because = await whyKmsVersionNotInUse({
    declaration,
    version,
    excludedNodes: without,
    kubernetes,
    credentials,
  });
  return because === undefined ? rollout : { state: 'open', because };
}

function whyNotComplete(stage: string, rollout: CipherRolloutState, secrets: 'clean' | 'unknown'): string | undefined {
  if (rollout.state === 'open') return rollout.because;
  return stage === 'rewriting' && secrets === 'unknown' ? 'Secrets are being rewritten' : undefined;
}

function describeWritingKey(record: EncryptionRecord | undefined): string {
  if (record === undefined) return 'with the same key as before';
  const cipher = writingCipher(record);
  return cipher === 'identity' ? 'in clear' : `with ${cipher}`;
}
