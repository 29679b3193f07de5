import { createHash } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { MockActivityEnvironment } from '@temporalio/testing';
import { afterAll, describe, expect, test } from 'vitest';
import type { DestructionActivities } from '../../activities/contracts/campaigns.ts';
import type { RecoveryActivities, RestoreActivities } from '../../activities/contracts/operations.ts';
import type { StepActivities } from '../../cluster/reconcile/step-activities.ts';
import { bootActivities } from '../../activities/maintenance/boot-taints.ts';
import { containerActivities } from '../../activities/components/containers.ts';
import { certificateActivities } from '../../activities/certificates/certificate-steps.ts';
import { departureActivities } from '../../activities/nodes/departure.ts';
import { destructionActivities } from '../../activities/nodes/destruction.ts';
import { etcdActivities } from '../../activities/etcd/steps/etcd.ts';
import { membershipActivities } from '../../activities/etcd/membership/activities.ts';
import { kubernetesActivities } from '../../activities/kubernetes/steps.ts';
import { rebootActivities } from '../../activities/maintenance/reboots.ts';
import { repairActivities } from '../../activities/maintenance/repairs.ts';
import { resourceActivities } from '../../activities/resources/resource-steps.ts';
import { signingActivities } from '../../activities/certificates/signing-steps.ts';
import { nodeFileActivities } from '../../activities/components/node-files.ts';
import { componentSpec } from '../../cluster/components/component-spec.ts';
import type { Component } from '../../cluster/components/component.ts';
import { nodeNamed } from '../../cluster/declaration/nodes.ts';
import { accepted, document } from '../../cluster/declaration/testing/minimal.ts';
import { converged, declare } from '../../cluster/reconcile/testing/fleet.ts';
import { CkeError } from '../../cluster/errors.ts';
import { builtInObjects } from '../../cluster/resources/built-in/built-in-objects.ts';
import { objectKey } from '../../cluster/resources/kubernetes-object.ts';
import type { EtcdRecord, EtcdRestore, Membership } from '../../cluster/observation.ts';

const cni = `  kubelet:
    boot_taints: [{key: booting, effect: NoExecute}]
    cni_conf_file: {name: 10-a.conf, content: '{"cniVersion": "1.0.0", "name": "a", "type": "ptp"}'}`;
const repairs =
  'repair: {repair_procedures: [{machine_types: [a], repair_operations: [{operation: b, health_check_command: [/bin/false], repair_steps: [{repair_command: [/bin/false]}]}]}]}';
const { repair } = accepted(document({ repairs }));
const facts = converged({ ...declare({ options: cni }), ...(repair && { repair }) });
const { declaration, observation } = facts;
const mandate = { cluster: 'test', revision: 1, epoch: 7, node: 'cp-1' };

/** The state that an activity finds: everything is as declared, except for these overrides. */
interface World {
  memberships?: Record<string, Membership>;
  restore?: EtcdRestore;
  etcd?: 'never' | 'started';
  existingContainers?: 'none';
  isBeingDestroyed?: true;
  reboot?: 'requested' | 'begun';
}

interface Case {
  input?: object;
  world?: World;
}

/**
 * The fence is the check that no newer operation has begun. An activity has either a test case, or a reason why it needs no such check:
 * - `no effect`: the activity only reads, waits, or writes on the Temporal worker's own machine.
 * - `epoch`: the activity starts a new epoch, or its only write is conditional on the epoch.
 */
type FenceClassification = Case | 'no effect' | 'epoch';

/** The key of a user-defined resource that is stored but was never applied. */
const resourceKey = '-/ConfigMap/default/a';

const settled: Membership = { directory: 'm-1', memberId: '1000', state: 'settled' };
const firstStart: Membership = { directory: 'm-1', state: 'first-start' };
const removed: Membership = { ...settled, state: 'removed' };
const withMembership = (membership: Membership): World => ({ memberships: { 'cp-1': membership } });

/** An empty snapshot, with its hash at the end. */
const body = Buffer.alloc(512);
const file = Buffer.concat([body, createHash('sha256').update(body).digest()]);
const snapshot = join(mkdtempSync(join(tmpdir(), 'cke-snapshot-')), 'a.db');
writeFileSync(snapshot, file);
afterAll(() => rmSync(dirname(snapshot), { recursive: true }));
const restoring: World = {
  ...withMembership(firstStart),
  etcd: 'started',
  restore: { place: snapshot, digest: createHash('sha256').update(file).digest('hex'), by: 'a', at: '', before: {} },
};

const builtIn = builtInObjects({ declaration, upstreams: [] });

type FencedActivities = StepActivities & DestructionActivities & RestoreActivities & RecoveryActivities;

