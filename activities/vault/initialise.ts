import ssh2 from 'ssh2';
import { type Complaint, CkeError } from '../../cluster/errors.ts';
import { ensureAppRole, ensureCredentials, unlockAppRole } from '../access/vault/approle.ts';
import type { AppRoleAccess } from '../access/vault/approle.ts';
import { createVaultClient } from './client.ts';
import type { VaultClientOptions } from './client.ts';
import type { AppRoleCredentials } from './credentials.ts';
import { dropOtherRoles, ensureRoles } from '../certificates/vault/ensure-roles.ts';
import { ensureGeneratedSecrets, storeSshKeys } from './write-secrets.ts';
import type { PayloadKeys } from '../manager/payloads/key-file.ts';
import { importFromCke, type CkeImport } from './import-cke.ts';
import { ensureKmsAccess } from '../encryption/kms-access.ts';
import { ensureManagerLogin } from '../access/vault/manager-login.ts';
import { ensureMounts, type OperatorCall } from './mounts.ts';
import { ensurePayloadKeys } from '../manager/payloads/vault-keys.ts';
import { updatePolicies } from '../access/vault/people.ts';
import { readSecret, sshSecret } from './secrets.ts';

export interface InitialiseOptions extends VaultClientOptions {
  cluster: string;
  /** The Temporal namespace whose payloads are encrypted. Defaults to `default`. */
  namespace?: string;
  /** The operator's token, which is not stored. */
  token: string;
  /** SSH private key for the nodes, PEM or OpenSSH, without a passphrase. If absent, the stored key is kept. */
  sshPrivateKey?: string;
  /** SSH private keys for individual nodes, by address. */
  sshPrivateKeysByAddress?: Readonly<Record<string, string>>;
  /** Networks of the control planes (CIDRs), for the encryption provider `kms`. If absent, Vault's setup for `kms` is not changed. */
  kmsFrom?: readonly string[];
  /** Networks (CIDRs) from which the Temporal worker may log in to Vault. If absent, the networks are not changed. */
  boundCidrs?: readonly string[];
  /**
   * Returns the declared lifetime of the cluster's certificates in hours, or 0 if there is no declaration. Called after the other options
   * have been validated.
   */
  declaredLifetime?: () => Promise<number>;
  /** Set to take over the CAs and keys of a cluster that CKE (Cybozu Kubernetes Engine) manages. */
  importCke?: CkeImport;
  /** The current content of the Temporal worker's credential files, if they exist. */
  credentials?: AppRoleCredentials | undefined;
}

export interface VaultSetupResult {
  /** What was done, as sentences for the operator; empty if nothing was missing. */
  changes: string[];
  /** The keys that encrypt Temporal payloads. */
  payloadKeys: PayloadKeys;
}

export interface AppRoleSetupResult extends VaultSetupResult, AppRoleAccess {}

/**
 * Prepares Vault for one cluster: the AppRole auth method, six PKI mounts with root CAs and roles, a KV version 2 mount, the policy and
 * the AppRole `cke-<cluster>`, SSH keys, the key pair for service accounts, the first encryption key for Secrets, and the encryption key
 * for Temporal payloads. Can be interrupted and repeated.
 * @throws CkeError VaultDenied when the token lacks the rights, InvalidRequest for an SSH key that ssh2 cannot use, other Vault… codes
 */
export async function initialiseCluster(options: InitialiseOptions): Promise<AppRoleSetupResult> {
  const { call, ...prepared } = await prepareCluster(options);
  try {
    const access = await ensureCredentials(call, options.credentials);
    await unlockAppRole(call, access.credentials.roleId);
    const secretIdChanges =
      access.secretId === 'new' ? [`created a secret-id for the AppRole cke-${options.cluster}`] : [];
    return { ...prepared, ...access, changes: [...prepared.changes, ...secretIdChanges] };
  } catch (error) {
    throw withOperatorAdvice(error);
  }
}

/**
 * Prepares Vault for a cluster whose manager logs in with a client certificate instead of an AppRole. `caFile` is the CA that signs the
 * certificate.
 */
export async function initialiseByCertificate(
  options: InitialiseOptions & { caFile: string; certFile: string },
): Promise<VaultSetupResult> {
  const { call, changes, payloadKeys } = await prepareCluster(options);
  try {
    const { caFile, certFile, boundCidrs = [] } = options;
    const login = await ensureManagerLogin(call, { caFile, certFile, boundCidrs });
    return { payloadKeys, changes: [...changes, ...login] };
  } catch (error) {
    throw withOperatorAdvice(error);
  }
}

