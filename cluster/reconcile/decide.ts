import { applyApprovalPolicy, pendingPolicyChange } from '../approvals/decide-approvals.ts';
import { signingRequests } from '../certificates/decide-signing.ts';
import { renewals } from '../certificates/renewals.ts';
import type { Component } from '../components/component.ts';
import {
  apiServers,
  untilAllApiServersServe,
  untilApiServersAreDone,
  untilApiServersAreUpgraded,
  untilKubernetesIsObserved,
  whileComponentsAreTooOld,
} from '../components/rollout/api-servers.ts';
import {
  waitForFirstApiServer,
  rollOutKubelets,
  rollOutKubeProxies,
  rollOutLeaderElected,
  untilOtherInstancesAreHealthy,
} from '../components/rollout/kubernetes-components.ts';
import {
  rollOutEtcdRivers,
  rollOutRivers,
  untilOtherApiServersServe,
  whileEtcdRiversMayRecover,
  whileOnlyFormerApiServersServe,
} from '../components/rollout/proxies.ts';
import { untilEtcdRiversServes } from '../components/rollout/recovering-api-servers.ts';
import { unexpectedComponents } from '../components/rollout/unexpected-components.ts';
import { pendingExclusionApprovals, reportEncryptionMismatch } from '../encryption/decide-encryption.ts';
import { kmsPlugins, untilKmsPluginServes } from '../encryption/kms-plugins.ts';
import { decideEtcd } from '../etcd/decide-etcd.ts';
import { etcdEndpoints } from '../etcd/endpoints.ts';
import { reboots } from '../maintenance/decide-reboots.ts';
import { repairs } from '../maintenance/decide-repairs.ts';
import {
  cniConfigurations,
  kubernetesObjects,
  nodeAttributes,
  readiness,
  prepare,
  reachability,
} from '../nodes/decide-nodes.ts';
import { departures } from '../nodes/departing.ts';
import type { Plan } from '../plan.ts';
import { pendingDeletionApprovals, userResources } from '../resources/decide-resources.ts';
import { announceFlannel, reportSystemPods } from '../resources/system-pods.ts';
import { withoutSkewedStarts } from '../upgrades/skewed-starts.ts';
import { untilDrained } from '../upgrades/upgrade-drains.ts';
import type { Blocks } from './blocks.ts';
import { withoutClashes } from './clashes.ts';
import { combine, type Contribution, type Facts, type PlanningRule } from './facts.ts';
import { withoutStepsOnPausedNodes } from './leases.ts';
import { kubernetesObservability } from './observability.ts';
import { planOf } from './plan-of.ts';
import { withoutSetAside } from './set-aside.ts';

/*
 * This file lists the planning rules in the order in which their work is done. Every rule is evaluated in every round, and the planned
 * steps run concurrently. A step that has to wait is planned in a later round.
 *
 * A component's rule takes lists of conditions that delay its rollout. Conditions in `newSpec` keep the new spec from being deployed on a
 * node. Conditions in `replacement` keep a running container from being replaced. Conditions in `recovery` keep a failing API server from
 * being replaced. In addition, `rollOut` deploys each new spec to one node first, and continues once the component is healthy there.
 */

/** No component may be newer than an API server (S-02), and API servers are replaced first (S-03). */
const afterApiServers: Blocks = { newSpec: [untilApiServersAreUpgraded], replacement: [untilApiServersAreDone] };
const oneAtATime: Blocks = { ...afterApiServers, replacement: [untilApiServersAreDone, untilOtherInstancesAreHealthy] };
/** When all control planes are replaced, the proxies keep pointing to the old ones until a new API server is healthy. */
const afterFirstNewApiServer: Blocks = {
  newSpec: [whileOnlyFormerApiServersServe],
  replacement: [whileOnlyFormerApiServersServe],
};

const beforeEtcd: Rules<BeforeEtcd> = {
  // 1. Report nodes that can't be reached, so that the cluster is not reported as converged.
  reachability,
  // 2. Check new nodes, pull their images, and create the helper container that writes files. Other steps on a node wait for this.
  prepare,
  // 3. Run rivers: all other components reach the API servers through it.
  rivers: rollOutRivers(afterFirstNewApiServer),
  // 4. Run etcd-rivers, on one control plane at a time: during the restart, the local API server cannot reach etcd.
  'etcd-rivers': rollOutEtcdRivers({
    controlPlanes: { newSpec: [whileEtcdRiversMayRecover], replacement: [untilOtherApiServersServe] },
    workers: afterFirstNewApiServer,
  }),
  // 5. Run the KMS plugin, on one node at a time. It comes before the API servers, which need it to encrypt and decrypt Secrets.
  'vault-kms': kmsPlugins,
  // 6. Renew certificates that need no restart: an expired certificate may be the reason why etcd or an API server is unhealthy.
  renewals,
  // 7. Stop containers that a node should not run. Stop an API server only while all declared API servers are healthy, and a
  //    controller manager or scheduler only once a declared instance can take over.
  unexpectedComponents,
  // 8. Report when Secrets are not encrypted as declared.
  reportEncryptionMismatch,
};

