import type { ServerOutcome } from '../../activities/contracts/access.ts';
import { createVaultClient, vaultClientOptionsOf } from '../../activities/vault/client.ts';
import type { LoginKeyRecord } from '../../activities/access/login-key-store.ts';
import {
  forgetPreviousSshKey,
  makeNextSshKey,
  newSshKeyFingerprint,
  sshKeyStage,
  useNextSshKey,
} from '../../activities/access/vault/ssh-keys.ts';
import { chosenCluster } from '../session/cluster-name.ts';
import { exitCodes, type ExitCode } from '../cli/exit-codes.ts';
import { askSshKeyChange } from '../session/ask-worker.ts';
import { operatorName } from '../session/operator.ts';
import type { ClusterOptions, OutputOptions } from '../cli/options.ts';
import { count, print } from '../terminal/output.ts';
import type { Session } from '../session/session.ts';
import { rotateSshKey, type SshKeyRotation } from './ssh-key.ts';
import { stderr } from '../terminal/terminal.ts';
import { vaultToken, type VaultTokenOptions } from '../session/vault-token.ts';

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
