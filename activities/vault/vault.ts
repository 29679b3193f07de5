import { z } from 'zod';
import type { Authority } from '../../cluster/certificates/certificate.ts';
import type { Rotatable } from '../../cluster/certificates/trust.ts';
import type { Cipher } from '../../cluster/encryption/cipher.ts';
import type { Person } from '../access/new-login-text.ts';
import { refuseToSaveCredentials, renewSecretId, skipSecretIdRenewal } from '../access/vault/secret-id.ts';
import type { RenewSecretIdRequest } from '../access/vault/secret-id.ts';
import { readSshKeys, type SshKeys } from '../access/vault/ssh-keys.ts';
import { listIssuers, readAuthorityBundle } from '../certificates/vault/authority.ts';
import type { AuthorityCall } from '../certificates/vault/authority.ts';
import { createIssueCertificate } from '../certificates/vault/issue.ts';
import type { IssuedPair, IssueRequest } from '../certificates/vault/issue.ts';
import { currentIssuer, prepareIssuer, retireIssuer } from '../certificates/vault/rotation.ts';
import { createSign, type SignRequest } from '../certificates/vault/sign.ts';
import { ensureEncryptionKey, readEncryptionConfiguration, readInitialCiphers } from '../encryption/encryption-keys.ts';
import { ensureLoginTrust, loginDrift } from '../encryption/kms-login.ts';
import { disableVersionsBefore, ensureVersionAfter, readTransitKey, type TransitKey } from '../encryption/transit.ts';
import type { PayloadKeys } from '../manager/payloads/key-file.ts';
import { readPayloadKeys } from '../manager/payloads/vault-keys.ts';
import {
  readResourceSecret,
  removeResourceSecret,
  writeResourceSecret,
  type SecretRef,
} from '../resources/resource-secrets.ts';
import { createVaultClient } from './client.ts';
import type { VaultClientOptions } from './client.ts';
import type { AppRoleCredentials } from './credentials.ts';
import { createLogin } from './login.ts';
import { authorityMount } from './paths.ts';
import {
  requireSecret,
  readBucketSecret,
  readNotificationSecrets,
  readRegistryLogin,
  readServiceAccountKeys,
  sshKeyFor,
  sshSecret,
  type BucketCredentials,
} from './secrets.ts';

export interface VaultOptions extends VaultClientOptions {
  /** The person who logs in; absent for the Temporal worker. */
  person?: Person | undefined;
  /** Reads the AppRole credentials of a cluster, for each login. Not called if the login is by client certificate. */
  credentials: (cluster: string) => Promise<AppRoleCredentials>;
  /** Stores the new credentials when the secret-id is renewed. */
  saveCredentials?: (cluster: string, credentials: AppRoleCredentials) => Promise<void>;
}

/**
 * This program's interface to Vault, with one AppRole per cluster. Every method can throw CkeError VaultSealed, VaultUnreachable,
 * VaultDenied, VaultFailed, NotInitialised or SettingsInvalid. Never put the results of these methods into a Temporal payload.
 */
