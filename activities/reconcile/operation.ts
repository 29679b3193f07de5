import { secondsUntilRenewal } from '../../cluster/certificates/renewals.ts';
import { canonicalJson } from '../../cluster/canonical.ts';
import { policyInForce } from '../../cluster/approvals/decide-approvals.ts';
import { decide } from '../../cluster/reconcile/decide.ts';
import { forecast } from '../../cluster/forecast/forecast.ts';
import { explainQueues, isAnyQueued } from '../../cluster/maintenance/queue-reasons.ts';
import type { Declaration } from '../../cluster/declaration/declaration.ts';
import type { ApprovalPolicy } from '../../cluster/declaration/maintenance.ts';
import { withUnrecordedMembers } from '../../cluster/etcd/membership/unrecorded-members.ts';
import { deprecatedRuntimes } from '../../cluster/nodes/needs/old-runtimes.ts';
import type { Observation } from '../../cluster/observation.ts';
import { subscriptionsOf } from '../../cluster/notifications/notification.ts';
import type { Plan } from '../../cluster/plan.ts';
import { countShares, isLargeCluster, nodesOfShare, needsFullObservation } from '../../cluster/reconcile/shares.ts';
import { nodesOf } from '../../cluster/reconcile/step.ts';
import { viewCluster } from '../../cluster/view.ts';
import { describeEvents } from './alarms.ts';
import { approvalFacts, obsoleteApprovals, pendingApprovalOf } from '../approvals/approvals.ts';
import type { Decision, OperationActivities, Round, ViewActivities, WatchEvents } from '../contracts/operations.ts';
import { declarationMissingError, type AcceptedDeclarations } from './declarations.ts';
import { planIdentityOf } from '../apply/plan-identity.ts';
import { acceptSavedPlan, previewAcceptance } from '../apply/planned-change.ts';
import { observeCluster, observeWorkerNodes } from './observe/observe-cluster.ts';
import type { ObserveDeps } from './observe/deps.ts';
import { digestOfNode, type NodeQueryPolicy, type QuietNodeCache } from './observe/quiet-nodes.ts';
import type { Store } from '../store/store.ts';

interface OperationDeps {
  store: Pick<Store, 'epochs' | 'pauses' | 'history' | 'approvals' | 'declarations' | 'records'>;
  declarations: AcceptedDeclarations;
  observe: ObserveDeps;
  /** Cached observations of the worker nodes that have had no Docker event since they were observed. */
  quiet: QuietNodeCache;
  /** Called with each observation. */
  seen?: (look: { declaration: Declaration; observation: Observation }) => void;
}

/** Activities that compute the plan for each round of an operation from a new observation, and record the operation's result. */
export function operationActivities({ store, declarations, observe, quiet, seen }: OperationDeps): OperationActivities {
  return {
    observeAndDecide: async (round) => {
      const { cluster, setAside, planned, spent = [] } = round;
      if (round.epoch === undefined && isRequestedByPerson(round)) observe.nodes.shortenLoginBackoff(cluster);
      const epoch = await acquireOrCheckEpoch(store, round);
      await store.approvals.spend(cluster, spent, { epoch });
      const { declaration, revision } = planned
        ? previewAcceptance({
            cluster,
            latest: await store.declarations.get(cluster, 'latest'),
            text: planned.declaration,
          })
        : await declarations.get(cluster, 'latest');
      const lookAtNode = needsFullObservation(round) ? fullObservationPolicy(quiet, round) : quiet.askChanged;
      const [rawObservation, paused, approvalRecords, storedPolicy] = await Promise.all([
        observeCluster(observe, declaration, { files: 'check when due', lookAtNode }),
        store.pauses.get(cluster),
        store.approvals.list(cluster),
        store.approvals.policy(cluster),
      ]);
      const observation = withUnrecordedMembers(rawObservation);
      if (observation !== rawObservation) await recordMembers(store, { cluster, epoch }, observation);
      const now = new Date();
      const approvals = approvalFacts(approvalRecords, revision, now, storedPolicy);
      const plan = decide({ declaration, observation, setAside, approvals });
      quiet.forget(cluster, plan.steps.flatMap(nodesOf));
      if (planned) await acceptSavedPlan({ store, saved: planned, declaration, revision, plan, observation });
      const inForce = policyInForce({ declaration, approvals });
      if (mustStorePolicy(inForce, storedPolicy)) await store.approvals.putPolicy(cluster, inForce, { epoch });
      seen?.({ declaration, observation });
      await store.approvals.spend(cluster, obsoleteApprovals(approvalRecords, plan, now), { epoch });
      return {
        plan: await requestApprovals({ store, declaration, revision, round: { ...round, epoch }, plan }),
        epoch,
        revision,
        intervalSeconds: secondsUntilReconcile(declaration, observation),
        lanes: stepConcurrency(declaration),
        ...(isLargeCluster(declaration) && { shares: countShares(declaration) }),
        observedAt: observation.at,
        ...subscribedWebhooksOf(declaration),
        ...(paused && { paused: { by: paused.by, because: paused.because } }),
      };
    },

    lookAtShare: async (share) => {
      const { cluster } = share;
      if (isRequestedByPerson(share)) observe.nodes.shortenLoginBackoff(cluster);
      const { declaration } = await declarations.get(cluster, 'latest');
      const nodes = nodesOfShare(declaration, share);
      const found = await observeWorkerNodes(observe, { declaration, nodes, lookAtNode: quiet.askAll });
      return found.map(([node, observed]) => digestOfNode(node, observed));
    },

    finishOperation: async ({ cluster, report, ...started }) => {
      const [last] = await store.history.list(cluster, 1);
      const madeNoProgress = report.outcome !== 'converged' && report.done.length === 0;
      if (last && madeNoProgress && isSameResult(last.report, report)) return;
      const { because, requestedBy } = await causeOf(store, { cluster, revision: report.revision }, started);
      await store.history.append(cluster, { at: new Date().toISOString(), because, requestedBy, report });
    },
  };
}

