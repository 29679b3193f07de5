import type { LoginKeyRecord } from '../../activities/access/login-key-store.ts';
import {
  forgetPreviousSshKey,
  makeNextSshKey,
  newSshKeyFingerprint,
  sshKeyStage,
  useNextSshKey,
} from '../../activities/access/vault/ssh-keys.ts';
import type { SshKeyStage } from '../../activities/access/vault/ssh-keys.ts';
import type { ServerOutcome } from '../../activities/contracts/access.ts';
import { createVaultClient, vaultClientOptionsOf } from '../../activities/vault/client.ts';
import { exitCodes, type ExitCode } from '../cli/exit-codes.ts';
import type { ClusterOptions, OutputOptions } from '../cli/options.ts';
import { askSshKeyChange } from '../session/ask-worker.ts';
import { chosenCluster } from '../session/cluster-name.ts';
import { operatorName } from '../session/operator.ts';
import type { Session } from '../session/session.ts';
import { vaultToken, type VaultTokenOptions } from '../session/vault-token.ts';
import { count, print } from '../terminal/output.ts';
import { stderr } from '../terminal/terminal.ts';

type RotateOptions = ClusterOptions & OutputOptions & VaultTokenOptions;

/**
 * `cke-client ssh rotate-key`: replaces the SSH key for the nodes. The nodes accept the old and the new key until the new key works
 * everywhere. Repeating the command resumes an interrupted rotation. Exits with 3 if an operator has to fix a server.
 */
export async function runSshKeyRotation(session: Session, options: RotateOptions): Promise<ExitCode> {
  const cluster = await chosenCluster(session, options);
  const token = await vaultToken(options);
  const vaultAccess = { client: createVaultClient(vaultClientOptionsOf(session.settings.vault)), token, cluster };
  const temporal = await session.temporal();
  const recordChange = async (change: LoginKeyRecord['change']) => {
    const fingerprint = await newSshKeyFingerprint(vaultAccess);
    const record = { at: new Date().toISOString(), by: operatorName(session), change, fingerprint };
    await session.store().loginKeys.append(cluster, record);
  };
  // `switchToNextKey` and `deletePreviousKey` write their audit record first, so no key change goes unrecorded. After an interruption, a
  // record may appear twice.
  const rotation = await rotateSshKey({
    stage: () => sshKeyStage(vaultAccess),
    createNextKey: () => makeNextSshKey(vaultAccess),
    switchToNextKey: () => recordChange('used').then(() => useNextSshKey(vaultAccess)),
    deletePreviousKey: () => recordChange('alone').then(() => forgetPreviousSshKey(vaultAccess)),
    updateServers: (change) => askSshKeyChange(temporal, { cluster, change }),
    log: (line) => void stderr.write(`${cluster}: ${line}\n`),
  });
  print({ data: { cluster, ...rotation }, format: options.output, asText: (data) => rotationText(data) });
  return rotation.state === 'done' ? exitCodes.ok : exitCodes.attention;
}

/** Formats the result of a key rotation for the terminal. */
export function rotationText({ state, servers }: SshKeyRotation): string {
  const failed = servers.flatMap((one) => (one.state === 'failed' ? [`  ! ${one.because}`] : []));
  const withOwnKey = servers.filter((one) => one.state === 'has a key of its own').map(({ server }) => server);
  const changed = servers.filter((one: ServerOutcome) => one.state === 'done').length;
  const textByState = {
    done: `The new key works on ${count(changed, 'server')}; the old key was removed from them.`,
    authorising: 'The old key is still in use and works on all servers. The new one does not work everywhere yet:',
    withdrawing: 'The new key is in use. The old key could not be removed from all servers:',
  };
  return [
    textByState[state],
    ...failed,
    ...(withOwnKey.length === 0 ? [] : [`Skipped, because these servers have their own key: ${withOwnKey.join(', ')}`]),
    ...(state === 'done' ? [] : ['Next: fix this, then run cke-client ssh rotate-key again']),
  ].join('\n');
}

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
