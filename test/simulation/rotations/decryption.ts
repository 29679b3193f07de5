import { servingApiServers } from '../model/serving.ts';
import { recordViolation, type Host, type World } from '../model/world.ts';
import { apiServerFilesOn } from './cluster-use.ts';
import { cipherNeededFor, storedValueText } from './stored-values.ts';
import type { StoredValue, RotationState } from './rotation-state.ts';

/** P8: every healthy API server can read every stored Secret, except API servers that an operator excluded from a key change. */
export function checkDecryption(world: World, rotationState: RotationState): void {
  for (const host of servingApiServers(world)) {
    if (world.excludedNodes.has(host.name)) continue;
    for (const [key, value] of rotationState.secrets)
      if (!canRead(rotationState, host, value))
        return recordViolation(
          world,
          'P8',
          `the API server on ${host.name} can't read ${key}: it has ${apiServerFilesOn(host)?.ciphers?.join()}, but needs ${storedValueText(value)}`,
        );
  }
}

function canRead({ vault }: RotationState, host: Host, value: StoredValue): boolean {
  const ciphers = apiServerFilesOn(host)?.ciphers;
  if (ciphers === undefined) return true;
  const isKeyVersionDropped = value.provider === 'kms' && value.wrappedBy < vault.transit.oldest;
  return !isKeyVersionDropped && ciphers.includes(cipherNeededFor(value));
}

/**
 * Returns why an old key is still in use, or undefined if none is. After a key change, no API server can read a Secret that is still
 * encrypted with an old key.
 */
export function whyOldKeysRemain(world: World, { secrets }: RotationState): string | undefined {
  const { encryption } = world.records;
  if (encryption === undefined || encryption.change !== undefined) return 'the key change is still in progress';
  const [writeCipher = ''] = encryption.settled;
  const stale = [...secrets].find(([, value]) => cipherWrittenWith(value) !== writeCipher);
  return stale && `${stale[0]} was written with ${storedValueText(stale[1])}, but the current key is ${writeCipher}`;
}

const cipherWrittenWith = (value: StoredValue): string =>
  value.provider === 'kms' ? `kms v${value.reportedVersion}` : cipherNeededFor(value);
