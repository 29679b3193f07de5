import { writeKeyFile } from '../../activities/manager/payloads/key-file.ts';
import { createVaultClient, vaultClientOptionsOf } from '../../activities/vault/client.ts';
import { namespaceSlug } from '../../activities/vault/paths.ts';
import { rotatePayloadKey } from '../../activities/manager/payloads/vault-keys.ts';
import { chosenCluster } from '../session/cluster-name.ts';
import type { ClusterOptions } from '../cli/options.ts';
import type { Session } from '../session/session.ts';
import { stdout } from '../terminal/terminal.ts';
import { vaultToken, type VaultTokenOptions } from '../session/vault-token.ts';

/** `cke-client vault rotate-secret-id`: replaces a secret-id that may have leaked. The Temporal worker renews expiring secret-ids. */
export async function rotateSecretId(session: Session, options: ClusterOptions): Promise<void> {
  const cluster = await chosenCluster(session, options);
  await session.vault().renewSecretId({ cluster, when: 'now' });
  stdout.write(
    `${cluster}: the secret-id was replaced, and the old one was destroyed.\n` +
      `On every other machine that used the old secret-id, run: cke-client init ${cluster}\n` +
      `If somebody else had a copy, also revoke the logins made with it: cke-client vault revoke-access --cluster ${cluster}\n`,
  );
}

/** `cke-client vault rotate-payload-key`: creates a new key for Temporal payloads. */
export async function runPayloadKeyRotation({ settings }: Session, options: VaultTokenOptions): Promise<void> {
  const { vault, temporal, credentials_directory: directory } = settings;
  const client = createVaultClient(vaultClientOptionsOf(vault));
  const { keys } = await rotatePayloadKey({ client, token: await vaultToken(options), namespace: temporal.namespace });
  await writeKeyFile({ directory, namespace: namespaceSlug(temporal.namespace) }, keys);
  const count = Object.keys(keys.keys).length;
  stdout.write(`${temporal.namespace}: key ${keys.current} encrypts from now on, ${count} keys decrypt.\n`);
}