/** Every activity that an operation, a destruction or a restore calls. The type forces a new activity to be classified here. */
const activities: Record<keyof FencedActivities, FenceClassification> = {
  checkNode: { world: { existingContainers: 'none' } },
  pullImages: {},
  createFileContainer: {},
  installFiles: { input: { component: 'kubelet' } },
  replaceContainer: { input: { component: 'kubelet' } },
  startContainer: { input: { component: 'kubelet', containerId: 'kubelet-id' } },
  stopContainer: { input: { component: 'kubelet', containerId: 'kubelet-id' } },
  enrolNode: {},
  awaitHealthy: 'no effect',
  awaitCertificates: { input: { component: 'kubelet', containerId: 'kubelet-id' } },
  installCniConfiguration: {},
  recordBootstrap: { world: { etcd: 'never' } },
  createDataDirectory: { world: withMembership(firstStart) },
  stopForRestore: { world: restoring },
  restoreDirectory: { world: { ...restoring, existingContainers: 'none' } },
  concludeBootstrap: { world: { etcd: 'started' } },
  moveLeaderAway: {},
  restartMember: {},
  startMember: { input: { containerId: 'etcd-id' } },
  awaitMemberSynced: 'no effect',
  enableEtcdAuthentication: {},
  takeEtcdSnapshot: 'no effect',
  recordMembership: { world: { memberships: {} } },
  addLearner: { world: withMembership(firstStart) },
  startLearner: { world: withMembership({ ...firstStart, memberId: '1000' }) },
  recordSettled: { world: withMembership({ ...firstStart, memberId: '1000' }) },
  promoteLearner: { input: { memberId: '1000' } },
  removeMember: { input: { memberId: '1000', manner: 'learner' } },
  recordRemoval: {
    input: { node: 'gone-1' },
    world: { memberships: { 'gone-1': { ...settled, memberId: '99' } } },
  },
  stopRemovedMember: {
    input: { node: 'gone-1' },
    world: { memberships: { 'gone-1': { ...removed, memberId: '99' } } },
  },
  trashDirectory: {
    input: { node: 'gone-1' },
    world: { memberships: { 'gone-1': { ...removed, memberId: '99' } }, existingContainers: 'none' },
  },
  dropMembership: { world: withMembership(removed) },
  evictPods: { input: { before: 'upgrade' } },
  rebootMachine: { world: { reboot: 'requested' } },
  checkBoot: { world: { reboot: 'begun' } },
  postponeReboot: { input: { because: 'a' }, world: { reboot: 'requested' } },
  checkRepair: { input: { node: '10.9.9.9' } },
  repairMachine: { input: { node: '10.9.9.9' } },
  postponeRepair: { input: { node: '10.9.9.9', because: 'a' } },
  removeContainer: { input: { component: 'kubelet' } },
  deleteNodeObject: {},
  removeFiles: { world: { memberships: {} } },
  removeFileContainer: {},
  forgetNode: { world: { memberships: {} } },
  uncordonNode: {},
  taintBootedNode: {},
  applyObjects: { input: { keys: builtIn.map(objectKey) } },
  applyResources: { input: { keys: [resourceKey] } },
  deleteResources: { input: { keys: [resourceKey] } },
  signRequests: { input: { names: ['csr-1'] } },
  updateApiEndpoints: { input: { ready: [], notReady: [] } },
  updateEtcdEndpoints: { input: { ready: [], notReady: [] } },
  updateNodeAttributes: {},
  restartFlannel: {},
  beginRestore: 'epoch',
  lookAtSurvivors: 'no effect',
  beginRecovery: 'epoch',
  beginDestruction: 'epoch',
  stopCondemnedMember: { world: { isBeingDestroyed: true } },
  giveUpData: {
    input: { data: 'purge' },
    world: { ...withMembership(settled), existingContainers: 'none', isBeingDestroyed: true },
  },
  confirmClean: 'no effect',
  concludeDestruction: 'epoch',
};

describe('when a newer operation has begun, an older one does nothing more', () => {
  const cases = Object.entries(activities).flatMap(([name, kind]) =>
    typeof kind === 'string' ? [] : [{ name, kind }],
  );

  test.each(cases)('$name checks the fence before its first effect', async ({ name, kind: { input, world = {} } }) => {
    const effects: string[] = [];
    const all = activitiesIn(world, effects) as Record<string, (input: object) => Promise<unknown>>;
    const called = new MockActivityEnvironment().run(all[name] ?? missingActivity, { ...mandate, ...input });
    await expect(called).rejects.toThrow('a newer one has begun');
    expect(effects).toEqual([]);
  });
});

const missingActivity = () => Promise.reject(new Error('there is no such activity'));

/** A fake port. The calls in `reads` only read; any other call counts as an effect and is recorded in `effects`. */
function fakePort<T extends object>(effects: string[], reads: T): T {
  return new Proxy(reads, {
    get: (target, name) =>
      Reflect.get(target, name) ??
      ((): Promise<undefined> => {
        effects.push(String(name));
        return Promise.resolve(undefined);
      }),
  });
}

