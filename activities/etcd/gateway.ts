import type { Etcd3 } from 'etcd3';
import { fieldOf } from '../answer.ts';
import { openEtcdClient } from './client.ts';
import type { EtcdClientOptions } from './client.ts';
import { classifyEtcdError } from './failure.ts';
import type { EtcdFailure } from './failure.ts';
import { countKeys, type KeyCounts } from './key-counts.ts';

/** A member's own status. Ids and indexes are decimal strings. */
export interface MemberStatus {
  clusterId: string;
  memberId: string;
  leaderId: string;
  term: string;
  revision: string;
  appliedIndex: string;
  version: string;
  role: 'voter' | 'learner';
  /** Alarms of the whole cluster. */
  alarms: { memberId: string; alarm: string }[];
}

export interface ListedMember {
  id: string;
  name: string;
  peerUrls: string[];
  clientUrls: string[];
  role: 'voter' | 'learner';
}

export interface MemberList {
  clusterId: string;
  members: ListedMember[];
}

/** A failed call to etcd. `failure` classifies the error, so that the caller can decide whether to retry. */
export class EtcdCallError extends Error {
  readonly failure: EtcdFailure;
  readonly endpoint: string;

  constructor(endpoint: string, failure: EtcdFailure) {
    super(`${endpoint}: ${failure.because}`);
    this.name = 'EtcdCallError';
    this.failure = failure;
    this.endpoint = endpoint;
  }
}

/** Calls to one etcd member. Each is sent once, to this member only, and ends within its deadline. Throws EtcdCallError. */
export interface EtcdGateway {
  readonly endpoint: string;
  status(): Promise<MemberStatus>;
  /** Lists the members with a linearizable read, which succeeds only if this member has caught up with the quorum. */
  members(): Promise<MemberList>;
  addLearner(peerUrl: string): Promise<ListedMember>;
  promote(id: string): Promise<void>;
  remove(id: string): Promise<void>;
  moveLeader(to: string): Promise<void>;
  /** Manages users and roles, and enables authentication. */
  auth<T>(call: (client: Etcd3['auth']) => Promise<T>): Promise<T>;
  /** Reads one page of the keys under a prefix, in key order. The read is linearizable. */
  page(query: PageQuery): Promise<Page>;
  /** Counts the keys by prefix, such as `/registry/pods/`, at a revision (a decimal string). This member must have that revision. */
  countKeys(revision: string): Promise<KeyCounts>;
  close(): void;
}

export interface PageQuery {
  prefix: string;
  /** The last key of the previous page. */
  after?: string;
  limit: number;
  /** Reduces a value to the string that is returned for its key. The value itself is discarded. */
  mark: (value: Uint8Array) => string;
}

export interface Page {
  /** Each key, with the string that `PageQuery.mark` returned for its value. */
  entries: { key: string; mark: string }[];
  /** Number of keys in this page and all later pages. */
  left: number;
  /** Whether more keys follow this page. */
  more: 'yes' | 'no';
}

export function openEtcdGateway(options: EtcdClientOptions): EtcdGateway {
  const { endpoint } = options;
  const client = openEtcdClient(options);
  const withCallError = async <T>(call: Promise<T>): Promise<T> => {
    try {
      return await call;
    } catch (error) {
      throw new EtcdCallError(endpoint, classifyEtcdError(error));
    }
  };
  /** In gRPC an unset message is `null`, whatever the library's types say. Lists and plain values always have a value. */
  const withField = async <T>(field: keyof T & string, call: Promise<T>): Promise<T> => {
    const answer = await withCallError(call);
    if (fieldOf(answer, field)) return answer;
    const because = `its answer can't be read: the field ${field} is missing`;
    throw new EtcdCallError(endpoint, { kind: 'unknown', because });
  };
  return {
    endpoint,
    status: async () => statusOf(await withField('header', client.maintenance.status())),
    members: async () => {
      const { header, members } = await withField('header', client.cluster.memberList({ linearizable: true }));
      return { clusterId: header.cluster_id, members: members.map(listedMember) };
    },
    addLearner: async (peerUrl) =>
      listedMember(
        (await withField('member', client.cluster.memberAdd({ peerURLs: [peerUrl], isLearner: true }))).member,
      ),
    promote: async (id) => void (await withCallError(client.cluster.memberPromote({ ID: id }))),
    remove: async (id) => void (await withCallError(client.cluster.memberRemove({ ID: id }))),
    moveLeader: async (to) => void (await withCallError(client.maintenance.moveLeader({ targetID: to }))),
    auth: (call) => withCallError(call(client.auth)),
    page: async (query) => pageOf(query, await withCallError(rangeOf(client, query))),
    countKeys: (revision) => withCallError(countKeys(client, revision)),
    close: () => client.close(),
  };
}

type RangeResponse = Awaited<ReturnType<typeof rangeOf>>;

function rangeOf(client: Etcd3, { prefix, after, limit }: PageQuery) {
  // The range ends after all keys under the prefix. The prefix must end with "/", which is replaced by the next ASCII character, "0".
  const end = `${prefix.slice(0, -1)}0`;
  const start = after === undefined ? prefix : `${after}\0`;
  return client.getAll().inRange({ start, end }).limit(limit).exec();
}

function pageOf({ mark }: PageQuery, { kvs, more, count }: RangeResponse): Page {
  const entries = kvs.map(({ key, value }) => ({
    key: key.toString(),
    mark: mark(value),
  }));
  return { entries, left: Number(count), more: more ? 'yes' : 'no' };
}

type StatusResponse = Awaited<ReturnType<Etcd3['maintenance']['status']>>;
type MemberMessage = Awaited<ReturnType<Etcd3['cluster']['memberList']>>['members'][number];

function statusOf(answer: StatusResponse): MemberStatus {
  return {
    clusterId: answer.header.cluster_id,
    memberId: answer.header.member_id,
    leaderId: answer.leader,
    term: answer.raftTerm,
    revision: answer.header.revision,
    appliedIndex: answer.raftAppliedIndex,
    version: answer.version,
    role: answer.isLearner ? 'learner' : 'voter',
    alarms: answer.errors.flatMap(alarmOf),
  };
}

/** Parses an alarm in a status, such as `memberID:123 alarm:NOSPACE `. This saves a separate call to list alarms. */
function alarmOf(text: string): { memberId: string; alarm: string }[] {
  const [, memberId, alarm] = /memberID:(\d+)\s+alarm:(\w+)/u.exec(text) ?? [];
  return memberId === undefined || alarm === undefined ? [] : [{ memberId, alarm }];
}

function listedMember({ ID, name, peerURLs, clientURLs, isLearner }: MemberMessage): ListedMember {
  return { id: ID, name, peerUrls: peerURLs, clientUrls: clientURLs, role: isLearner ? 'learner' : 'voter' };
}
