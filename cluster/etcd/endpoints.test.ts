import { expect, test } from 'vitest';
import type { EtcdMember } from '../observation.ts';
import { etcdEndpoints } from './endpoints.ts';
import { converged } from '../reconcile/testing/fleet.ts';

const [one, two, three, foreignAddress] = ['10.0.0.11', '10.0.0.12', '10.0.0.13', '10.0.0.21'];

interface Case {
  title: string;
  /** Overrides by node name. By default the three members are voters and in sync. */
  members?: Record<string, Partial<EtcdMember>>;
  before: { ready: string[]; notReady: string[] };
  /** The expected endpoints. Omitted if no update is expected. */
  after?: { ready: string[]; notReady: string[]; draining?: string[] };
  /** Control planes that are not declared any more. */
  leaving?: string[];
}

const cases: Case[] = [
  {
    title: 'nothing changes when all members are in sync and listed',
    before: { ready: [three, one, two], notReady: [] },
  },
  {
    title: 'all members are added if the EndpointSlice is new or was deleted',
    before: { ready: [], notReady: [] },
    after: { ready: [one, two, three], notReady: [] },
  },
  {
    title: 'a member that is out of sync is marked not ready',
    members: { 'cp-2': { sync: 'unsynced' } },
    before: { ready: [one, two, three], notReady: [] },
    after: { ready: [one, three], notReady: [two] },
  },
  {
    title: 'a member that is back in sync is marked ready',
    before: { ready: [one, three], notReady: [two] },
    after: { ready: [one, two, three], notReady: [] },
  },
  {
    title: 'a member that can’t be observed is marked not ready while the others answer',
    members: { 'cp-2': { sync: 'unknown' } },
    before: { ready: [one, two, three], notReady: [] },
    after: { ready: [one, three], notReady: [two] },
  },
  {
    title: 'a learner is marked not ready',
    members: { 'cp-3': { role: 'learner' } },
    before: { ready: [one, two], notReady: [] },
    after: { ready: [one, two], notReady: [three] },
  },
  {
    title: 'an address that somebody else added is removed',
    before: { ready: [one, two, three, foreignAddress], notReady: [] },
    after: { ready: [one, two, three], notReady: [] },
  },
  {
    title: 'a leaving member is marked as draining',
    leaving: ['cp-2'],
    before: { ready: [one, two, three], notReady: [] },
    after: { ready: [one, three], notReady: [two], draining: [two] },
  },
  {
    title: 'leaving members stay ready if they are the majority, because they are still needed',
    leaving: ['cp-2', 'cp-3'],
    before: { ready: [one, two, three], notReady: [] },
  },
  {
    title: 'nothing changes when no member is in sync, because there is no better address',
    members: { 'cp-1': { sync: 'unsynced' }, 'cp-2': { sync: 'unsynced' }, 'cp-3': { sync: 'unsynced' } },
    before: { ready: [one, two, three], notReady: [] },
  },
];

test.each(cases)('addresses of cke-etcd: $title', ({ members = {}, before, after, leaving = [] }) => {
  const facts = converged();
  for (const node of facts.declaration.nodes) if (leaving.includes(node.name)) node.control_plane = false;
  const { etcd, kubernetes } = facts.observation;
  if (etcd.state !== 'observed' || kubernetes.state !== 'observed')
    throw new Error('etcd or Kubernetes is not observed');
  for (const member of etcd.members) Object.assign(member, members[member.node ?? '']);
  kubernetes.etcdEndpoints = before;
  const { steps } = etcdEndpoints(facts);
  expect(steps).toMatchObject(after === undefined ? [] : [{ kind: 'update-etcd-endpoints', ...after }]);
});

test('when only the list of not-ready addresses changes, the step’s reason shows that change', () => {
  const facts = converged();
  const { kubernetes } = facts.observation;
  if (kubernetes.state !== 'observed') throw new Error('Kubernetes is not observed');
  kubernetes.etcdEndpoints = { ready: [one, two, three], notReady: [foreignAddress] };
  expect(etcdEndpoints(facts).steps).toMatchObject([{ because: `not ready [${foreignAddress}] → []` }]);
});
