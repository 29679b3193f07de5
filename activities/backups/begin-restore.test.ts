import { createHash } from 'node:crypto';
import { copyFileSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { decide } from '../../cluster/reconcile/decide.ts';
import { converged, declare } from '../../cluster/reconcile/testing/fleet.ts';
import type { EtcdObservation, EtcdRecord, Membership } from '../../cluster/observation.ts';
import { startBucketService } from './testing/bucket-service.ts';
import { restoreActivities } from './begin-restore.ts';
import { concludeBootstrap } from '../etcd/steps/bootstrap.ts';

const tempDirectory = mkdtempSync(join(tmpdir(), 'cke-begin-'));
afterAll(() => rmSync(tempDirectory, { recursive: true }));
const body = Buffer.alloc(1024, 1);
const [snapshotPath, otherPath] = [join(tempDirectory, 'a.db'), join(tempDirectory, 'b.db')];
writeFileSync(snapshotPath, Buffer.concat([body, createHash('sha256').update(body).digest()]));
copyFileSync(snapshotPath, otherPath);

const { declaration, observation } = converged(declare());
const unobservableEtcd: EtcdObservation = { state: 'unobservable', because: 'nobody answers' };
const settled = (directory: string): Membership => ({ directory, memberId: directory, state: 'settled' });
const formerNodeEntry = (name: string) => [
  name,
  { address: '10.9.9.9', user: 'u', control_plane: true, ssh: { port: 22 } },
];

interface Scenario {
  etcd?: EtcdObservation;
  /** Nodes on which etcd is running. */
  running?: string[];
  /** Memberships in addition to those of the declared control planes. */
  memberships?: Record<string, Membership>;
  /** The declared control planes that have an etcd member (default: all). New machines have no member. */
  withMember?: string[];
  /** Nodes that can't be reached. */
  unreachable?: string[];
  /** The endpoint of the S3 service that hosts the declared bucket. */
  bucket?: string;
}

function setUp({
  etcd = unobservableEtcd,
  running = [],
  memberships = {},
  withMember = ['cp-1', 'cp-2', 'cp-3'],
  unreachable = [],
  bucket,
}: Scenario) {
  const members = Object.fromEntries(withMember.map((name) => [name, settled(name.replace('cp', 'm'))]));
  let record: EtcdRecord = { state: 'done', token: 't', memberships: { ...members, ...memberships } };
  const nodes: unknown = Object.fromEntries(Object.keys(memberships).map(formerNodeEntry));
  const inspect = (name: string) => async () => {
    if (unreachable.includes(name)) throw new Error(`${name} is silent`);
    return running.includes(name) ? { state: 'running' } : undefined;
  };
  const deps = {
    store: {
      epochs: { acquire: async () => 8, current: async () => 8 },
      records: {
        all: async () => ({ ...observation.records, etcd: record, nodes }),
        getEtcdRecord: async () => ({ record, version: '1' }),
        putEtcdRecord: async (_cluster: string, changed: EtcdRecord) => void (record = changed),
      },
    },
    declarations: {
      get: async () => ({ declaration: bucket ? { ...declaration, ...s3BackupSettings(bucket) } : declaration }),
    },
    vault: { bucketCredentials: async () => ({ accessKeyId: 'id', secretAccessKey: 'key' }) },
    snapshots: tempDirectory,
    fence: { mayAct: async () => undefined },
    etcd: { observe: async () => etcd },
    nodes: { docker: ({ name }: { name: string }) => ({ inspect: inspect(name) }) },
    credentials: { etcd: async () => ({}) },
  } as unknown as Parameters<typeof restoreActivities>[0];
  const requestRestore = (location = snapshotPath, lost: string[] = []) =>
    restoreActivities(deps).beginRestore({
      cluster: declaration.name,
      place: location,
      loss: 'accepted',
      lost,
      by: 'alice',
    });
  const conclude = () => {
    const portsWithHealthyEtcd = { ...deps, etcd: { observe: async () => observation.etcd } };
    return concludeBootstrap(portsWithHealthyEtcd as never, { cluster: declaration.name, revision: 1, epoch: 8 });
  };
  return { requestRestore, conclude, record: () => record };
}

function s3BackupSettings(endpoint: string) {
  const s3 = { endpoint, bucket: 'b', region: 'r', prefix: '', credentials_secret: 's' };
  return { etcd_backup: { schedule: '0 * * * *', retention: 2, s3 } };
}

describe('when a restore is requested', () => {
  test('leftovers of old members do not delay the restore: they are cleaned up later', async () => {
    const { requestRestore, record } = setUp({ memberships: { 'cp-9': { ...settled('m-9'), state: 'removed' } } });
    await requestRestore();
    const facts = converged(declare());
    facts.observation.records.etcd = record();
    facts.observation.etcd = unobservableEtcd;
    const { steps, blockers } = decide(facts);
    expect(blockers).toEqual([]);
    expect(steps.map(({ kind }) => kind)).toContain('bootstrap-etcd');
  });

  test('a second request with the same snapshot at another path continues the restore from the new path', async () => {
    const { requestRestore, record } = setUp({});
    await requestRestore();
    const before = record();
    await requestRestore(otherPath);
    const after = record();
    expect(after).toMatchObject({ restore: { place: otherPath } });
    if (before.state === 'never' || after.state === 'never') throw new Error('expected an etcd record');
    expect([after.token, after.memberships]).toEqual([before.token, before.memberships]);
  });
});

describe('a restore from the backup bucket', () => {
  const snapshotUrl = 's3://b/test/2026-01-01.db';
  const downloads = join(tempDirectory, declaration.name);

  test('the downloaded snapshot is reused by a retry, and kept until the members are restored', async () => {
    const service = await startBucketService();
    service.objects.set('test/2026-01-01.db', readFileSync(snapshotPath));
    const { requestRestore, record, conclude } = setUp({ bucket: service.endpoint });
    await requestRestore(snapshotUrl);
    service.stop();
    const requested = record();
    expect(requested).toMatchObject({ state: 'started', restore: { place: expect.stringContaining(downloads) } });
    await requestRestore(snapshotUrl);
    expect(record()).toBe(requested);
    expect(readdirSync(downloads)).toEqual(['2026-01-01.db.downloaded']);
    await conclude();
    expect(record()).toMatchObject({ state: 'done' });
    expect(readdirSync(downloads)).toEqual([]);
  });

  test('nothing is downloaded while the quorum is healthy', async () => {
    const { requestRestore } = setUp({ bucket: 'http://127.0.0.1:1', etcd: observation.etcd });
    await expect(requestRestore(snapshotUrl)).rejects.toThrow('the cluster is healthy');
  });
});

describe('a restore onto new machines while the old machines don’t answer', () => {
  const old = ['old-1', 'old-2', 'old-3'];
  const memberships = Object.fromEntries(old.map((name) => [name, settled(name)]));
  const setUpNewMachines = () => setUp({ withMember: [], unreachable: old, memberships });

  test('is refused until a person declares the old machines lost, because they may still have a quorum', async () => {
    await expect(setUpNewMachines().requestRestore(snapshotPath, ['old-1'])).rejects.toThrow(
      "etcd runs on old-2, old-3, but can't be queried",
    );
  });

  const unreachableNode = { state: 'unreachable', code: 'NodeUnreachable', because: 'silent' } as const;
  const departing = Object.fromEntries(old.map((name) => [name, { seen: unreachableNode }]));

  test('starts etcd on the new machines once the old machines are declared lost', async () => {
    const { requestRestore, record } = setUpNewMachines();
    await requestRestore(snapshotPath, old);
    const facts = converged(declare());
    Object.assign(facts.observation, { departing, etcd: unobservableEtcd });
    facts.observation.records.etcd = record();
    const { steps, blockers } = decide(facts);
    expect(blockers).toEqual([]);
    const [restore] = steps.filter((step) => step.kind === 'bootstrap-etcd');
    expect(restore?.targets.map(({ node }) => node)).toEqual(['cp-1', 'cp-2', 'cp-3']);
  });

  test('also starts etcd when one old member survives and stays declared', async () => {
    const { 'old-1': _unused, ...lostMemberships } = memberships;
    const { requestRestore, record } = setUp({
      withMember: ['cp-1'],
      running: ['cp-1'],
      unreachable: old,
      memberships: lostMemberships,
    });
    await requestRestore(snapshotPath, ['old-2', 'old-3']);
    // The lost members no longer belong to any cluster. Their leftovers are cleaned up when their machines come back.
    expect(record()).toMatchObject({
      state: 'started',
      memberships: { 'cp-1': { state: 'first-start' }, 'old-2': { state: 'removed' }, 'old-3': { state: 'removed' } },
    });
  });

  test('afterwards deletes the old machines’ Node objects, which the snapshot brought back', () => {
    const facts = converged(declare());
    const { kubernetes, records } = facts.observation;
    if (kubernetes.state !== 'observed' || records.etcd.state === 'never')
      throw new Error('expected a converged cluster');
    Object.assign(facts.observation, { departing });
    const [first] = kubernetes.nodes;
    for (const name of old) {
      kubernetes.nodes.push({ ...first!, name, ready: 'unknown' });
      records.etcd.memberships[name] = { ...settled(name), state: 'removed' };
    }
    const { steps, blockers } = decide(facts);
    expect(blockers).toEqual([]);
    expect(steps).toMatchObject([{ kind: 'delete-node-object', targets: old.map((node) => ({ node })) }]);
  });
});

describe('a restore is refused', () => {
  test('while a machine that was given up as lost is still declared: the error says what to do', async () => {
    const lost = ['cp-2', 'cp-3'];
    await expect(
      setUp({ running: ['cp-1'], unreachable: lost }).requestRestore(snapshotPath, lost),
    ).rejects.toMatchObject({
      complaint: { code: 'InvalidRequest', fix: expect.stringContaining('apply cluster.yaml --lost cp-2 cp-3') },
    });
  });

  const etcdWithUnreachable = (...unreachableNodes: string[]): EtcdObservation => {
    const { etcd } = converged(declare()).observation;
    if (etcd.state !== 'observed') throw new Error('expected etcd to be observed');
    for (const member of etcd.members) if (unreachableNodes.includes(member.node ?? '')) member.sync = 'unknown';
    return etcd;
  };

  test('while the remaining members have a quorum: a single powered-off machine does not justify a restore', async () => {
    const { requestRestore } = setUp({
      etcd: etcdWithUnreachable('cp-2'),
      running: ['cp-1', 'cp-3'],
      unreachable: ['cp-2'],
    });
    await expect(requestRestore()).rejects.toThrow('the cluster is healthy: 2 of 3 voters are in sync');
  });

  test('while control planes are off: the error names all of them, and says how to continue without them', async () => {
    await expect(setUp({ running: ['cp-1'], unreachable: ['cp-2', 'cp-3'] }).requestRestore()).rejects.toMatchObject({
      complaint: {
        message: expect.stringContaining('cp-2 is silent; cp-3 is silent'),
        fix: expect.stringMatching(
          /apply cluster\.yaml --lost cp-2 cp-3; then repeat this command with --lost cp-2 cp-3$/u,
        ),
      },
    });
  });

  test('while members are running but the Temporal worker can’t reach them', async () => {
    const { requestRestore } = setUp({ etcd: etcdWithUnreachable('cp-2', 'cp-3'), running: ['cp-1', 'cp-2', 'cp-3'] });
    await expect(requestRestore()).rejects.toThrow('is not restored');
  });

  test.each(['first-start', 'settled'] as const)(
    'while a quorum of voters is running and there is also a learner (%s)',
    async (state) => {
      const memberships = { 'cp-4': { ...settled('m-4'), state } };
      const { requestRestore } = setUp({ running: ['cp-1', 'cp-2'], memberships });
      await expect(requestRestore()).rejects.toThrow('is not restored');
    },
  );

  test('while a quorum is running on nodes that are leaving the cluster', async () => {
    const memberships = { 'old-1': settled('o-1'), 'old-2': settled('o-2'), 'old-3': settled('o-3') };
    const { requestRestore } = setUp({ running: ['cp-1', 'old-1', 'old-2', 'old-3'], memberships });
    await expect(requestRestore()).rejects.toThrow('is not restored');
  });
});
