import { isRunning, targetForRunStep } from '../components/rollout/placement.ts';
import type { Placement } from '../components/rollout/placement.ts';
import { failedStepReason, whyUnproven } from '../components/rollout/rollout.ts';
import type { Declaration } from '../declaration/declaration.ts';
import { versionOfImage } from '../declaration/image-reference.ts';
import { controlPlanes } from '../declaration/nodes.ts';
import type { EtcdMember, EtcdObservation } from '../observation.ts';
import { nothing, type Contribution, type Facts, type Reason } from '../reconcile/facts.ts';
import type { Disruption } from '../reconcile/step-base.ts';
import type { Step } from '../reconcile/step.ts';
import { componentVersionsIn, whySkewTooLarge } from '../upgrades/version-skew.ts';
import { refusalReason } from './membership/change.ts';
import { mayRestartVoter } from './restart.ts';
import { refused, type Verdict } from './verdict.ts';

type ObservedEtcd = Extract<EtcdObservation, { state: 'observed' }>;

/**
 * Whether the member on a node may be restarted (I-03, A-06). With one or two control planes, a restart causes an outage. A user who
 * declares so few control planes accepts that outage, but decide() still waits for an approval if the approval policy requires one for
 * outages. Both decide() and the activity that restarts the member call this function.
 */
export function mayRestartMember(declaration: Declaration, etcd: EtcdObservation, node: string): Verdict {
  if (etcd.state === 'unobservable')
    return { kind: 'unknown', rule: 'I-01', because: `etcd can't be observed: ${etcd.because}` };
  const member = etcd.members.find((one) => one.node === node);
  if (member === undefined) return refused('I-11', `etcd has no member on ${node}`);
  const acceptsOutage = controlPlanes(declaration).length <= 2;
  return mayRestartVoter({ etcd, memberId: member.id, ...(acceptsOutage && { outage: 'accepted' as const }) });
}

/**
 * Enables authentication first, then restarts outdated members one at a time. A learner comes first, then members that are out of sync,
 * then followers. The leader comes last, so that leadership moves only once.
 */
export function maintainEtcd(facts: Facts, members: Placement[]): Contribution {
  const { declaration, observation } = facts;
  const { etcd } = observation;
  if (etcd.state === 'unobservable') return nothing;
  if (etcd.authentication === 'disabled')
    return { ...nothing, steps: [{ kind: 'enable-etcd-authentication', because: 'it is off', disruption: 'none' }] };
  const outdated = members.filter(
    ({ drift, failedStep, condition }) => isRunning(condition) && drift !== undefined && !failedStep,
  );
  const [next] = outdated.toSorted((a, b) => restartOrder(etcd, a) - restartOrder(etcd, b));
  if (next === undefined) return nothing;
  const verdict = mayRestartMember(declaration, etcd, next.node.name);
  const reason =
    verdict.kind === 'allowed'
      ? (whyNotRestartMember(etcd, members, next) ?? whyVersionTooNew(facts))
      : { ...refusalReason(verdict), nodes: [next.node.name, ...(verdict.nodes ?? [])] };
  if (reason !== undefined)
    return {
      ...nothing,
      held: outdated.map(({ node }) => ({ gate: 'I-03', node: node.name, component: 'etcd', ...reason })),
    };
  return { ...nothing, steps: [restartStep(etcd, next)] };
}

/**
 * Why the declared etcd version must not be deployed yet: a running member would be too many minor versions behind that version (S-05).
 */
function whyVersionTooNew({ declaration, observation, readImage }: Facts): Reason | undefined {
  const to = versionOfImage(declaration.images.etcd);
  return to && whySkewTooLarge(to, componentVersionsIn(observation, readImage));
}

function restartStep(etcd: ObservedEtcd, next: Placement): Step {
  const disruption: Disruption = etcd.members.length <= 2 ? 'outage' : 'restart';
  return { kind: 'restart-etcd-member', target: targetForRunStep(next), disruption };
}

const memberOf = (etcd: ObservedEtcd, { node }: Placement): EtcdMember | undefined =>
  etcd.members.find((member) => member.node === node.name);

function restartOrder(etcd: ObservedEtcd, one: Placement): number {
  const member = memberOf(etcd, one);
  if (member?.role === 'learner') return -1;
  if (member === undefined || member.sync === 'unsynced') return 0;
  return member.leader === 'follower' ? 1 : 2;
}

/**
 * Why the next member must not be restarted now. A member is restarted only while all others are in sync, and only if no restart has
 * failed. Otherwise a bad flag would break one member after the other. Table T1 in docs/reference/rules.md allows a restart while one of five
 * members is down. This function does not: two members would then be stopped, and one more machine failure would stop writes.
 *
 * There is one exception. The restart of a learner, or of a member that is known to be out of sync, waits only while the new spec is
 * failing or still starting on another node (`whyUnproven`). The exception does not cover a member that can't be observed, since that
 * member may be in sync.
 */
function whyNotRestartMember(etcd: ObservedEtcd, members: Placement[], next: Placement): Reason | undefined {
  const member = memberOf(etcd, next);
  const unproven = whyUnproven(members.filter((one) => one !== next));
  if (unproven !== undefined) return unproven;
  if (member?.sync === 'unsynced' || member?.role === 'learner') return undefined;
  const failed = members.find(({ failedStep }) => failedStep !== undefined);
  if (failed?.failedStep) return failedStepReason(failed.failedStep);
  const others = etcd.members.filter((one) => one !== member);
  const unsynced = others.find(({ sync }) => sync !== 'synced');
  if (unsynced === undefined) return undefined;
  const where = unsynced.node ?? unsynced.id;
  const because = `the etcd member on ${where} is not in sync, so no other member may be stopped`;
  return { kind: 'other-unhealthy', because, nodes: [where] };
}
