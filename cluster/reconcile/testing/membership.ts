import { canonicalJson } from '../../canonical.ts';
import { componentSpec } from '../../components/component-spec.ts';
import type { Declaration } from '../../declaration/declaration.ts';
import { toEnrolledNode } from '../../declaration/enrolled.ts';
import { controlPlanes, controlPlaneNames } from '../../declaration/nodes.ts';
import type { EtcdMember, Membership } from '../../observation.ts';
import type { Facts } from '../facts.ts';
import { converged, declare } from './fleet.ts';
import type { Change } from './situations.ts';

/**
 * Facts of a cluster that runs `from` control planes, while its declaration now has `to` control planes. The running control planes are
 * recorded and have been stable for an hour. The control planes named in `leaves` are left out of the new declaration. Every
 * container has its wanted spec.
 */
export function resized({ from, to, leaves = [] }: { from: number; to: number; leaves?: string[] }): Facts {
  const largest = declare({ controlPlanes: 5, workers: 2 });
  const names = controlPlaneNames(largest);
  const running = names.slice(0, from);
  const declared = names.filter((name) => !leaves.includes(name)).slice(0, to);
  const withControlPlanes = (wanted: string[]): Declaration => ({
    ...largest,
    nodes: largest.nodes.filter(({ name, control_plane }) => !control_plane || wanted.includes(name)),
  });
  const facts = converged(withControlPlanes([...running, ...declared.filter((name) => !running.includes(name))]));
  const { observation } = facts;
  const { etcd, records, kubernetes } = observation;
  if (etcd.state !== 'observed' || records.etcd.state !== 'done' || kubernetes.state !== 'observed')
    throw new Error('expected etcd and Kubernetes to be observed in a converged cluster');
  etcd.members = etcd.members
    .filter(({ node }) => running.includes(node ?? ''))
    .map((member) => ({ ...member, sinceSeconds: 3600, appliedIndex: '5000' }));
  records.etcd.memberships = Object.fromEntries(
    etcd.members.map(({ node = '', id }) => [node, { directory: 'm-1', memberId: id, state: 'settled' as const }]),
  );
  records.nodes = Object.fromEntries(largest.nodes.map((node) => [node.name, toEnrolledNode(node)]));
  const declaration = withControlPlanes(declared);
  kubernetes.apiEndpoints.ready = controlPlanes(declaration)
    .filter(({ name }) => running.includes(name))
    .map(({ address }) => address);
  for (const name of declared.filter((one) => !running.includes(one))) {
    const seen = observation.nodes[name];
    if (seen?.state === 'observed') {
      delete seen.containers.etcd;
      delete seen.containers['kube-apiserver'];
    }
  }
  const departed = largest.nodes.filter(({ name }) => running.includes(name) && !declared.includes(name));
  observation.departing = Object.fromEntries(
    departed.map((node) => {
      const seen = observation.nodes[node.name];
      delete observation.nodes[node.name];
      return [node.name, { node, seen: seen ?? { state: 'unreachable', code: 'NodeUnreachable', because: 'off' } }];
    }),
  );
  kubernetes.podsToEvict = Object.fromEntries(departed.map(({ name }) => [name, []]));
  records.drains = Object.fromEntries(
    departed.map(({ name }) => [name, { since: observation.at, at: observation.at, refused: [] }]),
  );
  for (const node of kubernetes.nodes) if (departed.some(({ name }) => name === node.name)) node.schedulable = 'no';
  // `compare` reports no drift, as if rivers and etcd-rivers had already been updated, which happens before the membership changes.
  return { ...facts, declaration, compare: () => undefined };
}

/** Adds an etcd learner on a declared control plane. */
export const learner =
  (node: string, change: Partial<EtcdMember> = {}, membership: Partial<Membership> = {}): Change =>
  (facts) => {
    const { etcd, records } = facts.observation;
    const address = facts.declaration.nodes.find(({ name }) => name === node)?.address ?? '';
    if (etcd.state !== 'observed' || records.etcd.state !== 'done') throw new Error('expected etcd to be observed');
    etcd.members.push({
      id: '77',
      name: address,
      peerUrls: [`https://${address}:2380`],
      role: 'learner',
      node,
      sync: 'synced',
      leader: 'follower',
      version: '3.6.16',
      appliedIndex: '5000',
      sinceSeconds: 5,
      alarms: [],
      ...change,
    });
    records.etcd.memberships[node] = { directory: 'm-1', memberId: '77', state: 'first-start', ...membership };
    return facts;
  };

/** Gives the node an etcd container with the settled spec, which a member uses after its first start. */
export const settledContainer =
  (name: string): Change =>
  (facts) => {
    const { declaration, observation } = facts;
    const node = declaration.nodes.find((one) => one.name === name);
    const seen = observation.nodes[name];
    if (node === undefined || seen?.state !== 'observed' || seen.containers.kubelet === undefined)
      throw new Error(`expected ${name} to be observed`);
    const membership = { start: 'settled' as const, directory: 'm-1' };
    const spec = canonicalJson(componentSpec({ declaration, node, component: 'etcd', membership }));
    seen.containers.etcd = { ...seen.containers.kubelet, id: `etcd@${name}`, spec };
    return facts;
  };

/** Makes these nodes unreachable. Works only for nodes that were removed from the declaration. */
export const switchedOff =
  (...names: string[]): Change =>
  (facts) => {
    const { departing = {} } = facts.observation;
    for (const name of names) {
      const one = departing[name];
      if (one) one.seen = { state: 'unreachable', code: 'NodeUnreachable', because: `${name} does not answer` };
    }
    return facts;
  };
