import { kmsPluginAuthority } from '../../cluster/certificates/certificate.ts';
import { requireRotatable } from '../../cluster/certificates/rotatable.ts';
import {
  trustAfterStage,
  openRotations,
  signingIssuerFields,
  rolledBackRotation,
} from '../../cluster/certificates/trust.ts';
import type { ClusterTrust, Rotatable, Rotation } from '../../cluster/certificates/trust.ts';
import { rotationStageObstacles } from '../../cluster/certificates/rotation.ts';
import { CkeError } from '../../cluster/errors.ts';
import type { RotationActivities, RotationCheckResult } from '../contracts/campaigns.ts';
import type { OwnCredentials } from '../access/own-credentials.ts';
import type { AcceptedRevision, AcceptedDeclarations } from '../reconcile/declarations.ts';
import type { Kubernetes } from '../kubernetes/kubernetes.ts';
import type { ClusterObserver } from '../reconcile/observe/deps.ts';
import { unpublishOldClientCa, pendingTrustReasons, restartPods } from './kubernetes-trust.ts';
import { syncKmsLoginTrust } from '../encryption/kms-login-trust.ts';
import type { Declarations } from '../store/declarations.ts';
import type { Store } from '../store/store.ts';
import type { Vault } from '../vault/vault.ts';

export interface RotationDeps {
  store: Pick<Store, 'pauses'> & { declarations: Pick<Declarations, 'putTrust'> };
  declarations: AcceptedDeclarations;
  /** Observes the cluster. */
  look: ClusterObserver;
  now: () => Date;
  vault: Vault;
  kubernetes: Kubernetes;
  credentials: OwnCredentials;
}

/** A check lists at most this many reasons why a stage is incomplete, since its result is stored in Temporal's history and printed. */
const maxReasons = 12;

/**
 * Activities of the workflow that rotates a CA. They:
 * - change which CAs are trusted, by compare-and-swap on the declaration's revision;
 * - check whether reconciliation has rolled out that change;
 * - update what reconciliation does not manage: the client CAs that the API servers publish, pods that trust only the old CA, and the
 *   CAs that Vault accepts for the KMS plugin's login.
 */
export function rotationActivities(deps: RotationDeps): RotationActivities {
  const { store, vault } = deps;
  const now = () => deps.now().toISOString();
  return {
    async beginRotation({ cluster, of, to, by, without, pods }) {
      const stored = await deps.declarations.get(cluster, 'latest');
      const existing = rotationOf(stored, of);
      if (existing !== undefined) return existing;
      requireRotatable(stored.declaration, of);
      const [other] = openRotations(stored.declaration.trust);
      if (other !== undefined) throw otherRotationInProgress(of, other.of);
      const { issuer, insteadOf } = signingIssuerFields(stored.declaration.trust, of);
      const from = issuer ?? (await vault.currentIssuer({ cluster, of }));
      await vault.prepareIssuer({ cluster, of, name: to });
      const declaredPodPolicy = stored.declaration.ca_rotation.pods;
      const at = now();
      const rotation: Rotation = {
        stage: 'trust-both',
        from,
        to,
        by,
        startedAt: at,
        since: at,
        direction: 'forward',
        without,
        pods: pods ?? declaredPodPolicy,
        ...(insteadOf !== undefined && { insteadOf }),
      };
      await storeTrustChange(deps, cluster, { stored, of, next: rotation, by });
      return rotation;
    },

    async directRotation({ cluster, of, by, without, pods, turn }) {
      const stored = await deps.declarations.get(cluster, 'latest');
      const current = rotationOf(stored, of);
      if (current === undefined) throw notRotating(cluster, of);
      const afterAnyRollback = turn === 'back' ? rolledBackRotation(current, now()) : current;
      if (afterAnyRollback === undefined) throw tooLateToRollBack(of, current);
      const next = {
        ...afterAnyRollback,
        without: [...new Set([...afterAnyRollback.without, ...without])],
        ...(pods && { pods }),
      };
      if (JSON.stringify(next) !== JSON.stringify(current))
        await storeTrustChange(deps, cluster, { stored, of, next, by });
      return next;
    },

    lookAtRotation: ({ cluster, of }) => checkRotationStage(deps, { cluster, of }),

    async advanceRotation({ cluster, of, stage }) {
      const stored = await deps.declarations.get(cluster, 'latest');
      const current = rotationOf(stored, of);
      // If the stage has changed, an earlier attempt of this activity has already advanced the rotation.
      if (current?.stage !== stage) return;
      const check = await checkRotationStage(deps, { cluster, of });
      if (check.state !== 'complete') throw notComplete(of, check);
      if (stage === 'drop-old') await vault.retireIssuer({ cluster, of, name: current.from, successor: current.to });
      await storeTrustChange(deps, cluster, { stored, of, next: trustAfterStage(of, current, now()), by: current.by });
    },

    async settleHolders({ cluster, of }) {
      const stored = await deps.declarations.get(cluster, 'latest');
      const rotation = rotationOf(stored, of);
      if (rotation === undefined || (await store.pauses.get(cluster)) !== undefined) return;
      const { declaration } = stored;
      if (of === kmsPluginAuthority) await syncKmsLoginTrust(deps, { declaration, rotation });
      if (rotation.stage === 'trust-both') await restartPods(deps, { declaration, of, rotation });
      if (rotation.stage === 'drop-old') await unpublishOldClientCa(deps, { declaration, of, rotation });
    },
  };
}