// 9. `decideEtcd`: change or restart one member at a time, while all others are in sync (I-03, E-06).
// 10. `departures`: drain and clean nodes that have left the declaration.

const afterEtcdIsAvailable: Rules<Exclude<Component, BeforeEtcd | 'etcd'>> = {
  // 11. Run API servers, one at a time. Each is removed from the Service endpoints first, and is stopped only while all others are healthy
  //
  'kube-apiserver': apiServers({
    newSpec: [untilKmsPluginServes, whileComponentsAreTooOld],
    replacement: [untilAllApiServersServe, untilKubernetesIsObserved],
    recovery: [untilEtcdRiversServes],
  }),
  // 12. Report when Kubernetes can't be observed, or wait for the first API server.
  kubernetesObservability,
  waitForFirstApiServer,
  // 13. Once an API server is healthy, run controller manager and scheduler. Replace one instance at a time, so that another instance
  //     can take over the leader lease.
  'kube-controller-manager': rollOutLeaderElected('kube-controller-manager', oneAtATime),
  'kube-scheduler': rollOutLeaderElected('kube-scheduler', oneAtATime),
  // 14. Once an API server is healthy, run kubelet and kube-proxy. If the declaration requests it, drain a node before upgrading its
  //     kubelet.
  kubelet: rollOutKubelets({
    ...afterApiServers,
    drain: [untilApiServersAreDone],
    replacement: [untilApiServersAreDone, untilDrained],
  }),
  'kube-proxy': rollOutKubeProxies(afterApiServers),
  // 15. Apply built-in objects, the etcd endpoints and user-defined objects. Sign approved certificate requests.
  kubernetesObjects,
  etcdEndpoints,
  userResources,
  signingRequests,
  // 16. Label and taint Node objects, and install the CNI configuration, which needs the node's pod CIDR, and with Flannel its flanneld.
  nodeAttributes,
  announceFlannel,
  cniConfigurations,
  // 17. Report nodes that are not Ready, and report when the pod network or cluster DNS is not working.
  readiness,
  reportSystemPods,
};

/** Plans the next steps. No other function plans steps. It is pure and synchronous, and returns a plan for every input. */
export function decide(input: Facts): Plan {
  // Copy `setAside` (the failed steps): lookups are cached by array identity, and the caller may append to its array between decisions.
  const facts: Facts = { ...input, setAside: [...input.setAside], placementCache: new Map() };
  const etcd = decideEtcd(facts);
  const departureWork = departures(facts);
  const work = combine([
    ...evaluate(beforeEtcd, facts),
    etcd,
    departureWork,
    ...(etcd.serves === 'yes' ? evaluate(afterEtcdIsAvailable, facts) : []),
  ]);
  // 18. Repair a machine once all other steps on it are done, or have failed.
  const repairing = repairs(facts, withoutSetAside(facts, work.steps));
  // 19. Begin requested reboots once nothing else can be done.
  const rebooting = reboots(facts, [...work.steps, ...repairing.steps]);
  const all = combine([work, repairing, rebooting]);
  // 20. Drop steps that have failed in this operation, and steps on paused nodes.
  const unpaused = withoutStepsOnPausedNodes(facts, withoutSetAside(facts, all.steps));
  // 21. Drop steps that still need approval, and request that approval.
  const approvalCheck = applyApprovalPolicy(facts, unpaused.steps);
  // 22. Drop starts of stopped containers whose old version no longer fits the API servers (S-02).
  const compatible = withoutSkewedStarts(facts, approvalCheck.steps);
  return planOf(facts, {
    // 23. Of the steps that disrupt the control plane or change etcd's members, keep only one.
    steps: withoutClashes(facts, compatible.steps),
    found: combine([all, compatible]),
    blockers: approvalCheck.blockers,
    waits: unpaused.waits,
    pending: [
      ...pendingPolicyChange(facts),
      ...(facts.approvals?.ofCampaigns ?? []),
      ...approvalCheck.pending,
      ...pendingExclusionApprovals(facts),
      ...(etcd.serves === 'yes' ? pendingDeletionApprovals(facts) : []),
    ],
    notes: [...departureWork.notes, ...repairing.notes, ...rebooting.notes, ...unpaused.notes],
  });
}

/** Components that run before etcd is available. */
type BeforeEtcd = 'rivers' | 'etcd-rivers' | 'vault-kms';

/** Rules by name. The type requires a rule for each component in `Of`. */
type Rules<Of extends Component> = Record<Of, PlanningRule> & Record<string, PlanningRule>;

const evaluate = (rules: Record<string, PlanningRule>, facts: Facts): Contribution[] =>
  Object.values(rules).map((rule) => rule(facts));
