import { createHash } from 'node:crypto';
import type { Declaration } from '../../cluster/declaration/declaration.ts';
import { controlPlanes } from '../../cluster/declaration/nodes.ts';
import { cipherRolloutState, type CipherRolloutState } from '../../cluster/encryption/cipher-rollout.ts';
import { kmsCipher, kmsVersion, providerOf, type Cipher } from '../../cluster/encryption/cipher.ts';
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
import type { OwnCredentials } from '../access/own-credentials.ts';
import { approvalFacts } from '../approvals/approvals.ts';
import type { EncryptionActivities, KeyChangeCheckResult } from '../contracts/campaigns.ts';
import type { Kubernetes } from '../kubernetes/kubernetes.ts';
import type { Vault } from '../vault/vault.ts';
import { ensureEncryptionRecord } from './first-record.ts';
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

interface KmsVersionCheck {
  declaration: Declaration;
  /** Version of the transit key; vault-kms reports it as the key id. */
  version: number;
  /** Control planes that are not checked, because a person has excluded them from the key change. */
  excludedNodes: readonly string[];
  kubernetes: Pick<Kubernetes, 'kmsKeyId'>;
  credentials: OwnCredentials;
}

/**
 * Returns why an API server might not encrypt with this version of the transit key yet, or undefined if all API servers use it. Each API
 * server polls its KMS plugin once a minute, and exposes the hash of the key id in its metrics.
 */
export async function whyKmsVersionNotInUse(input: KmsVersionCheck): Promise<string | undefined> {
  const { declaration, version, kubernetes } = input;
  const credentials = await input.credentials.kubernetes(declaration);
  const wanted = keyIdHash(version);
  const reasons = controlPlanes(declaration)
    .filter(({ name }) => !input.excludedNodes.includes(name))
    .map(async ({ name, address }) => {
      const seen = await kubernetes.kmsKeyId({ address, credentials });
      if (seen.state === 'unknown')
        return `can't check whether the API server on ${name} knows kms v${version}: ${seen.because}`;
      if (seen.hash === wanted) return undefined;
      return `the API server on ${name} does not know of kms v${version} yet: it polls its KMS plugin once a minute`;
    });
  return (await Promise.all(reasons)).find((reason) => reason !== undefined);
}

const keyIdHash = (version: number): string => `sha256:${createHash('sha256').update(String(version)).digest('hex')}`;

interface NextCipherInput {
  declaration: Declaration;
  record: EncryptionRecord;
  vault: Pick<Vault, 'ensureEncryptionKey' | 'ensureTransitVersionAfter' | 'transitKey'>;
}

/**
 * Creates the next encryption key for Secrets in Vault, or reuses the key of an interrupted attempt. The key is for the declared provider,
 * or for the current provider if none is declared. Returns the new cipher (`to`) and the number in the key's name (`generation`).
 */
export async function ensureNextCipher(
  input: NextCipherInput,
): Promise<Pick<EncryptionRecord, 'generation'> & { to: Cipher }> {
  const { declaration, record, vault } = input;
  const { name: cluster } = declaration;
  const { generation } = record;
  const provider = declaration.secrets_encryption?.provider ?? providerOf(writingCipher(record));
  if (provider === 'none') return { generation, to: 'identity' };
  if (provider === 'kms') return { generation, to: kmsCipher(await ensureNextTransitVersion(input)) };
  const key = `key-${generation + 1}`;
  await vault.ensureEncryptionKey({ cluster, key });
  return { generation: generation + 1, to: `${provider} ${key}` };
}

/** Rotates the transit key and returns its new version. If the cluster does not use kms yet, only returns the key's newest version. */
async function ensureNextTransitVersion({
  declaration: { name: cluster },
  record,
  vault,
}: NextCipherInput): Promise<number> {
  const currentVersion = kmsVersion(writingCipher(record));
  return currentVersion === undefined
    ? (await vault.transitKey({ cluster })).latest
    : vault.ensureTransitVersionAfter({ cluster, than: currentVersion });
}