function rotationOf({ declaration: { trust } }: AcceptedRevision, of: Rotatable): Rotation | undefined {
  return openRotations(trust).find((one) => one.of === of)?.rotation;
}

interface TrustChange {
  /** The revision that the change is based on. The write fails if a newer revision exists. */
  stored: AcceptedRevision;
  /** The CA or signing key whose trust entry changes. */
  of: Rotatable;
  next: ClusterTrust[Rotatable] & object;
  by: string;
}

async function storeTrustChange(
  { store }: RotationDeps,
  cluster: string,
  { stored, of, next, by }: TrustChange,
): Promise<void> {
  const trust = { ...stored.declaration.trust, [of]: next };
  await store.declarations.putTrust(cluster, trust, { by, expectedRevision: stored.revision });
}

/**
 * Checks whether the current stage is complete, without changing anything. The CAs that Kubernetes publishes are checked only after all
 * components on the nodes have completed the stage.
 */
async function checkRotationStage(
  deps: RotationDeps,
  { cluster, of }: { cluster: string; of: Rotatable },
): Promise<RotationCheckResult> {
  const stored = await deps.declarations.get(cluster, 'latest');
  const rotation = rotationOf(stored, of);
  if (rotation === undefined) return { state: 'over', missing: [], more: 0 };
  const { declaration } = stored;
  const pause = await deps.store.pauses.get(cluster);
  const observation = await deps.look(declaration);
  const componentReasons = rotationStageObstacles({ declaration, observation, of, rotation }).map(
    ({ because }) => because,
  );
  const caCopyReasons =
    componentReasons.length > 0 ? [] : await pendingTrustReasons(deps, { declaration, of, rotation });
  const reasons = [
    ...(pause ? [`${cluster} is paused by ${pause.by}: ${pause.because}`] : []),
    ...componentReasons,
    ...caCopyReasons,
  ];
  const shown = { missing: reasons.slice(0, maxReasons), more: Math.max(0, reasons.length - maxReasons) };
  return { state: reasons.length === 0 ? 'complete' : 'going on', rotation, ...shown };
}

function refused(message: string, fix: string): CkeError {
  return new CkeError({ code: 'RotationRefused', message, fix, remedy: 'never' });
}

const otherRotationInProgress = (of: Rotatable, other: Rotatable): CkeError =>
  refused(
    `${of} can't be rotated now: the rotation of ${other} is still in progress`,
    'cke-client status shows its progress',
  );

const notRotating = (cluster: string, of: Rotatable): CkeError =>
  refused(`${of} of ${cluster} is not being rotated`, `to start a rotation: cke-client certificates rotate-ca ${of}`);

const tooLateToRollBack = (of: Rotatable, { to }: Rotation): CkeError =>
  refused(
    `the rotation of ${of} can't be rolled back any more: the old CA or key is being dropped`,
    `let the rotation finish, then rotate again; ${to} is trusted everywhere`,
  );

const notComplete = (of: Rotatable, { missing: [first = ''] }: RotationCheckResult): CkeError =>
  new CkeError({
    code: 'RotationRefused',
    message: `the current stage of the rotation of ${of} is no longer complete: ${first}`,
    remedy: 'retry',
  });