interface Cause {
  requestedBy: string;
  because: string;
  events?: WatchEvents | undefined;
}

/**
 * Returns who caused an operation, and why. `cke-client apply` stores a revision before it requests an operation, so the watch on the
 * declaration usually starts the operation first, with `requestedBy: 'event'`. Such an operation is attributed to the revision's author.
 */
async function causeOf(
  store: Pick<Store, 'declarations'>,
  { cluster, revision }: { cluster: string; revision: number },
  started: Cause,
): Promise<Cause> {
  const { first, more } = started.events ?? eventsInFormerReason(started.because);
  if (started.requestedBy !== 'event' || !first.some(({ kind }) => kind === 'declaration')) return started;
  const stored = await store.declarations.get(cluster, revision);
  // Only a revision that a CA rotation stored has `appliedBy`. No person applied that revision, so the original cause is kept.
  if (stored === undefined || stored.appliedBy !== undefined) return started;
  const applied = { because: `${stored.by} applied revision ${revision}` };
  const events = { first: first.map((event) => (event.kind === 'declaration' ? applied : event)), more };
  return { requestedBy: stored.by, because: describeEvents(events) };
}

/** Releases up to 0.2.0 passed on only this sentence of the watch, e.g. `a died; the declaration changed; b died and 2 more`. */
function eventsInFormerReason(reason: string): WatchEvents {
  const [, listed = '', more = '0'] = /^(.*?)(?: and (\d+) more)?$/su.exec(reason) ?? [];
  const first = listed
    .split('; ')
    .map((because) => ({ ...(because === 'the declaration changed' && { kind: 'declaration' as const }), because }));
  return { first, more: Number(more) };
}

/**
 * Whether the approval policy in force must be stored. The first policy is stored only if it sets `by_another_person`. After that, every
 * change is stored.
 */
function mustStorePolicy(inForce: ApprovalPolicy, stored: ApprovalPolicy | undefined): boolean {
  if (stored === undefined) return inForce.by_another_person === true;
  return canonicalJson(inForce) !== canonicalJson(stored);
}

async function recordMembers(
  { records }: Pick<Store, 'records'>,
  { cluster, epoch }: { cluster: string; epoch: number },
  { records: { etcd } }: Observation,
): Promise<void> {
  const { version } = await records.getEtcdRecord(cluster);
  await records.putEtcdRecord(cluster, etcd, { version, epoch });
}

/** Whether a person requested this operation. If so, refused SSH logins are retried sooner: the person may have fixed the cause. */
const isRequestedByPerson = ({ requestedBy = 'nobody' }: Pick<Round, 'requestedBy'>): boolean =>
  !['nobody', 'timer', 'event'].includes(requestedBy);

const fullObservationPolicy = (quiet: QuietNodeCache, { nodeDigests }: Round): NodeQueryPolicy =>
  nodeDigests === undefined ? quiet.askAll : quiet.askUnconfirmed(nodeDigests);

