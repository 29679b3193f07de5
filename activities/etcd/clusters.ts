import { setTimeout as sleep } from 'node:timers/promises';
import { requireSafeEtcdUser } from '../../cluster/access/etcd-user.ts';
import type { EtcdUser } from '../../cluster/access/etcd-user.ts';
import { leaderOf } from '../../cluster/etcd/quorum.ts';
import type { ObservedEtcd } from '../../cluster/etcd/quorum.ts';
import { requireAllowed } from '../../cluster/etcd/require-allowed.ts';
import { mayMoveLeader } from '../../cluster/etcd/restart.ts';
import type { EtcdObservation } from '../../cluster/observation.ts';
import { sendRequest } from '../http.ts';
import type { EtcdCredentials } from './client.ts';
import { asCkeError, etcdUnavailableError } from './etcd-errors.ts';
import { EtcdCallError } from './gateway.ts';
import type { EtcdGateway, MemberStatus, Page, PageQuery } from './gateway.ts';
import { clientUrl, createEtcdGateways } from './gateways.ts';
import type { EtcdTarget } from './gateways.ts';
import { ensureRole, ensureUser } from './grants.ts';
import { createMembershipClient } from './members.ts';
import type { MembershipClient } from './members.ts';
import { clientUrlOf, observeMembers } from './observe.ts';
import type { EtcdTargetWithKnownMembers } from './observe.ts';
import { createProber } from './probe.ts';
import { takeSnapshot, type Snapshot, type SnapshotOptions } from './snapshot.ts';
import { createSyncTracker } from './sync-tracker.ts';

/** Calls to the etcd of each Kubernetes cluster. Connections stay open between calls. */
export interface EtcdClusters extends MembershipClient {
  /** Observes the members, normally with two calls per member. If the cluster is down, returns `unobservable` instead of throwing. */
  observe(target: EtcdTargetWithKnownMembers): Promise<EtcdObservation>;
  /** Returns each member's own status, even without a quorum. `status` is absent if the member does not answer. */
  statuses(target: EtcdTarget): Promise<{ node: string; status?: MemberStatus }[]>;
  /** Adds each member's storage version to the observation, if the member reports one. */
  withDataVersions(target: EtcdTarget, observation: EtcdObservation): Promise<EtcdObservation>;
  /** Idempotent: a retry completes an interrupted attempt. @throws CkeError EtcdUnavailable, EtcdRefused */
  enableAuthentication(target: EtcdTarget): Promise<void>;
  /** Idempotent: a retry completes an interrupted attempt. @throws CkeError EtcdUnavailable, EtcdRefused, InvalidRequest */
  ensureUser(input: EtcdTarget & { wanted: EtcdUser }): Promise<void>;
  /** Moves leadership to the member with the id `to`, unless it leads. @throws CkeError QuorumAtRisk, EtcdUnavailable, EtcdRefused */
  moveLeader(move: EtcdTarget & { to: string }): Promise<void>;
  /** Streams a snapshot from an in-sync voter into a file under `input.directory`, and verifies the file (W-10). */
  snapshot(input: EtcdTargetWithKnownMembers & SnapshotOptions): Promise<Snapshot>;
  /**
   * Reads one page of the keys under a prefix from an in-sync voter. Returns `query.mark(value)` in place of each value.
   * @throws CkeError EtcdUnavailable, EtcdRefused
   */
  page(query: EtcdTargetWithKnownMembers & { query: PageQuery }): Promise<Page>;
  close(): void;
}

export interface EtcdClustersOptions {
  /** Deadline of each call, in milliseconds; 2000 by default. */
  timeoutMs?: number;
}

/** After a leadership transfer, the leader is checked up to `leaderChecks` times, `pauseMs` milliseconds apart. */
const [leaderChecks, pauseMs] = [10, 100];

/** How long the authentication status `enabled` is cached. Every AuthStatus call adds an entry to etcd's Raft log. */
const authStatusCacheMs = 300_000;

