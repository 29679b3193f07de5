import { kmsServerCipher, kmsVersion, type Cipher } from './cipher.ts';

/**
 * The stages of a change of the key, or provider, for Secrets (C-05). Each begins only when the previous stage is complete everywhere.
 * `adding`: all API servers can read with the new key. `leading`: they write with the new key. `rewriting`: every stored Secret is
 * rewritten. `dropping`: the API servers drop the old key.
 */
export const keyChangeStages = ['adding', 'leading', 'rewriting', 'dropping'] as const;

export type KeyChangeStage = (typeof keyChangeStages)[number];

export interface KeyChange {
  stage: KeyChangeStage;
  to: Cipher;
  /** Who requested the change, and when (RFC 3339). */
  by: string;
  since: string;
  /** How many Secrets are written with the new key (`done`), out of all Secrets (`of`); absent until they are counted. */
  progress?: { done: number; of: number };
}

/** How API servers encrypt Secrets: names of keys, and the stage of a change. The keys themselves are in Vault. */
export interface EncryptionRecord {
  /** Number in the name of the last key; names are never reused. */
  generation: number;
  /** The ciphers in use while no change is under way. The first one encrypts. */
  settled: Cipher[];
  change?: KeyChange;
}

/**
 * The ciphers that every API server should have now; the first one encrypts. Servers in neighbouring stages can read each other's Secrets
 * (C-05). Unencrypted Secrets are always readable, so `identity` is appended if it is missing. With `kms` a new key version changes
 * nothing in an API server's configuration.
 */
export function ciphersOf(record: EncryptionRecord): Cipher[] {
  return readingClear(wanted(record).map((cipher) => (kmsVersion(cipher) === undefined ? cipher : kmsServerCipher)));
}

const wanted = ({ settled, change }: EncryptionRecord): Cipher[] =>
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

const readingClear = (ciphers: Cipher[]): Cipher[] =>
  ciphers.includes('identity') ? [...new Set(ciphers)] : [...new Set(ciphers), 'identity'];

/** The cipher that encrypts Secrets once all API servers follow the record. */
export function writingCipher(record: EncryptionRecord): Cipher {
  return wanted(record)[0] ?? 'identity';
}

/** Versions of the transit key that may still wrap data keys in etcd, the oldest first. */
export function versionsInUse(record: EncryptionRecord): number[] {
  return wanted(record)
    .flatMap((cipher) => kmsVersion(cipher) ?? [])
    .toSorted((a, b) => a - b);
}

/** The version of the transit key that every API server must know before the stage is complete; undefined without `kms`. */
export function versionToNotice({ change }: EncryptionRecord): number | undefined {
  if (change?.stage !== 'leading' && change?.stage !== 'rewriting') return undefined;
  return kmsVersion(change.to);
}

/** The oldest version of the transit key that is still needed after the change; undefined when all versions are kept. */
export function versionToKeep({ settled, change }: EncryptionRecord): number | undefined {
  if (change?.stage !== 'dropping' || !settled.some((cipher) => kmsVersion(cipher) !== undefined)) return undefined;
  return kmsVersion(change.to);
}

/** The record after a completed stage; unchanged when no change is under way. */
export function encryptionAfterStage({ change, ...record }: EncryptionRecord): EncryptionRecord {
  if (change === undefined) return record;
  const { progress: _counted, ...rest } = change;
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
  return `${sayCipher(settled[0] ?? 'identity')} → ${sayCipher(to)}`;
}

export const sayCipher = (cipher: Cipher): string => (cipher === 'identity' ? 'in clear' : cipher);

/** What happens in a stage, in words. */
export const stageText: Record<KeyChangeStage, string> = {
  adding: 'API servers learn to read with the new key',
  leading: 'API servers write with the new key',
  rewriting: 'every Secret is rewritten',
  dropping: 'API servers forget the old key',
};