export interface Vault {
  issue(request: IssueRequest): Promise<IssuedPair>;
  /** Signs a CertificateSigningRequest with the Kubernetes CA. Returns the certificate as PEM. */
  sign(request: SignRequest): Promise<string>;
  /**
   * PEM of the CA certificates named in `issuers`. Without `issuers`, returns all CA certificates of the authority, with the default
   * issuer first.
   */
  authorityBundle(request: { cluster: string; authority: Authority; issuers?: readonly string[] }): Promise<string>;
  /** Key pairs for service-account tokens (PEM) by name; by default the first pair. */
  serviceAccountKeys(request: {
    cluster: string;
    names?: readonly string[];
  }): Promise<{ publicKey: string; privateKey: string }[]>;
  /** Names of an authority's issuers, with the default issuer first. */
  issuers(request: { cluster: string; authority: Authority }): Promise<string[]>;
  /** Name of the default issuer, or of the cluster's first key pair for service-account tokens. */
  currentIssuer(request: { cluster: string; of: Rotatable }): Promise<string>;
  /** Creates an issuer of this name, unless it exists. Nothing trusts the new issuer yet. */
  prepareIssuer(request: { cluster: string; of: Rotatable; name: string }): Promise<void>;
  /** Makes `successor` the default issuer, then deletes the issuer `name` and its key, if they exist. */
  retireIssuer(request: { cluster: string; of: Rotatable; name: string; successor: string }): Promise<void>;
  /**
   * YAML for the API server's `--encryption-provider-config` with these ciphers. Defaults to the ciphers that existed when the cluster was
   * created.
   */
  encryptionConfiguration(request: { cluster: string; ciphers?: readonly Cipher[] | undefined }): Promise<string>;
  /** The ciphers (provider and key name) that existed when the cluster was created. */
  initialCiphers(request: { cluster: string }): Promise<Cipher[]>;
  /** Creates an encryption key for Secrets, unless it exists. */
  ensureEncryptionKey(request: { cluster: string; key: string }): Promise<void>;
  /** Versions of the transit key, never the key itself. */
  transitKey(request: { cluster: string }): Promise<TransitKey>;
  /**
   * The KMS plugin (vault-kms) logs in to Vault with a certificate. Compares the CAs that Vault trusts for this login with `issuers` (by
   * default all issuers). Returns the difference as a sentence, or undefined if they match.
   */
  kmsLoginDrift(request: { cluster: string; issuers?: readonly string[] }): Promise<string | undefined>;
  /** Makes Vault trust exactly these issuers for the KMS plugin's login. */
  ensureKmsLoginTrust(request: { cluster: string; issuers: readonly string[] }): Promise<void>;
  /** Adds a version to the transit key, unless the key already has a version above `than`. Returns the newest version. */
  ensureTransitVersionAfter(request: { cluster: string; than: number }): Promise<number>;
  /** Disables all versions of the transit key that are older than `version`. */
  dropTransitVersionsBefore(request: { cluster: string; version: number }): Promise<void>;
  /** The private key for the SSH login at an address. */
  sshPrivateKey(request: { cluster: string; address: string }): Promise<string>;
  /** The shared SSH key, the keys of a running rotation, and the addresses of servers that have their own key. */
  sshKeys(request: { cluster: string }): Promise<SshKeys>;
  /** The webhooks' `signing_key`, and their secret URLs by entry name. Empty if nothing was stored. */
  notificationSecrets(request: { cluster: string }): Promise<Record<string, string>>;
  /** The login of a private registry. Throws CkeError RegistryRefused when Vault has no entry of this name. */
  registryLogin(request: { cluster: string; entry: string }): Promise<{ username: string; password: string }>;
  /** Credentials of the bucket for backups. */
  bucketCredentials(request: { cluster: string; entry: string }): Promise<BucketCredentials>;
  /** The data of a user's Secret in base64, and the version number in Vault. Undefined if no data are stored. */
  resourceSecret(
    request: { cluster: string } & SecretRef,
  ): Promise<{ data: Record<string, string>; version: number } | undefined>;
  /** Stores the data of a user's Secret. Returns the version number in Vault. */
  storeResourceSecret(request: { cluster: string; data: Record<string, string> } & SecretRef): Promise<number>;
  removeResourceSecret(request: { cluster: string } & SecretRef): Promise<void>;
  /** The keys that encrypt the payloads of a Temporal namespace; undefined before the first `cke-client init`. */
  payloadKeys(request: { cluster: string; namespace: string }): Promise<PayloadKeys | undefined>;
  /** Makes Vault delete expired certificates of an authority. */
  tidy(request: { cluster: string; authority: Authority }): Promise<void>;
  /** Replaces the AppRole secret-id with which this machine logs in for the cluster. */
  renewSecretId(request: { cluster: string; when: RenewSecretIdRequest['when'] }): Promise<'kept' | 'renewed'>;
}