/** Prepares everything except the Temporal worker's login. */
async function prepareCluster(options: InitialiseOptions): Promise<VaultSetupResult & { call: OperatorCall }> {
  const {
    cluster,
    token,
    sshPrivateKey,
    sshPrivateKeysByAddress,
    importCke,
    kmsFrom = [],
    boundCidrs = [],
    declaredLifetime = async () => 0,
    namespace = 'default',
  } = options;
  const keys = { ...sshPrivateKeysByAddress, ...(sshPrivateKey === undefined ? {} : { default: sshPrivateKey }) };
  for (const [address, key] of Object.entries(keys)) requireUsableKey(address, key);
  const lifetimeHours = await declaredLifetime();
  const call = { client: createVaultClient(options), token, cluster };
  try {
    const imported = importCke === undefined ? [] : await importFromCke(call, importCke);
    const mounted = await ensureMounts(call, { lifetimeHours });
    const secretChanges = [...(await storeSshKeys(call, keys)), ...(await ensureGeneratedSecrets(call))];
    const payloads = await ensurePayloadKeys({ client: call.client, token, namespace });
    const kms = kmsFrom.length === 0 ? [] : await ensureKmsAccess(call, { from: kmsFrom, lifetimeHours });
    // Write the PKI roles before the policy. Under this policy a running worker can't create a missing role, so it would fail to issue
    // certificates until the roles exist.
    const roles = await ensureRoles(call);
    const policyChanges = [
      ...(await ensureAppRole(call, { namespace, boundCidrs })),
      ...(await updatePolicies(call, { namespace })),
    ];
    const dropped = await dropOtherRoles(call);
    const payloadKeyChanges =
      payloads.done === 'written' ? [`created the first encryption key for Temporal payloads`] : [];
    return {
      call,
      changes: [
        ...imported,
        ...mounted,
        ...secretChanges,
        ...payloadKeyChanges,
        ...kms,
        ...roles,
        ...policyChanges,
        ...dropped,
      ],
      payloadKeys: payloads.keys,
    };
  } catch (error) {
    throw withOperatorAdvice(error);
  }
}

/** Checks whether Vault has an SSH key for the cluster. Needs an operator's token. Without the key, no node can be reached. */
export async function sshKeyState(
  options: VaultClientOptions & { cluster: string; token: string },
): Promise<'stored' | 'missing'> {
  const { cluster, token, ...connection } = options;
  const call = { client: createVaultClient(connection), token, cluster };
  try {
    return (await readSecret(call, { name: 'ssh', shape: sshSecret })) === undefined ? 'missing' : 'stored';
  } catch (error) {
    throw withOperatorAdvice(error);
  }
}

function requireUsableKey(address: string, key: string): void {
  const parsed = ssh2.utils.parseKey(key);
  const parsedKey = Array.isArray(parsed) ? parsed[0] : parsed;
  if (parsedKey !== undefined && !(parsedKey instanceof Error) && parsedKey.isPrivateKey()) return;
  throw new CkeError({
    code: 'InvalidRequest',
    message: `the SSH private key for ${address === 'default' ? 'the nodes' : address} cannot be used`,
    want: 'a private key without a passphrase: the worker logs in with it unattended',
    ...(/^-----BEGIN (ENCRYPTED )?PRIVATE KEY-----/m.test(key) ? pkcs8Advice : nonPkcs8KeyAdvice(parsedKey)),
    remedy: 'never',
  });
}

const newKeyAdvice =
  "ssh-keygen -t ed25519 -N '' -f cke-key, then add cke-key.pub to authorized_keys of the SSH user on each node";

/** `fix` also suggests creating a new key, because older releases of ssh-keygen can't read Ed25519 keys in PKCS#8 format. */
const pkcs8Advice = {
  got: 'a key in the format PKCS#8, which is not supported',
  fix: `ssh-keygen -p -N '' -f FILE converts the file; if it reports "invalid format", create a new key: ${newKeyAdvice}`,
};

function nonPkcs8KeyAdvice(parsed: unknown): Pick<Complaint, 'got' | 'fix'> {
  if (parsed !== undefined && !(parsed instanceof Error))
    return { got: 'a public key', fix: 'pass the private key instead; it usually has the same file name without .pub' };
  const hasPassphrase = parsed instanceof Error && /passphrase/.test(parsed.message);
  return { got: hasPassphrase ? 'a key with a passphrase' : 'no private key', fix: newKeyAdvice };
}

/**
 * Rewrites the advice in a VaultDenied error. The default advice is to run `init`, which helps when Vault denies the Temporal worker. An
 * operator whom Vault denies needs a different token instead.
 */
function withOperatorAdvice(error: unknown): unknown {
  if (!(error instanceof CkeError) || error.complaint.code !== 'VaultDenied') return error;
  return new CkeError({
    ...error.complaint,
    want: 'a token that may manage mounts, policies and AppRoles, and is neither mistyped nor expired',
    fix: 'repeat the command with such a token; in a terminal, the command prompts for the token unless VAULT_TOKEN is set',
  });
}
