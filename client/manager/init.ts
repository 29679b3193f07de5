import { readFileSync } from 'node:fs';
import { declarationOf } from '../../activities/reconcile/declarations.ts';
import { readAppRoleCredentials, writeAppRoleCredentials } from '../../activities/vault/credentials.ts';
import { writeKeyFile } from '../../activities/manager/payloads/key-file.ts';
import {
  initialiseByCertificate,
  initialiseCluster,
  sshKeyState,
  type InitialiseOptions,
} from '../../activities/vault/initialise.ts';
import { createVaultClient, vaultClientOptionsOf, type VaultClientOptions } from '../../activities/vault/client.ts';
import { storeSshKeys } from '../../activities/vault/write-secrets.ts';
import { namespaceSlug } from '../../activities/vault/paths.ts';
import { newSshKey, authorizedKeyLineOf, readSshKeys } from '../../activities/access/vault/ssh-keys.ts';
import { shortList } from '../../cluster/components/drift-text.ts';
import { CkeError } from '../../cluster/errors.ts';
import { describeFileError } from '../../cluster/file-errors.ts';
import { vaultWorkflowId } from '../../workflows/contracts.ts';
import { exitCodes, type ExitCode } from '../cli/exit-codes.ts';
import { complaintOf } from '../cli/failure.ts';
import type { ConnectionOptions, OutputOptions } from '../cli/options.ts';
import { print } from '../terminal/output.ts';
import { ensureVaultSchedule } from './schedules.ts';
import { registerSearchAttributes } from './search-attributes.ts';
import { inSession, type Session } from '../session/session.ts';
import { stderr } from '../terminal/terminal.ts';
import { vaultToken, type VaultTokenOptions } from '../session/vault-token.ts';
import { codecAddress } from './web-ui.ts';

type InitOptions = ConnectionOptions &
  OutputOptions &
  VaultTokenOptions & {
    sshKey?: string;
    sshKeyFor: Record<string, string>;
    importCke?: string;
    /** The networks (CIDRs) from which the KMS plugins may log in to Vault. */
    kmsFrom: string[];
    boundCidr: string[];
  };

interface InitResult {
  cluster: string;
  changes: string[];
  /** Always `stored`: after `init`, Vault has a key for the nodes' SSH login. */
  sshKey: 'stored';
  /** The public key, as a line of `authorized_keys`. Absent if each node has its own key. */
  publicKey?: string;
  /** Address of the codec server for the Web UI and the temporal CLI, if a codec server is configured. */
  codecServer?: string;
}

/** `cke-client init NAME`: prepares Vault, Temporal and the Temporal worker's credentials for a cluster. Idempotent. */
export async function init(name: string, options: InitOptions): Promise<ExitCode> {
  if (options.importCke !== undefined) throw cannotTakeOver(name);
  return inSession(options, (session) => prepareManager(session, name, options));
}

async function prepareManager(session: Session, cluster: string, options: InitOptions): Promise<ExitCode> {
  const { changes: vaultChanges, publicKey } = await prepareVault(session, cluster, options);
  const temporal = await session.temporal();
  const registeredAttributes = await registerSearchAttributes(temporal);
  const schedule = await ensureVaultSchedule(temporal, cluster);
  const changes = [
    ...vaultChanges,
    ...registeredAttributes.map((name) => `registered the search attribute ${name} in Temporal`),
    ...(schedule === 'made' ? [`scheduled the daily upkeep of Vault: ${vaultWorkflowId(cluster)}`] : []),
  ];
  const { codec_server: codec } = session.settings.temporal;
  const codecServer = codec && codecAddress(codec);
  const result: InitResult = {
    cluster,
    changes,
    sshKey: 'stored',
    ...(publicKey !== undefined && { publicKey }),
    ...(codecServer !== undefined && { codecServer }),
  };
  print({ data: result, format: options.output, asText: initText });
  const files = [...(options.sshKey === undefined ? [] : [options.sshKey]), ...Object.values(options.sshKeyFor)];
  if (files.length > 0)
    stderr.write(
      `The SSH key is now in Vault. Delete ${shortList(files)}, unless you use the key for your own logins.\n`,
    );
  return exitCodes.ok;
}

/**
 * `--import-cke` is always refused. `importFromCke` would move the CAs away from the Vault mounts that Cybozu's CKE uses, so CKE could no
 * longer manage the cluster. This program could not manage the cluster either: planning needs a record of each etcd member (W-04), and the
 * members that CKE started have none. So the cluster stays with CKE until this program can take over those members.
 */
