import { kmsPluginAuthority } from '../../cluster/certificates/certificate.ts';
import { kmsLoginDriftReasons } from '../encryption/kms-login-trust.ts';
import { tokenSigner, trustedIssuers, type Rotatable, type Rotation } from '../../cluster/certificates/trust.ts';
import type { Declaration } from '../../cluster/declaration/declaration.ts';
import { serversOf } from '../kubernetes/servers-of.ts';
import type { ApiServers } from '../kubernetes/servers.ts';
import type { Kubernetes } from '../kubernetes/kubernetes.ts';
import type { OwnCredentials } from '../access/own-credentials.ts';
import type { Vault } from '../vault/vault.ts';

/**
 * Dependencies for checking the copies of a CA in Kubernetes objects and in pods. Kubernetes distributes these copies itself; this
 * program does not install them.
 */
interface TrustCheckDeps {
  vault: Vault;
  kubernetes: Kubernetes;
  credentials: OwnCredentials;
}

interface RotationInput {
  declaration: Declaration;
  /** The CA or signing key that is being rotated. */
  of: Rotatable;
  rotation: Rotation;
}

/** The CAs that Kubernetes clients should trust in the rotation's current stage, as a PEM bundle. */
function wantedBundle(
  { vault }: TrustCheckDeps,
  { cluster, rotation }: { cluster: string; rotation: Rotation },
): Promise<string> {
  const issuers = trustedIssuers({ kubernetes: rotation }, 'kubernetes') ?? [];
  return vault.authorityBundle({ cluster, authority: 'kubernetes', issuers });
}

/** Lists the reasons why Kubernetes, its pods or the KMS plugin's Vault login have not completed the rotation's current stage. */
export async function pendingTrustReasons(
  deps: TrustCheckDeps,
  { declaration, of, rotation }: RotationInput,
): Promise<string[]> {
  if (of === kmsPluginAuthority) return kmsLoginDriftReasons(deps, { declaration, rotation });
  const servers = await serversOf(deps.credentials, declaration);
  if (of === tokenSigner) return rotation.stage === 'overlap' ? oldKeyTokenReasons(deps, servers, rotation) : [];
  if (of !== 'kubernetes') return [];
  const bundle = await wantedBundle(deps, { cluster: declaration.name, rotation });
  const namespaces = await deps.kubernetes.namespacesWithOutdatedCa({ ...servers, bundle });
  if (namespaces.length > 0)
    return [`${formatNames(namespaces)}: the ConfigMap kube-root-ca.crt is not up to date yet`];
  if (rotation.stage !== 'trust-both' || rotation.pods === 'leave') return [];
  const stale = await deps.kubernetes.stalePods(servers);
  return stale.map(({ pod, owner }) => {
    const isBeingRestarted = rotation.pods === 'restart' && owner !== undefined;
    const help = isBeingRestarted
      ? `${owner.kind} ${owner.name} is being restarted`
      : 'restart it, or pass --restart-pods or --leave-pods';
    return `pod ${pod} started before the new CA was published: ${help}`;
  });
}

async function oldKeyTokenReasons(
  { kubernetes }: TrustCheckDeps,
  servers: ApiServers,
  { pods, since }: Rotation,
): Promise<string[]> {
  if (pods === 'leave') return [];
  const tokenSecrets = await kubernetes.nonExpiringTokenSecrets({ ...servers, at: since });
  return tokenSecrets.map(
    (secret) =>
      `Secret ${secret} holds a non-expiring token signed by the old key: delete the Secret, or pass --leave-pods`,
  );
}

const formatNames = (names: string[]): string =>
  names.length > 3 ? `${names.slice(0, 3).join(', ')} and ${names.length - 3} more` : names.join(', ');

/**
 * Restarts each workload whose pods may not trust the new CA yet. A workload is restarted at most once per rotation.
 * `pendingTrustReasons` lists the pods that can't be restarted.
 */
export async function restartPods(deps: TrustCheckDeps, { declaration, of, rotation }: RotationInput): Promise<void> {
  if (of !== 'kubernetes' || rotation.pods !== 'restart') return;
  const servers = await serversOf(deps.credentials, declaration);
  // A pod that restarts before the new CA is published in every namespace could load the old CA again.
  const bundle = await wantedBundle(deps, { cluster: declaration.name, rotation });
  if ((await deps.kubernetes.namespacesWithOutdatedCa({ ...servers, bundle })).length > 0) return;
  for (const { owner } of await deps.kubernetes.stalePods(servers))
    if (owner) await deps.kubernetes.restartWorkload({ ...servers, workload: owner, reason: rotation.to });
}

const configMapKeys = {
  kubernetes: 'client-ca-file',
  'kubernetes-aggregation': 'requestheader-client-ca-file',
} as const;

/**
 * Removes the old CA from the client CAs that the API servers publish for extension API servers. The API servers never remove a CA from
 * that list themselves.
 */
export async function unpublishOldClientCa(
  deps: TrustCheckDeps,
  { declaration, of, rotation }: RotationInput,
): Promise<void> {
  if (of !== 'kubernetes' && of !== 'kubernetes-aggregation') return;
  const ca = { cluster: declaration.name, authority: of };
  // Vault's old issuer is deleted only after its CA was unpublished. So if the issuer is missing, an earlier attempt has done the work.
  if (!(await deps.vault.issuers(ca)).includes(rotation.from)) return;
  const certificate = await deps.vault.authorityBundle({ ...ca, issuers: [rotation.from] });
  const servers = await serversOf(deps.credentials, declaration);
  await deps.kubernetes.unpublishClientCa({ ...servers, key: configMapKeys[of], certificate });
}