export function createEtcdClusters({ timeoutMs = 2_000 }: EtcdClustersOptions = {}): EtcdClusters {
  const gateways = createEtcdGateways({ timeoutMs });
  const observer = { gateways, prober: createProber() };
  const authSeenEnabledAt = new Map<string, number>();
  const syncTracker = createSyncTracker();

  const authenticationOf = async (target: EtcdTarget, etcd: ObservedEtcd) => {
    const key = `${target.cluster} ${etcd.clusterId}`;
    if (Date.now() - (authSeenEnabledAt.get(key) ?? 0) < authStatusCacheMs) return 'enabled';
    const state = await authenticationState(syncedGateway(target, etcd));
    if (state === 'enabled') authSeenEnabledAt.set(key, Date.now());
    return state;
  };
  const syncedGateway = (target: EtcdTarget, etcd: ObservedEtcd): EtcdGateway => {
    const syncedLeader = etcd.members.find(
      ({ role, sync, leader }) => role === 'voter' && sync === 'synced' && leader === 'leader',
    );
    const member = syncedLeader ?? etcd.members.find(({ role, sync }) => role === 'voter' && sync === 'synced');
    const endpoint = member && clientUrlOf(member);
    if (endpoint === undefined) throw etcdUnavailableError(target.cluster, 'none of its voters is in sync');
    return gateways.at(target, endpoint);
  };
  const observe = async (target: EtcdTargetWithKnownMembers): Promise<EtcdObservation> => {
    const etcd = await observeMembers(observer, target);
    const tracked = syncTracker.note(target.cluster, etcd);
    if (
      tracked.state === 'unobservable' ||
      !tracked.members.some(({ role, sync }) => role === 'voter' && sync === 'synced')
    )
      return tracked;
    return { ...tracked, authentication: await authenticationOf(target, tracked) };
  };
  /** Observes the members afresh. Throws EtcdUnavailable if etcd is unobservable. */
  const observeOrThrow = async (target: EtcdTargetWithKnownMembers): Promise<ObservedEtcd> => {
    const etcd = await observeMembers(observer, target);
    if (etcd.state === 'unobservable') throw etcdUnavailableError(target.cluster, etcd.because);
    return etcd;
  };

  return {
    observe,
    statuses: (target) =>
      Promise.all(
        target.nodes.map(async ({ name: node, address }) => {
          const gateway = gateways.at(target, clientUrl(address));
          const status = await gateway.status().catch(() => undefined);
          return { node, ...(status && { status }) };
        }),
      ),
    async withDataVersions({ credentials }, observation) {
      if (observation.state === 'unobservable') return observation;
      const members = observation.members.map(async (member) => {
        const endpoint = clientUrlOf(member);
        const dataVersion = endpoint && (await dataVersionOf({ endpoint, credentials, timeoutMs }));
        return { ...member, ...(dataVersion !== undefined && { dataVersion }) };
      });
      return { ...observation, members: await Promise.all(members) };
    },
    async enableAuthentication(target) {
      await asCkeError(
        target.cluster,
        'set up authentication',
        setUpAuthentication(syncedGateway(target, await observeOrThrow(target))),
      );
    },
    async ensureUser({ wanted, ...target }) {
      const gateway = syncedGateway(target, await observeOrThrow(target));
      await asCkeError(target.cluster, `create the user ${wanted.user}`, ensureEtcdUser(gateway, wanted));
    },
    async moveLeader({ to, ...target }) {
      const before = await observeOrThrow(target);
      const leader = leaderOf(before);
      if (leader?.id === to) return;
      requireAllowed(mayMoveLeader({ etcd: before, to }), `move the leadership of etcd of ${target.cluster}`);
      const endpoint = leader && clientUrlOf(leader);
      if (endpoint === undefined) throw etcdUnavailableError(target.cluster, 'it has no reachable leader');
      await asCkeError(target.cluster, 'move its leadership', gateways.at(target, endpoint).moveLeader(to));
      for (let check = 0; check < leaderChecks; check++) {
        if (leaderOf(await observeOrThrow(target))?.id === to) return;
        await sleep(pauseMs);
      }
      throw etcdUnavailableError(
        target.cluster,
        `member ${to} did not become the leader after the leadership transfer`,
      );
    },
    async snapshot(input) {
      const etcd = await observeOrThrow(input);
      // A snapshot slows its member down. Prefer a follower, since every write waits for the leader.
      const voters = etcd.members.filter(({ role, sync }) => role === 'voter' && sync === 'synced');
      const member = voters.find(({ leader }) => leader === 'follower') ?? voters[0];
      const endpoint = member && clientUrlOf(member);
      if (endpoint === undefined) throw etcdUnavailableError(input.cluster, 'none of its voters is in sync');
      const gateway = gateways.at(input, endpoint);
      const { revision } = await asCkeError(input.cluster, 'report its revision', gateway.status());
      // If counting fails, the snapshot is still valid. Only restore drills (test restores of a snapshot) need the key counts.
      const keys = await gateway.countKeys(revision).catch(() => undefined);
      const alarms = [...new Set(etcd.members.flatMap((one) => one.alarms))];
      const { clusterId } = etcd;
      return takeSnapshot({ ...input, endpoint, clusterId, revision, ...(keys && { keys }), alarms });
    },
    async page({ query, ...target }) {
      const gateway = syncedGateway(target, await observeOrThrow(target));
      return asCkeError(target.cluster, 'read its keys', gateway.page(query));
    },
    ...createMembershipClient({
      observe: observeOrThrow,
      gatewayOf: (target, member) => gateways.at(target, clientUrlOf(member) ?? ''),
      syncedGateway,
    }),
    close: () => gateways.close(),
  };
}

