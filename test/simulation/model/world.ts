import type { ApprovalRecord } from '../../../activities/approvals/approval-store.ts';
import type { Component } from '../../../cluster/components/component.ts';
import type { ComponentSpec } from '../../../cluster/components/spec.ts';
import type { Declaration } from '../../../cluster/declaration/declaration.ts';
import type { Version } from '../../../cluster/declaration/versions/versions.ts';
import type { ClusterRecords, ContainerObservation, EtcdRecord, KubernetesNode } from '../../../cluster/observation.ts';
import type { Endpoints } from '../../../cluster/resources/endpoint-slice.ts';
import type { InstalledSet } from './file-sets.ts';

/**
 * The true state of the model fleet, as opposed to the observed state.
 * Each schedule (a simulated sequence of events) mutates its own world.
 */
export interface World {
  /** The simulated time, in seconds. */
  now: number;
  random: Random;
  nextId: number;
  hosts: Map<string, Host>;
  etcd: ModelEtcdState;
  kubernetes: ModelKubernetesState;
  /** The content of the management etcd. Records are replaced instead of mutated, so values that were already read do not change. */
  records: ClusterRecords;
  /** The version of `records.etcd`. Each write increments it. */
  recordVersion: number;
  /** Approval requests and their answers, which are also stored in the management etcd. */
  approvals: ApprovalRecord[];
  epoch: number;
  /** Revision r is at index r - 1. */
  declarations: Declaration[];
  /** Parsed specs, cached by the text of their container label. The texts are long, and only a few are distinct. */
  specs: Map<string, ComponentSpec>;
  /** The nodes that a person has told the manager not to wait for. Their unavailability is expected, and is not a violation. */
  excludedNodes: Set<string>;
  /** Whether the schedule simulates the contents of the nodes' files. */
  files: 'assumed correct' | 'simulated';
  violations: Violation[];
  /** While faults are on, the response to a call may be lost. */
  faults: 'on' | 'off';
  /** A log of events, for debugging a failure. */
  trace: string[];
}

export interface Violation {
  property: string;
  because: string;
}

export type Random = () => number;

export interface Host {
  name: string;
  address: string;
  power: 'on' | 'off';
  /** The network link. `cut` means that the host is partitioned. */
  link: 'up' | 'cut';
  /** Whether the host has the helper container that installs and checks files (`cke-files`). */
  hasFileContainer: 'no' | 'yes';
  containers: Map<Component, ModelContainer>;
  /** etcd data directories by name. */
  directories: Map<string, EtcdDisk>;
  cniConfiguration?: string;
  /** The files that are installed for each component. Used only when `World.files` is 'simulated'. */
  fileSets: Map<Component, InstalledSet>;
}

export interface ModelContainer {
  id: string;
  component: Component;
  state: ContainerObservation['state'];
  startedAt: number;
  labels: Record<string, string>;
  /** The text of the spec, as stored in the container's label. */
  spec: string;
  restarts: number;
  exitCode: number;
  log: string[];
  /** Who stopped the container: the manager ('us'), a person, or nobody. */
  stoppedBy: 'nobody' | 'us' | 'a person';
  /** The file set that the container's process read at startup. */
  filesAtStart: InstalledSet | undefined;
  /** When the container was restarted and found other files than at its previous start. */
  restartedWithNewFilesAt?: number;
  /** Whether this kubelet has registered its node since it started. A kubelet registers only once per start. */
  registered: 'no' | 'yes';
}

/** An etcd data directory. `content` is what a process would find when starting on it. */
export interface EtcdDisk {
  content: 'empty' | 'data';
  memberId: string;
  token: string;
  /**
   * The index of the last log entry. The running process has that entry in memory; it is also on disk unless the directory was emptied.
   */
  index: number;
  /** Whether the directory was emptied while etcd was running. The process continues from memory until it exits. */
  emptied: 'no' | 'while running';
}

/** The true state of the etcd cluster, modelled as log indices only. Messages between members are not simulated. */
export interface ModelEtcdState {
  /** etcd's initial cluster token. Undefined until the first member has started. */
  token: string | undefined;
  members: ModelMember[];
  leader: string | undefined;
  /** Index of the last acknowledged write. */
  acknowledged: number;
  authentication: 'enabled' | 'disabled';
  /**
   * etcd's cluster version: the lowest version among the members. It is updated only while all members are up. An etcd of an older minor
   * version can't read the data.
   */
  clusterVersion?: Version;
}

export interface ModelMember {
  memberId: string;
  node: string;
  role: 'voter' | 'learner';
  /** A learner that was added and never came up has no name in the member list. */
  started: 'no' | 'yes';
}

export interface ModelKubernetesState {
  nodes: Map<string, KubernetesNode>;
  endpoints: Endpoints;
  etcdEndpoints: Endpoints;
  outdatedObjects: string[];
}

export function newestDeclaration(world: World): Declaration {
  const declaration = world.declarations.at(-1);
  if (declaration === undefined) throw new Error('the world has no declaration');
  return declaration;
}

/** Writes the etcd record and returns its new version. */
export function putEtcdRecord(world: World, record: EtcdRecord): number {
  world.records = { ...world.records, etcd: record };
  world.recordVersion += 1;
  return world.recordVersion;
}

export function hostOf(world: World, name: string): Host {
  const host = world.hosts.get(name);
  if (host === undefined) throw new Error(`the model has no host ${name}`);
  return host;
}

export const isReachable = ({ power, link }: Host): boolean => power === 'on' && link === 'up';

export function logTrace(world: World, text: string): void {
  world.trace.push(`${String(world.now).padStart(4)}s  ${text}`);
}

export function recordViolation(world: World, property: string, because: string): void {
  if (world.violations.some((known) => known.property === property)) return;
  world.violations.push({ property, because });
  logTrace(world, `VIOLATION ${property}: ${because}`);
}

/** A small seeded random number generator (mulberry32), so that a schedule runs identically on every machine. */
export function seededRandom(seed: number): Random {
  let state = seed >>> 0;
  return () => {
    state = (state + 0x6d2b79f5) >>> 0;
    let mixed = Math.imul(state ^ (state >>> 15), state | 1);
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 4294967296;
  };
}

export function specOf(world: World, { spec }: Pick<ModelContainer, 'spec'>): ComponentSpec {
  const cached = world.specs.get(spec);
  if (cached !== undefined) return cached;
  const parsed = JSON.parse(spec) as ComponentSpec;
  world.specs.set(spec, parsed);
  return parsed;
}
