import { expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { converged } from '../../cluster/reconcile/testing/fleet.ts';
import type { KubernetesObservation } from '../../cluster/observation.ts';
import type { InventoryRun } from '../../cluster/inventory/inventory-run.ts';
import { machine, machines } from '../../cluster/inventory/testing/fleet-facts.ts';
import type { StoredDeclaration } from '../store/declarations.ts';
import type { StoredTemplate } from './inventory-store.ts';
import type { ListedMachine } from './host-keys.ts';
import { inventoryActivities } from './inventory.ts';
import type { InventoryDeps } from './propose.ts';

const text = `name: prod
service_subnet: 10.96.0.0/16
constraints: {control_plane_count: 3, minimum_workers_rate: 50}
notifications: {webhooks: [{name: chat, url: "https://chat.example/hook"}]}
inventory: {command: [machines], maximum_removals: 1}
nodes:
  - {user: cke, control_plane: true}
  - {user: cke}
`;
const cluster = 'prod';
const manualRun = { cluster, by: 'alice' };

/** Sets up the activities with in-memory records, an inventory that tests can change, and an always converged cluster. */
function setUp() {
  const revisions: StoredDeclaration[] = [];
  const state = {
    machines: machines(10) as ListedMachine[],
    template: { text, replaces: 0 },
    lastRun: undefined as InventoryRun | undefined,
    recording: 'works' as 'works' | 'fails',
    editObservation: (seen: KubernetesObservation): KubernetesObservation => seen,
  };
  const put = async (
    _cluster: string,
    nextText: string,
    { by, expectedRevision }: { by: string; expectedRevision?: number },
  ) => {
    expect(expectedRevision).toBe(revisions.length);
    return revisions.push({ revision: revisions.length + 1, text: nextText, by, at: '2026-01-01T00:00:00Z' });
  };
  const store = {
    declarations: {
      get: async (_cluster: string, revision: number | 'latest') =>
        revision === 'latest' ? revisions.at(-1) : revisions[revision - 1],
      clusters: async () => [cluster],
      put,
    },
    inventory: {
      template: async () => state.template as StoredTemplate,
      lastRun: async () => state.lastRun,
      recordRun: async (_cluster: string, run: InventoryRun) => {
        if (state.recording === 'fails') throw new Error('the management etcd does not answer');
        state.lastRun = run;
      },
    },
  };
  const deps = {
    store,
    look: async (declaration: Parameters<InventoryDeps['look']>[0]) => {
      const { observation } = converged(declaration);
      return { ...observation, kubernetes: state.editObservation(observation.kubernetes) };
    },
    machinesOf: async () => state.machines,
  };
  return { state, revisions, activities: inventoryActivities(deps as unknown as InventoryDeps) };
}

test('only a person can start the first build of a cluster; a scheduled run cannot', async () => {
  const { activities, revisions } = setUp();
  const { run } = await activities.applyInventory({ cluster });
  expect(run).toMatchObject({ outcome: 'refused', refusal: { message: 'prod is not built yet' } });
  expect(await activities.planFromInventory(manualRun)).toMatchObject({ outcome: 'changed', machines: 10 });
  expect(revisions).toEqual([]);
  const built = await activities.applyInventory(manualRun);
  expect(built.run).toMatchObject({ outcome: 'changed', revision: 1 });
  expect(built.run).toHaveProperty('reasons.length', 10);
  expect(revisions[0]).toMatchObject({ by: 'inventory', text: expect.stringContaining('"address":"10.0.0.10"') });
  expect((await activities.applyInventory({ cluster })).run).toMatchObject({ outcome: 'unchanged', reasons: [] });
});

test('removals beyond the limit wait for a person, who is notified once', async () => {
  const { activities, revisions, state } = setUp();
  await activities.applyInventory(manualRun);
  state.machines = machines(8);
  const first = await activities.applyInventory({ cluster });
  if (first.run.outcome !== 'unchanged') throw new Error(JSON.stringify(first.run));
  const { fingerprint: approved = '' } = first.run.withheld ?? {};
  expect(first).toMatchObject({
    webhooks: [{ name: 'chat' }],
    stories: [
      { event: 'approval-needed', lines: [expect.any(String), expect.stringContaining(`--approve ${approved}`)] },
    ],
  });
  expect((await activities.applyInventory({ cluster })).stories).toEqual([]);
  await expect(activities.applyInventory({ ...manualRun, approved: '3f9c2a71d04be85c6a10' })).rejects.toThrow(
    'no removal with the fingerprint 3f9c2a71d04be85c6a10 is waiting',
  );
  const done = await activities.applyInventory({ ...manualRun, approved });
  expect(done.run).toMatchObject({ outcome: 'changed', revision: 2 });
  expect(revisions.at(-1)?.by).toBe('inventory, approved by alice');
});

test('a retry succeeds if the approved removals were carried out but recording the run failed', async () => {
  const { activities, revisions, state } = setUp();
  await activities.applyInventory(manualRun);
  state.machines = machines(8);
  const { run } = await activities.applyInventory({ cluster });
  const approved = run.outcome === 'unchanged' ? run.withheld?.fingerprint : undefined;
  const approvedRun = { ...manualRun, ...(approved !== undefined && { approved: approved.slice(0, 8) }) };
  state.recording = 'fails';
  await expect(activities.applyInventory(approvedRun)).rejects.toThrow('the management etcd does not answer');
  state.recording = 'works';
  const reasons = ['10.0.0.10', '10.0.0.9'].map((address) => `remove worker ${address}: alice has approved it`);
  expect((await activities.applyInventory(approvedRun)).run).toMatchObject({
    outcome: 'changed',
    revision: 2,
    reasons,
  });
  expect(revisions).toHaveLength(2);
});

test('a lost control plane is replaced if etcd’s safety rules allow the change', async () => {
  const { activities, state } = setUp();
  await activities.applyInventory(manualRun);
  state.machines = machines(10).slice(1);
  expect(await activities.planFromInventory(manualRun)).toMatchObject({
    outcome: 'changed',
    reasons: [
      expect.stringMatching(/^update 10\.0\.0\.\d+: add labels node-role\.kubernetes\.io\/master=true, /u),
      'remove control plane 10.0.0.1: the inventory no longer lists it',
      expect.stringContaining('promote worker'),
    ],
  });
});

test('a plan lists the changed node fields and settings, not only additions and removals', async () => {
  const { activities, revisions, state } = setUp();
  const nodes = [1, 2, 3, 4, 5].map((last) => {
    const role = last <= 3 ? ', control_plane: true' : '';
    return `  - {address: 10.0.0.${last}, hostname: n-${last}, user: cke${role}, labels: {old: "1"}}\n`;
  });
  const byHand = `name: prod\nservice_subnet: 10.96.0.0/16\nnodes:\n${nodes.join('')}`;
  revisions.push({ revision: 1, text: byHand, by: 'bob', at: '2026-01-01T00:00:00Z' });
  const { notifications: _none, ...template } = parse(text) as Record<string, unknown>;
  const constraints = { control_plane_count: 3, minimum_workers_rate: 0 };
  state.template = { text: stringify({ ...template, constraints }), replaces: 1 };
  state.machines = machines(4).map((one, index) => ({
    ...one,
    hostname: `n-${index + 1}`,
    role: index < 3 ? 'cs' : 'compute',
    state: index === 1 ? 'retiring' : 'healthy',
  }));
  const commonLabelChanges = 'add labels cke.cybozu.com/role=cs, node-role.kubernetes.io/cs=true, cke.cybozu.com/rack';
  expect(await activities.planFromInventory(manualRun)).toMatchObject({
    outcome: 'changed',
    reasons: [
      expect.stringMatching(
        new RegExp(`^update n-1, n-3: ${commonLabelChanges}, .*; remove label old; add annotation \\S+/serial$`, 'u'),
      ),
      expect.stringMatching(
        new RegExp(`^update n-2: ${commonLabelChanges}=1, .*; add taint \\S+/state=retiring:NoExecute$`, 'u'),
      ),
      expect.stringMatching(/^update n-4: add labels \S+\/role=compute, /u),
      '~ constraints.minimum_workers_rate: 80 → 0',
      'remove worker 10.0.0.5: the inventory no longer lists it',
    ],
  });
});

test('a template can be previewed before it is set', async () => {
  const { activities, revisions, state } = setUp();
  await activities.applyInventory(manualRun);
  revisions.push({ revision: 2, text: revisions[0]!.text.replace('Generated', 'Edited'), by: 'bob', at: '' });
  const before = structuredClone({ ...state, editObservation: undefined });
  const editedTemplate = text.replace('{user: cke}', '{user: cke, labels: {tier: gold}}');
  expect(await activities.planFromTemplate({ ...manualRun, text: editedTemplate })).toMatchObject({
    outcome: 'changed',
    reasons: [expect.stringMatching(/^update 10\.0\.0\.4, .* and 4 more: add label tier=gold$/u)],
  });
  expect({ ...state, editObservation: undefined }).toEqual(before);
  expect(revisions).toHaveLength(2);
});

test('a worker node with a third-party taint is not promoted to control plane; if taints can’t be read, no node is promoted', async () => {
  const { activities, state } = setUp();
  await activities.applyInventory(manualRun);
  state.machines = machines(10).slice(1);
  const promoted = async () => {
    const run = await activities.planFromInventory(manualRun);
    return 'reasons' in run ? run.reasons.find((reason) => reason.startsWith('promote worker')) : run;
  };
  expect(await promoted()).toContain('10.0.0.4 ');
  state.editObservation = (seen) => {
    if (seen.state !== 'observed') return seen;
    const taints = [{ key: 'team.example/reserved', value: '', effect: 'NoSchedule' as const }];
    return { ...seen, nodes: seen.nodes.map((node) => (node.name === '10.0.0.4' ? { ...node, taints } : node)) };
  };
  expect(await promoted()).not.toContain('10.0.0.4 ');
  state.editObservation = () => ({ state: 'unobservable', because: 'no API server answers' });
  await expect(promoted()).rejects.toThrow('can’t choose control planes, because the node taints can’t be read');
});

test('when host keys are required, only machines with a host key become control planes', async () => {
  const { activities, revisions, state } = setUp();
  state.template = { text: `${text}ssh: {require_host_keys: true}\n`, replaces: 0 };
  const withKeys = (count: number) =>
    machines(10).map((one, index) => (index < count ? { ...one, hostKey: `SHA256:${String(index).repeat(43)}` } : one));
  state.machines = withKeys(2);
  expect((await activities.applyInventory(manualRun)).run).toMatchObject({
    outcome: 'refused',
    refusal: { got: 'no host_key for 10.0.0.3', fix: expect.stringContaining('"host_key": "SHA256:…"') },
  });
  state.machines = withKeys(3);
  expect((await activities.applyInventory(manualRun)).run).toMatchObject({ outcome: 'changed', revision: 1 });
  expect(revisions[0]?.text.match(/"host_key":"SHA256:/g)).toHaveLength(3);
  state.machines = machines(10);
  expect(
    (await activities.applyInventory({ cluster })).run,
    'a host key stays declared if the inventory drops it',
  ).toMatchObject({
    outcome: 'unchanged',
  });
});

test('the inventory does not overwrite a declaration that a person has applied in the meantime', async () => {
  const { activities, revisions, state } = setUp();
  await activities.applyInventory(manualRun);
  const [{ text: generated } = { text: '' }] = revisions;
  revisions.push({ revision: 2, text: generated.replace('10.96', '10.97'), by: 'bob', at: '' });
  expect((await activities.applyInventory({ cluster })).run).toMatchObject({
    outcome: 'refused',
    refusal: { message: 'the declaration was changed by hand', got: 'revision 2 by bob' },
  });
  state.template = { text, replaces: 2 };
  expect((await activities.applyInventory({ cluster })).run).toMatchObject({
    outcome: 'refused',
    refusal: { message: 'a safety rule refuses the change', want: '10.97.0.0/16' },
  });
});

test('the error names the machine that makes the declaration invalid', async () => {
  const { activities, state } = setUp();
  state.machines = [...machines(9), machine(9, { labels: { 'not a key': '' } })];
  expect(await activities.planFromInventory(manualRun)).toMatchObject({
    outcome: 'refused',
    refusal: { message: 'the generated declaration is refused', got: expect.stringContaining('machine 10.0.0.10') },
  });
});

test('an unreadable inventory is reported once, and again only after a successful run in between', async () => {
  const { activities } = setUp();
  const recordFailure = () => activities.recordFailedInventory({ cluster, because: 'ECONNREFUSED' });
  expect((await recordFailure()).stories).toMatchObject([{ event: 'failed', lines: ['ECONNREFUSED'] }]);
  expect((await recordFailure()).stories).toEqual([]);
  await activities.applyInventory(manualRun);
  expect((await recordFailure()).stories).toHaveLength(1);
});