/** Prefix of all keys that the API server keeps in etcd. */
const kubernetesKeyPrefix = '/registry/';

/**
 * Creates the etcd users root and kube-apiserver, and enables authentication. Both users have no password; they log in by the common name
 * of their certificate. The function is idempotent, and completes an interrupted attempt.
 * @throws EtcdCallError
 */
async function setUpAuthentication(gateway: EtcdGateway): Promise<void> {
  await ensureRole(gateway, 'root', []);
  await ensureRole(gateway, 'kube-apiserver', [{ may: 'Readwrite', prefix: kubernetesKeyPrefix }]);
  await ensureUser(gateway, 'root', ['root']);
  // The API server needs the role root, because it compacts etcd and only that role may compact.
  await ensureUser(gateway, 'kube-apiserver', ['kube-apiserver', 'root']);
  const { enabled } = await gateway.auth((auth) => auth.authStatus());
  if (!enabled) await gateway.auth((auth) => auth.authEnable());
}

async function authenticationState(gateway: EtcdGateway): Promise<'enabled' | 'disabled' | 'unknown'> {
  try {
    const { enabled } = await gateway.auth((auth) => auth.authStatus());
    return enabled ? 'enabled' : 'disabled';
  } catch (error) {
    if (error instanceof EtcdCallError) return 'unknown';
    throw error;
  }
}

interface MemberConnection {
  /** Client URL, such as `https://10.0.0.11:2379`. */
  endpoint: string;
  credentials: EtcdCredentials;
  timeoutMs: number;
}

const sizeLimit = { maxBytes: 64 * 1024, tooLong: () => new Error('the answer is too long') };

/**
 * Returns the member's storage version, such as `3.7.0`: the oldest etcd version that can read its data. Returns undefined if the member
 * reports none or can't be reached. The value comes from `/version`, because the etcd library drops this field from a member's status.
 */
async function dataVersionOf({ endpoint, credentials, timeoutMs }: MemberConnection): Promise<string | undefined> {
  try {
    const request = { tls: credentials, timeoutMilliseconds: timeoutMs, ...sizeLimit };
    const { text } = await sendRequest(`${endpoint}/version`, request);
    return /"storage":"(\d+\.\d+\.\d+)"/u.exec(text)?.[1];
  } catch {
    return undefined;
  }
}

/**
 * Creates a user and a role that may read and write the keys under the prefix. The user has no password and authenticates by the common
 * name of a certificate. Idempotent: a retry completes an interrupted attempt. A call with another prefix adds that prefix to the role.
 * @throws EtcdCallError
 * @throws CkeError InvalidRequest if the prefix would expose Kubernetes' keys, or if the role is reserved, such as `root`
 */
async function ensureEtcdUser(gateway: EtcdGateway, wanted: EtcdUser): Promise<void> {
  requireSafeEtcdUser(wanted);
  const { user, role, prefix } = wanted;
  await ensureRole(gateway, role, [{ may: 'Readwrite', prefix }]);
  await ensureUser(gateway, user, [role]);
}
