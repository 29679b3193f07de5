import { certificateRequest } from '../certificates/catalogue.ts';
import { wrapsByVault } from '../declaration/encryption-provider.ts';
import { bind, fileRoot } from './container.ts';
import type { ComponentDefinition } from './definition.ts';
import { ports } from './endpoint.ts';
import { certificatePair, textFile } from './files.ts';
import type { BindMount } from './spec.ts';

const directory = '/etc/kubernetes/vault-kms';
const authority = `${directory}/vault-ca.crt`;
const pair = `${directory}/client`;

/** Directory on the host. It is gone after a reboot; Docker recreates it. */
export const kmsSocketDirectory = '/run/cke-kms';

/** Path of the plugin's socket for the API server of the same node. */
export const kmsEndpoint = `unix://${kmsSocketDirectory}/vault-kms.sock`;

/** The socket's directory is mounted, not the socket: each start of the plugin creates a new socket. */
export const kmsSocketMount = (access: BindMount['access']): BindMount =>
  bind(kmsSocketDirectory, { access, source_kind: 'created' });

/** Names in Vault that `cke-client init --kms-from` creates: the transit key, and the role with which the plugin logs in. */
export const transitKeyName = 'secrets';
export const kmsRoleName = 'vault-kms';
export const transitMountOf = (cluster: string): string => `cke/${cluster}/transit`;
export const kmsLoginMountOf = (cluster: string): string => `cke/${cluster}/vault-kms`;

/**
 * vault-kubernetes-kms, which calls Vault to wrap and unwrap the API server's data keys. It logs in with a client certificate, because all
 * its other login methods put a secret on the command line or into the environment. It reads certificate and key at each login. Its health
 * port opens only after the login, and listens on every address of the node. Docker's bridge network would hide the port, but on that
 * network the plugin could not reach Vault while Docker's NAT rules are missing, and a starting API server needs Vault.
 */
export const vaultKms: ComponentDefinition = {
  runs: (declaration, node) => node.control_plane && wrapsByVault(declaration),
  // The check uses `/metrics`, because `/live` calls Vault and fails while Vault is down. The check runs on the node itself, so that a
  // firewall can close the port.
  healthPort: () => ({ scheme: 'http', port: ports.kmsHealth, path: '/metrics', from: 'node' }),
  parts({ declaration }) {
    const { name, secrets_encryption } = declaration;
    const vault = secrets_encryption?.vault;
    if (vault === undefined) throw new RangeError('vault-kms needs secrets_encryption.vault');
    return {
      container: {
        binary: '/vault-kubernetes-kms',
        args: [
          `--vault-address=${vault.address}`,
          '--auth-method=cert',
          `--cert-mount=${kmsLoginMountOf(name)}`,
          `--cert-role=${kmsRoleName}`,
          `--cert-file=${pair}.crt`,
          `--cert-key=${pair}.key`,
          `--transit-mount=${transitMountOf(name)}`,
          `--transit-key=${transitKeyName}`,
          `--socket=${kmsEndpoint}`,
          '--force-socket-overwrite=true',
          `--health-port=${ports.kmsHealth}`,
          '--disable-v1=true',
        ],
        env: vault.ca === undefined ? {} : { VAULT_CACERT: authority },
        mounts: [fileRoot('/etc/kubernetes'), kmsSocketMount('rw')],
        tmpfs: ['/tmp'],
      },
      root: '/etc/kubernetes',
      files: [
        ...certificatePair(pair, certificateRequest({ kind: 'vault-kms', declaration })),
        ...(vault.ca === undefined ? [] : [textFile(authority, vault.ca)]),
      ],
    };
  },
};