/** Creates the interface to Vault, which connects on first use. Throws CkeError SettingsInvalid for unusable addresses or CA files. */
export function createVault({
  credentials,
  saveCredentials = refuseToSaveCredentials,
  ...options
}: VaultOptions): Vault {
  const client = createVaultClient(options);
  const byCertificate = options.certFile !== undefined;
  const login = byCertificate ? async () => 'certificate' as const : credentials;
  const withToken = createLogin({ client, credentials: login, person: options.person });
  const readSshSecret = singleFlightByCluster((cluster) =>
    withToken(cluster, (token) => requireSecret({ client, token, cluster }, { name: 'ssh', shape: sshSecret })),
  );
  return {
    issue: createIssueCertificate({ client, withToken }),
    sign: createSign({ client, withToken }),
    authorityBundle: ({ cluster, authority, issuers }) =>
      withToken(cluster, (token) => readAuthorityBundle({ client, token, cluster, authority }, issuers)),
    serviceAccountKeys: ({ cluster, names }) =>
      withToken(cluster, (token) => readServiceAccountKeys({ client, token, cluster }, names)),
    issuers: ({ cluster, authority }) =>
      withToken(cluster, (token) => listIssuers({ client, token, cluster, authority })),
    currentIssuer: ({ cluster, of }) => withToken(cluster, (token) => currentIssuer({ client, token, cluster, of })),
    prepareIssuer: ({ cluster, of, name }) =>
      withToken(cluster, (token) => prepareIssuer({ client, token, cluster, of }, name)),
    retireIssuer: ({ cluster, of, ...retirement }) =>
      withToken(cluster, (token) => retireIssuer({ client, token, cluster, of }, retirement)),
    encryptionConfiguration: ({ cluster, ciphers }) =>
      withToken(cluster, (token) => readEncryptionConfiguration({ client, token, cluster }, ciphers)),
    initialCiphers: ({ cluster }) => withToken(cluster, (token) => readInitialCiphers({ client, token, cluster })),
    ensureEncryptionKey: ({ cluster, key }) =>
      withToken(cluster, (token) => ensureEncryptionKey({ client, token, cluster }, key)),
    transitKey: ({ cluster }) => withToken(cluster, (token) => readTransitKey({ client, token, cluster })),
    kmsLoginDrift: ({ cluster, issuers }) =>
      withToken(cluster, (token) => loginDrift({ client, token, cluster }, issuers)),
    ensureKmsLoginTrust: ({ cluster, issuers }) =>
      withToken(cluster, (token) => ensureLoginTrust({ client, token, cluster }, issuers)),
    ensureTransitVersionAfter: ({ cluster, than }) =>
      withToken(cluster, (token) => ensureVersionAfter({ client, token, cluster }, than)),
    dropTransitVersionsBefore: ({ cluster, version }) =>
      withToken(cluster, (token) => disableVersionsBefore({ client, token, cluster }, version)),
    notificationSecrets: ({ cluster }) =>
      withToken(cluster, (token) => readNotificationSecrets({ client, token, cluster })),
    registryLogin: ({ cluster, entry }) =>
      withToken(cluster, (token) => readRegistryLogin({ client, token, cluster }, entry)),
    bucketCredentials: ({ cluster, entry }) =>
      withToken(cluster, (token) => readBucketSecret({ client, token, cluster }, entry)),
    resourceSecret: ({ cluster, ...secretRef }) =>
      withToken(cluster, (token) => readResourceSecret({ client, token, cluster }, secretRef)),
    storeResourceSecret: ({ cluster, data, ...secretRef }) =>
      withToken(cluster, (token) => writeResourceSecret({ client, token, cluster }, secretRef, data)),
    removeResourceSecret: ({ cluster, ...secretRef }) =>
      withToken(cluster, (token) => removeResourceSecret({ client, token, cluster }, secretRef)),
    payloadKeys: ({ cluster, namespace }) =>
      withToken(cluster, (token) => readPayloadKeys({ client, token, namespace })),
    tidy: ({ cluster, authority }) =>
      withToken(cluster, (token) => tidyAuthority({ client, token, cluster, authority })),
    renewSecretId: async ({ cluster, when }) => {
      if (byCertificate) return skipSecretIdRenewal(when);
      return withToken(cluster, async (token) => {
        const save = (fresh: AppRoleCredentials) => saveCredentials(cluster, fresh);
        return renewSecretId({ client, token, cluster, credentials: await credentials(cluster), save, when });
      });
    },
    sshKeys: ({ cluster }) => withToken(cluster, (token) => readSshKeys({ client, token, cluster })),
    sshPrivateKey: async ({ cluster, address }) => sshKeyFor(cluster, await readSshSecret(cluster), address),
  };
}

/**
 * Lets concurrent callers for the same cluster share one read. For example, 1,000 simultaneous SSH logins read the key from Vault once.
 */
export function singleFlightByCluster<T>(read: (cluster: string) => Promise<T>): (cluster: string) => Promise<T> {
  const inFlight = new Map<string, Promise<T>>();
  return (cluster) => {
    const known = inFlight.get(cluster);
    if (known !== undefined) return known;
    const reading = read(cluster).finally(() => inFlight.delete(cluster));
    inFlight.set(cluster, reading);
    return reading;
  };
}

/** How long certificates are kept after they expire. This allows for clock skew, and lets people look up recently expired certificates. */
const safetyBuffer = '72h';

/** Makes Vault delete expired certificates and revocations of one CA, in the background. Idempotent. */
async function tidyAuthority({ client, token, cluster, authority }: AuthorityCall): Promise<void> {
  const body = { tidy_cert_store: true, tidy_revoked_certs: true, safety_buffer: safetyBuffer };
  await client.write({ path: `${authorityMount(cluster, authority)}/tidy`, token, body, shape: z.unknown() });
}
