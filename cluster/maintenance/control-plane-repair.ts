import { controlPlanes } from '../declaration/nodes.ts';
import { mayRestartVoter } from '../etcd/restart.ts';
import { placements, type Facts } from '../reconcile/facts.ts';
import { whyAwaitOtherControlPlane, whyAwaitEndpointRemoval } from './next-reboots.ts';

/** Why a control plane may not be repaired now: the remaining control planes must form a quorum of etcd and serve the API. */
export function whyNotRepairControlPlane(facts: Facts, name: string): string | undefined {
  const { etcd } = facts.observation;
  const others = controlPlanes(facts.declaration).filter((node) => node.name !== name);
  if (others.length === 0) return undefined;
  if (etcd.state !== 'observed') return `etcd can't be observed`;
  const member = etcd.members.find(({ node }) => node === name);
  const verdict = member && mayRestartVoter({ etcd, memberId: member.id });
  if (verdict && verdict.kind !== 'allowed') return verdict.because;
  const hasOtherApiServer = placements(facts, 'kube-apiserver', others).some((one) => one.condition === 'healthy');
  const noApiServerReason = hasOtherApiServer ? undefined : 'no other API server serves';
  return whyAwaitOtherControlPlane(facts, name) ?? noApiServerReason ?? whyAwaitEndpointRemoval(facts, name);
}