function recordOf({ etcd, memberships, restore }: World): EtcdRecord {
  if (etcd === 'never') return { state: 'never' };
  const known = memberships ?? { 'cp-1': settled, 'cp-2': settled, 'cp-3': settled };
  return { state: etcd ?? 'done', token: 't', memberships: known, ...(restore && { restore }) };
}

/** The real activities on fake dependencies, with a fence that always refuses. */
function activitiesIn(world: World, effects: string[]) {
  const record = recordOf(world);
  const drains = { 'cp-1': { before: 'schedulable', since: '', at: '', refused: [] } };
  const records = { ...observation.records, etcd: record, drains };
  const { docker, files } = fakeNodeDeps(world, effects);
  const nodeAccess = (name: string) => {
    const node = nodeNamed(declaration, name) ?? { ...nodeNamed(declaration, 'cp-1'), name };
    const wanted = async (component: Component) =>
      componentSpec({
        declaration,
        node: node as never,
        component,
        membership: { start: 'settled', directory: 'm-1' },
      });
    const pull = async () => void effects.push('pull');
    const system = fakePort(effects, { bootId: async () => 'b-1' });
    return { declaration, node, docker, files, pull, wanted, machine: system, preflight: async () => [] };
  };
  const at = async ({ node }: { node: string }) => nodeAccess(node);
  const destruction = {
    by: 'a',
    at: '',
    data: 'purge',
    revision: 1,
    epoch: world.isBeingDestroyed ? mandate.epoch : 0,
  };
  const deps = {
    nodeLookup: { declared: at, departed: at, declaredOrDeparted: at, ofMember: at },
    fence: {
      mayAct: () => Promise.reject(new CkeError({ code: 'Fenced', message: 'a newer one has begun', remedy: 'never' })),
    },
    declarations: { get: async () => ({ declaration, revision: 1 }) },
    credentials: { etcd: async () => ({}), kubernetes: async () => ({}) },
    store: {
      records: fakePort(effects, {
        all: async () => records,
        ofNode: async () => ({ drain: drains['cp-1'] }),
        getEtcdRecord: async () => ({ record, version: '1' }),
      }),
      rotations: fakePort(effects, { list: async () => [] }),
      destructions: fakePort(effects, { get: async () => destruction }),
      history: fakePort(effects, {}),
      reboots: fakePort(effects, {
        get: async () => ({ by: 'a', at: '', ...(world.reboot === 'begun' && { begun: { at: '', bootId: 'b-1' } }) }),
      }),
      repairs: fakePort(effects, {
        get: async () => ({ machineType: 'a', operation: 'b', step: 0, command: undefined }),
      }),
      resources: fakePort(effects, {
        definitions: async () =>
          new Map([[resourceKey, { resource: { object: { apiVersion: 'v1' } }, revision: '1' }]]),
        revisions: async () => new Map(),
        applied: async () => new Map(),
      }),
    },
    etcd: fakePort(effects, { observe: async () => observation.etcd }),
    kubernetes: fakePort(effects, {
      schedulability: async () => 'schedulable',
      builtInObjects: async () => builtIn,
      readUnsignedRequest: async () => ({ contents: { state: 'unreadable' } }),
    }),
    vault: fakePort(effects, {}),
    recordEncryption: async () => void effects.push('recordEncryption'),
    snapshotBeforeChange: async () => undefined,
    pause: async () => undefined,
  } as never;
  return {
    ...nodeFileActivities(deps),
    ...containerActivities(deps),
    ...certificateActivities(deps),
    ...etcdActivities(deps),
    ...membershipActivities(deps),
    ...departureActivities(deps),
    ...destructionActivities(deps),
    ...kubernetesActivities(deps),
    ...bootActivities(deps),
    ...rebootActivities(deps),
    ...repairActivities(deps),
    ...resourceActivities(deps),
    ...signingActivities(deps),
  };
}

function fakeNodeDeps({ existingContainers, restore }: World, effects: string[]) {
  const labels = { 'cke.cluster': 'test', 'cke.epoch': '1' };
  const spec = { 'cke.spec': '--initial-cluster=settled=https://127.0.0.1:2380' };
  const labelsOf = (name: string) => (name.startsWith('etcd') ? { ...labels, ...spec } : labels);
  const runningContainer = (name: string) => ({
    id: `${name.replace(/-id$/, '')}-id`,
    name,
    state: 'running',
    labels: labelsOf(name),
  });
  const docker = fakePort(effects, {
    list: async () => [],
    inspect: async (name: string) => (existingContainers === 'none' ? undefined : runningContainer(name)),
    hasImage: async (image: string) => image === declaration.images.rivers,
  });
  const files = fakePort(effects, {
    readManifest: async () => undefined,
    directoryState: async () => (restore === undefined ? 'intact' : 'absent'),
    findMemberDirectory: async () => undefined,
    damage: async () => [],
    stat: async () => ({ state: 'directory' }),
  });
  return { docker, files };
}
