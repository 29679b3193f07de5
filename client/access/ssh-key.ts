import type { ServerOutcome } from '../../activities/contracts/access.ts';
import type { SshKeyStage } from '../../activities/access/vault/ssh-keys.ts';

export interface SshKeyDeps {
  stage: () => Promise<SshKeyStage>;
  createNextKey: () => Promise<void>;
  switchToNextKey: () => Promise<void>;
  deletePreviousKey: () => Promise<void>;
  updateServers: (change: 'authorise' | 'withdraw') => Promise<ServerOutcome[]>;
  log: (line: string) => void;
}

export interface SshKeyRotation {
  /** `done`, or the stage that failed on some servers: adding the new key (`authorising`) or removing the old key (`withdrawing`). */
  state: 'done' | 'authorising' | 'withdrawing';
  servers: ServerOutcome[];
}

/**
 * Replaces the SSH key for the nodes. Progress is read from Vault and the nodes, so repeating the command resumes after any
 * interruption. At all times, the key in use can log in to every node.
 */
export async function rotateSshKey({
  stage,
  createNextKey,
  switchToNextKey,
  deletePreviousKey,
  updateServers,
  log,
}: SshKeyDeps): Promise<SshKeyRotation> {
  if ((await stage()) !== 'withdrawing') {
    await createNextKey();
    log('a new key is in Vault; adding it to the servers and testing it');
    const servers = await updateServers('authorise');
    if (!isComplete(servers)) return { state: 'authorising', servers };
    await switchToNextKey();
  }
  log('the new key is in use; removing the old key from the servers');
  const servers = await updateServers('withdraw');
  if (!isComplete(servers)) return { state: 'withdrawing', servers };
  await deletePreviousKey();
  return { state: 'done', servers };
}

const isComplete = (servers: readonly ServerOutcome[]): boolean => servers.every(({ state }) => state !== 'failed');
