import { certificateRequest } from '../../certificates/catalogue.ts';
import { usesKmsProvider } from '../../declaration/encryption-provider.ts';
import { bind, fileRootMount } from '../container.ts';
import type { ComponentDefinition } from '../definition.ts';
import { ports } from '../endpoint.ts';
import { certificatePair, textFile } from '../files.ts';
import type { BindMount } from '../spec.ts';

const directory = '/etc/kubernetes/vault-kms';
const vaultCaPath = `${directory}/vault-ca.crt`;
const clientCertificateBasePath = `${directory}/client`;

/** The host directory of the plugin's socket. A reboot removes the directory, and Docker recreates it. */
export const kmsSocketDirectory = '/run/cke-kms';

/** The socket through which the API server on the same node reaches the plugin. */
export const kmsEndpoint = `unix://${kmsSocketDirectory}/vault-kms.sock`;

/** The socket's directory is mounted, not the socket: each start of the plugin creates a new socket. */
export const kmsSocketMount = (access: BindMount['access']): BindMount =>
  bind(kmsSocketDirectory, { access, source_kind: 'created' });

/** The names of the transit key and of the plugin's login role in Vault. `cke-client init --kms-from` creates both. */
export const transitKeyName = 'secrets';
export const kmsRoleName = 'vault-kms';
export const transitMountOf = (cluster: string): string => `cke/${cluster}/transit`;
export const kmsLoginMountOf = (cluster: string): string => `cke/${cluster}/vault-kms`;

/**
 * The KMS plugin vault-kubernetes-kms, which calls Vault to wrap and unwrap the API server's data keys.
 *
 * The plugin logs in with a client certificate, because all its other login methods put a secret on the command line or into the
 * environment. The plugin reads the certificate and key at each login.
 *
 * The health port opens only after the login, and listens on every address of the node. Running the plugin on Docker's bridge network
 * would hide the port. But on that network the plugin can't reach Vault while Docker's NAT rules are missing, and an API server needs
 * Vault to start.
 */
export const vaultKms: ComponentDefinition = {
  runs: (declaration, node) => node.control_plane && usesKmsProvider(declaration),
  // The health check uses `/metrics`, because `/live` calls Vault and fails while Vault is down. The check runs on the node itself, so it
  // still works if a firewall blocks the port.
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
          `--cert-file=${clientCertificateBasePath}.crt`,
          `--cert-key=${clientCertificateBasePath}.key`,
          `--transit-mount=${transitMountOf(name)}`,
          `--transit-key=${transitKeyName}`,
          `--socket=${kmsEndpoint}`,
          '--force-socket-overwrite=true',
          `--health-port=${ports.kmsHealth}`,
          '--disable-v1=true',
        ],
        env: vault.ca === undefined ? {} : { VAULT_CACERT: vaultCaPath },
        mounts: [fileRootMount('/etc/kubernetes'), kmsSocketMount('rw')],
        tmpfs: ['/tmp'],
      },
      root: '/etc/kubernetes',
      files: [
        ...certificatePair(clientCertificateBasePath, certificateRequest({ kind: 'vault-kms', declaration })),
        ...(vault.ca === undefined ? [] : [textFile(vaultCaPath, vault.ca)]),
      ],
    };
  },
};
