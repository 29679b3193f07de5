import { stringify } from 'yaml';
import type { Settings } from '../../activities/manager/settings.ts';
import type { AppRoleCredentials } from '../../activities/vault/credentials.ts';
import type { ClientCertificate } from './client-certificate.ts';
import type { LoginFile } from './login-file.ts';
import { readPemFile } from '../../activities/manager/pem-files.ts';

export interface NewLogin {
  context: string;
  /** Settings of the manager itself. */
  settings: Settings;
  /** SSH destination of the manager. Set only if the user's machine has to connect through SSH. */
  ssh?: string;
  /** Host name at which the user's machine reaches Temporal, etcd and Vault. If absent, the hosts in the manager's settings are used. */
  address?: string;
  certificate: ClientCertificate;
  /** Vault AppRole credentials to include in the login file, by cluster. */
  credentials: ReadonlyMap<string, AppRoleCredentials>;
}

/** Builds the files that a user's machine needs to connect to this manager: settings, a client certificate, Vault credentials and CAs. */
export function newLogin({ context, certificate, credentials, ...connection }: NewLogin): LoginFile {
  const { settings } = connection;
  const { tls } = settings.temporal;
  return {
    context,
    files: {
      'cke.yaml': stringify(settingsFor(connection), { lineWidth: 0 }),
      'client.crt': certificate.certificate,
      'client.key': certificate.privateKey,
      'etcd-ca.crt': readPemFile('etcd.ca_file', settings.etcd.ca_file),
      ...(settings.vault.ca_file !== undefined && {
        'vault-ca.crt': readPemFile('vault.ca_file', settings.vault.ca_file),
      }),
      ...(tls?.ca_file !== undefined && { 'temporal-ca.crt': readPemFile('temporal.tls.ca_file', tls.ca_file) }),
      ...Object.fromEntries(
        [...credentials].flatMap(([cluster, { roleId, secretId }]) => [
          [`credentials/${cluster}/role-id`, `${roleId}\n`],
          [`credentials/${cluster}/secret-id`, `${secretId}\n`],
        ]),
      ),
    },
  };
}

/**
 * Builds the settings for the user's machine. Paths are relative to the settings file. Settings that only a Temporal worker needs are left
 * out.
 */
function settingsFor({ settings, ssh, address }: Pick<NewLogin, 'settings' | 'ssh' | 'address'>): Settings {
  const { temporal, etcd, vault } = settings;
  const withHost = (text: string) =>
    address === undefined ? text : text.replace(/^([a-z]+:\/\/)?(\[[^\]]+\]|[^:/]+)/u, `$1${address}`);
  const clientCertFiles = { cert_file: 'client.crt', key_file: 'client.key' };
  return {
    ...(ssh !== undefined && { ssh }),
    temporal: {
      address: withHost(temporal.address),
      namespace: temporal.namespace,
      ...(temporal.ui !== undefined && { ui: temporal.ui }),
      ...(temporal.codec_server !== undefined && { codec_server: withHost(temporal.codec_server) }),
      ...(temporal.tls && {
        tls: {
          ...(temporal.tls.ca_file !== undefined && { ca_file: 'temporal-ca.crt' }),
          ...(temporal.tls.cert_file !== undefined && clientCertFiles),
          ...(temporal.tls.server_name !== undefined && { server_name: temporal.tls.server_name }),
        },
      }),
    },
    etcd: { endpoints: etcd.endpoints.map(withHost), ca_file: 'etcd-ca.crt', ...clientCertFiles },
    vault: {
      addresses: vault.addresses.map(withHost),
      ...(vault.ca_file !== undefined && { ca_file: 'vault-ca.crt' }),
      ...(vault.cert_file !== undefined && clientCertFiles),
    },
    credentials_directory: 'credentials',
  };
}
