import { kmsServerCipher } from '../../../cluster/encryption/cipher.ts';
import { servingApiServers } from '../model/serving.ts';
import type { Host, World } from '../model/world.ts';
import { pick } from '../schedules.ts';
import { pollKmsPlugin, writeSecret } from './secrets.ts';
import type { RotationState } from './rotation-state.ts';

/** How long a token is in use. Shorter than the model's `token_overlap_hours`, during which the old signing key stays valid. */
const tokenUseSeconds = 60;

/** The average interval at which an API server polls its KMS plugin. */
const kmsPollSeconds = 8;

/** Simulates one second of cluster use: Secrets are written constantly, and tokens are signed and used. */
export function tickClusterUse(world: World, rotationState: RotationState): void {
  rotationState.tokens = rotationState.tokens.filter(({ until }) => until > world.now);
  const secretPaths = [...rotationState.secrets.keys()];
  for (const host of servingApiServers(world)) {
    if (world.random() * kmsPollSeconds < 1) pollKmsPlugin(world, rotationState, host);
    if (world.random() < 0.5)
      writeSecret(world, rotationState, host, pick(secretPaths, Math.floor(world.random() * 64)));
    // Each signing key signs a new token every 10 s.
    const [signingKey] = apiServerFilesOn(host)?.tokens.signs ?? [];
    if (
      signingKey !== undefined &&
      !rotationState.tokens.some(({ key, until }) => key === signingKey && until > world.now + 50)
    )
      rotationState.tokens.push({ key: signingKey, until: world.now + tokenUseSeconds });
  }
}

export const apiServerFilesOn = (host: Host) => host.containers.get('kube-apiserver')?.filesAtStart;

export const apiServerUsesKms = (host: Host): boolean =>
  apiServerFilesOn(host)?.ciphers?.includes(kmsServerCipher) ?? false;