async function acquireOrCheckEpoch({ epochs }: Pick<Store, 'epochs'>, { cluster, epoch }: Round): Promise<number> {
  if (epoch === undefined) return epochs.acquire(cluster);
  await epochs.assertCurrent(cluster, epoch);
  return epoch;
}

interface ApprovalRequestInput {
  store: Pick<Store, 'approvals' | 'declarations'>;
  declaration: Declaration;
  revision: number;
  round: Round & { epoch: number };
  plan: Plan;
}

/** Records the plan's approval requests. Returns the plan, with the requester and the expiry time added to each request. */
async function requestApprovals({ store, declaration, revision, round, plan }: ApprovalRequestInput): Promise<Plan> {
  const { pending } = plan;
  if (pending === undefined) return plan;
  const { cluster, requestedBy = 'nobody', because = '', events } = round;
  const { requestedBy: by } = await causeOf(store, { cluster, revision }, { requestedBy, because, events });
  const { expire_after_hours: expireAfterHours } = declaration.approvals;
  const records = await store.approvals.request(cluster, pending, { by, expireAfterHours, epoch: round.epoch });
  return { ...plan, pending: pending.map((one, index) => ({ ...records.map(pendingApprovalOf)[index], ...one })) };
}

function subscribedWebhooksOf(declaration: Declaration): Pick<Decision, 'webhooks'> {
  const webhooks = subscriptionsOf(declaration);
  return webhooks.length === 0 ? {} : { webhooks };
}

/** Seconds until the next reconciliation: the declared interval, or less when a certificate has to be renewed earlier. */
function secondsUntilReconcile(declaration: Declaration, observation: Observation): number {
  return Math.min(declaration.reconcile.interval_seconds, secondsUntilRenewal({ declaration, observation }));
}

/**
 * How many units of a step (such as one container on one node) run concurrently: `max_concurrent_updates`, but at least 10. That setting
 * is meant for node components, and a small value should not slow down the control plane's components.
 */
function stepConcurrency({ update_strategy }: Declaration): number {
  return Math.max(update_strategy.max_concurrent_updates, 10);
}

type Report = Parameters<OperationActivities['finishOperation']>[0]['report'];

/** Whether two reports describe the same result. Repeated results are not recorded, so that they don't fill the history. */
function isSameResult(a: Report, b: Report): boolean {
  const summary = ({ outcome, blockers, failed, revision, pending = [] }: Report) =>
    JSON.stringify([
      outcome,
      revision,
      blockers.map(({ because }) => because),
      failed.map(({ step }) => step),
      pending.map(({ fingerprint }) => fingerprint),
    ]);
  return summary(a) === summary(b);
}

interface ViewDeps extends Omit<OperationDeps, 'store' | 'quiet'> {
  store: Pick<Store, 'declarations' | 'approvals' | 'pauses'>;
}

/** Read-only activities. */
export function viewActivities({ store, declarations, observe }: ViewDeps): Pick<ViewActivities, 'view' | 'preview'> {
  const approvalsOf = async (cluster: string, revision: number) => {
    const [records, policy] = await Promise.all([store.approvals.list(cluster), store.approvals.policy(cluster)]);
    return approvalFacts(records, revision, new Date(), policy);
  };
  return {
    view: async ({ cluster }) => {
      const { declaration, revision } = await declarations.get(cluster, 'latest');
      const observation = withUnrecordedMembers(await observeCluster(observe, declaration, { upgrades: 'judged' }));
      const view = viewCluster({ declaration, revision, observation });
      if (!isAnyQueued(view)) return view;
      const [approvals, pause] = await Promise.all([approvalsOf(cluster, revision), store.pauses.get(cluster)]);
      return { ...view, ...explainQueues({ declaration, observation, setAside: [], approvals }, view, pause) };
    },
    preview: async ({ cluster, text: proposed }) => {
      const latest = await store.declarations.get(cluster, 'latest');
      const text = proposed ?? latest?.text;
      if (text === undefined) throw declarationMissingError(cluster, 'latest');
      const { declaration, revision } = previewAcceptance({ cluster, latest, text });
      const observation = withUnrecordedMembers(await observeCluster(observe, declaration));
      const approvals = await approvalsOf(cluster, revision);
      const facts = { declaration, observation, setAside: [], approvals };
      const plan = decide(facts);
      const identity = planIdentityOf({ plan, declaration, observation, revision, text });
      const oldRuntimes = deprecatedRuntimes(facts);
      return {
        ...plan,
        revision,
        forecast: forecast(facts),
        identity,
        ...(oldRuntimes.length > 0 && { oldRuntimes }),
      };
    },
  };
}
