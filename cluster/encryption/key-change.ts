import { kmsServerCipher, kmsVersion, type Cipher } from './cipher.ts';

/**
 * The stages of changing the key or provider that encrypts Secrets (rule C-05 in docs/reference/rules.md). A stage begins only when the previous
 * stage is complete on all API servers.
 * - `adding`: all API servers get the new key for reading.
 * - `leading`: the new key comes first in the list, so the API servers write with it.
 * - `rewriting`: every stored Secret is rewritten.
 * - `dropping`: the API servers drop the old key.
 */
export const keyChangeStages = ['adding', 'leading', 'rewriting', 'dropping'] as const;

export type KeyChangeStage = (typeof keyChangeStages)[number];

export interface KeyChange {
  stage: KeyChangeStage;
  to: Cipher;
  /** Who requested the change, and when (RFC 3339). */
  by: string;
  since: string;
  /** `done` counts the Secrets that are encrypted with the new key, and `of` counts all Secrets. Absent until the first count. */
  progress?: { done: number; of: number };
}

/** How API servers encrypt Secrets: names of keys, and the stage of a change. The keys themselves are in Vault. */
export interface EncryptionRecord {
  /** The number in the name of the newest key, such as 2 for `key-2`. Key names are never reused. */
  generation: number;
  /** The ciphers in use while no change is under way. The first one encrypts. */
  settled: Cipher[];
  change?: KeyChange;
}

/**
 * The ciphers that every API server should have now. The first cipher encrypts. API servers in consecutive stages can read each other's
 * Secrets (C-05). `identity` is appended if it is missing, so that unencrypted Secrets are always readable. With `kms`, all versions of
 * the transit key map to one cipher, so a new version does not change an API server's configuration.
 */
export function apiServerCiphers(record: EncryptionRecord): Cipher[] {
  return withIdentity(
    versionedCiphers(record).map((cipher) => (kmsVersion(cipher) === undefined ? cipher : kmsServerCipher)),
  );
}

const versionedCiphers = ({ settled, change }: EncryptionRecord): Cipher[] =>
  change === undefined ? settled : ciphersOfStage(settled, change);

function ciphersOfStage(settled: Cipher[], { stage, to }: KeyChange): Cipher[] {
  switch (stage) {
    case 'adding':
      return [...settled, to];
    case 'leading':
    case 'rewriting':
      return [to, ...settled];
    case 'dropping':
      return [to];
  }
}

const withIdentity = (ciphers: Cipher[]): Cipher[] =>
  ciphers.includes('identity') ? [...new Set(ciphers)] : [...new Set(ciphers), 'identity'];

/** The cipher that encrypts Secrets once all API servers are configured according to the record. */
export function writingCipher(record: EncryptionRecord): Cipher {
  return versionedCiphers(record)[0] ?? 'identity';
}

/** Versions of the transit key that may still wrap data keys in etcd, the oldest first. */
export function versionsInUse(record: EncryptionRecord): number[] {
  return versionedCiphers(record)
    .flatMap((cipher) => kmsVersion(cipher) ?? [])
    .toSorted((a, b) => a - b);
}

/** The version of the transit key that every API server must know before the stage is complete; undefined if none is required. */
export function requiredKeyVersion({ change }: EncryptionRecord): number | undefined {
  if (change?.stage !== 'leading' && change?.stage !== 'rewriting') return undefined;
  return kmsVersion(change.to);
}

/** The oldest version of the transit key that is still needed after the change; undefined when all versions are kept. */
export function oldestKeyVersionToKeep({ settled, change }: EncryptionRecord): number | undefined {
  if (change?.stage !== 'dropping' || !settled.some((cipher) => kmsVersion(cipher) !== undefined)) return undefined;
  return kmsVersion(change.to);
}

/** The record after a completed stage; unchanged when no change is under way. */
export function encryptionAfterStage({ change, ...record }: EncryptionRecord): EncryptionRecord {
  if (change === undefined) return record;
  const { progress: _progress, ...rest } = change;
  switch (change.stage) {
    case 'adding':
      return { ...record, change: { ...rest, stage: 'leading' } };
    case 'leading':
      return { ...record, change: { ...rest, stage: 'rewriting' } };
    case 'rewriting':
      return { ...record, change: { ...rest, stage: 'dropping' } };
    case 'dropping':
      return { ...record, settled: [change.to] };
  }
}

/** Describes a change for people, e.g. `secretbox key-1 → secretbox key-2`. */
export function describeChange({ settled }: EncryptionRecord, { to }: KeyChange): string {
  return `${describeCipher(settled[0] ?? 'identity')} → ${describeCipher(to)}`;
}

export const describeCipher = (cipher: Cipher): string => (cipher === 'identity' ? 'in clear' : cipher);

/** Describes each stage for operators. */
export const keyChangeStageText: Record<KeyChangeStage, string> = {
  adding: 'API servers get the new key for reading',
  leading: 'API servers write with the new key',
  rewriting: 'every Secret is rewritten',
  dropping: 'API servers drop the old key',
};