function cannotTakeOver(cluster: string): CkeError {
  return new CkeError({
    code: 'InvalidRequest',
    message: `${cluster}: a cluster that CKE runs can’t be taken over yet; nothing was changed`,
    got: '--import-cke',
    want: 'a new cluster, on machines that CKE does not manage',
    fix: 'leave CKE running; build a new cluster beside it (cke-client init NEWNAME --ssh-key FILE) and move the workloads there',
    remedy: 'never',
  });
}

async function prepareVault(
  session: Session,
  cluster: string,
  options: InitOptions,
): Promise<Pick<InitResult, 'changes' | 'publicKey'>> {
  const { settings } = session;
  const { credentials_directory: directory } = settings;
  const clientOptions = vaultClientOptionsOf(settings.vault);
  const { caFile, certFile } = clientOptions;
  const vault = { ...clientOptions, token: await vaultToken(options) };
  const { namespace } = settings.temporal;
  const initOptions = {
    ...vault,
    cluster,
    namespace,
    kmsFrom: options.kmsFrom,
    boundCidrs: options.boundCidr,
    declaredLifetime: () => declaredLifetimeHours(session, cluster),
    ...(options.sshKey !== undefined && { sshPrivateKey: readPrivateKeyFile(options.sshKey) }),
    sshPrivateKeysByAddress: Object.fromEntries(
      Object.entries(options.sshKeyFor).map(([address, file]) => [address, readPrivateKeyFile(file)]),
    ),
  };
  const { changes, payloadKeys } =
    certFile !== undefined && caFile !== undefined
      ? await initialiseByCertificate({ ...initOptions, caFile, certFile })
      : await initialiseWithCredentials(initOptions, { directory, cluster });
  await writeKeyFile({ directory, namespace: namespaceSlug(namespace) }, payloadKeys);
  const key = await ensureSshKey({ ...vault, cluster });
  return { ...key, changes: [...changes, ...key.changes] };
}

/** Creates a key for the nodes' SSH login, unless Vault already has such a key. The private key is never written to a file. */
async function ensureSshKey(
  vault: VaultClientOptions & { cluster: string; token: string },
): Promise<Pick<InitResult, 'changes' | 'publicKey'>> {
  const { cluster, token, ...clientOptions } = vault;
  const comment = `cke-${cluster}`;
  const vaultAccess = { client: createVaultClient(clientOptions), token, cluster };
  const isMissing = (await sshKeyState(vault)) === 'missing';
  if (isMissing) await storeSshKeys(vaultAccess, { default: newSshKey(comment) });
  const { current } = await readSshKeys(vaultAccess);
  return {
    changes: isMissing ? ['created an SSH key for the nodes; the private key is stored only in Vault'] : [],
    ...(current !== '' && { publicKey: authorizedKeyLineOf(current, comment) }),
  };
}

/** Returns the certificate lifetime that the declaration sets, in hours, or 0 if the cluster has no declaration yet. */
async function declaredLifetimeHours(session: Session, cluster: string): Promise<number> {
  const stored = await session.store().declarations.get(cluster, 'latest');
  return stored === undefined ? 0 : declarationOf(cluster, stored).certificates.lifetime_hours;
}

async function initialiseWithCredentials(options: InitialiseOptions, location: { directory: string; cluster: string }) {
  const initialised = await initialiseCluster({ ...options, credentials: await existingCredentials(location) });
  await writeAppRoleCredentials(location, initialised.credentials);
  return initialised;
}

/** Returns the AppRole credentials of an earlier `init`, if any, so that a secret-id that still works can be kept. */
async function existingCredentials(location: { directory: string; cluster: string }) {
  return readAppRoleCredentials(location).catch((error: unknown) => {
    if (complaintOf(error).code === 'NotInitialised') return undefined;
    throw error;
  });
}

/** @throws CkeError InvalidRequest when the file cannot be read */
export function readPrivateKeyFile(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch (error) {
    throw new CkeError({
      code: 'InvalidRequest',
      message: `${file}: the private key cannot be read`,
      got: describeFileError(error, 'read'),
      fix: 'name a private key file; ssh-keygen -t ed25519 creates one',
      remedy: 'never',
    });
  }
}

export function initText({ cluster, changes, publicKey, codecServer }: InitResult): string {
  return [
    changes.length === 0 ? `${cluster}: everything was already set up.` : `${cluster}:`,
    ...changes.map((change) => `  ✓ ${change}`),
    ...(codecServer === undefined ? [] : ["To open Temporal's Web UI with decrypted payloads: cke-client web-ui"]),
    ...(publicKey === undefined
      ? []
      : ['Each node needs this line in ~/.ssh/authorized_keys of its SSH user:', publicKey]),
    'Next: cke-client apply cluster.yaml',
  ].join('\n');
}
