import { clustersWithCredentials } from '../../activities/manager/payloads/key-file.ts';
import { openPayloadKeyring } from '../../activities/manager/payloads/open.ts';
import type { Session } from '../session/session.ts';
import { stderr } from '../terminal/terminal.ts';

/**
 * Called before a cluster's first declaration is applied. Warns if `cke-client init` has not run for the cluster on this machine. This is
 * only a warning, because the Temporal worker's machine may have the cluster's credentials.
 * @throws CkeError NotInitialised if this machine has no key to encrypt Temporal payloads, and so can't send any request to the worker
 */
export async function checkInitialised(session: Pick<Session, 'settings' | 'vault'>, cluster: string): Promise<void> {
  const { settings } = session;
  // A machine that logs in to Vault with a certificate has no per-cluster credentials.
  if (settings.vault.cert_file !== undefined) return;
  const known = await clustersWithCredentials(settings.credentials_directory);
  if (known.includes(cluster)) return;
  const typoHint = known.length === 0 ? '' : ` If you meant ${known.join(' or ')}, correct the name in the file.`;
  stderr.write(
    `warning: ${cluster} was not initialised on this machine.${typoHint} A new cluster needs: cke-client init ${cluster}\n`,
  );
  await openPayloadKeyring({ settings, vault: session.vault() }).current();
}
