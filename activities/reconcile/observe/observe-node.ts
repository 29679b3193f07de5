import { createHash } from 'node:crypto';
import type { Authority } from '../../../cluster/certificates/certificate.ts';
import { components, type Component } from '../../../cluster/components/component.ts';
import { parseSpec } from '../../../cluster/components/drift.ts';
import { crashLoopRestarts } from '../../../cluster/components/rollout/placement.ts';
import { cniProgramDirectory } from '../../../cluster/components/specs/cni.ts';
import { etcdDataDirectory, etcdDataRoot } from '../../../cluster/components/specs/etcd.ts';
import type { Declaration, NodeDeclaration } from '../../../cluster/declaration/declaration.ts';
import { CkeError } from '../../../cluster/errors.ts';
import type {
  ClusterRecords,
  ContainerObservation,
  Health,
  NodeObservation,
  ObservedNode,
} from '../../../cluster/observation.ts';
import { readLabels } from '../../components/container-labels.ts';
import type { ListedContainer } from '../../nodes/docker/container-calls.ts';
import { fileContainerName } from '../../nodes/docker/container-names.ts';
import type { NodeDocker } from '../../nodes/docker/docker.ts';
import type { NodeFiles } from '../../nodes/files/files.ts';
import { damagedExitCode } from '../../nodes/files/publish-script.ts';
import { explainDamage } from './damage.ts';

/** A container with less uptime than this is inspected in detail, because it may be in a crash loop. */
const recentStartSeconds = 10;

/**
 * Uptime in seconds after which a running component counts as healthy without a probe (except etcd and kube-apiserver, which are always
 * probed). A later exit still shows in Docker's container list.
 */
export const assumeHealthySeconds = 60;

const maxLogLines = 8;

export interface NodeToObserve {
  declaration: Declaration;
  node: NodeDeclaration;
  records: ClusterRecords;
  docker: NodeDocker;
  files: () => NodeFiles;
  /** `as checked last` reports the result of the previous file check, and never starts a new check. */
  fileCheck: 'as checked last' | 'check when due';
  /** Whether to ask Docker for the version of the node's cgroups. */
  cgroups?: 'not asked for' | 'asked for';
  /** Returns all CA certificates of an authority, in PEM. Called only when a file is damaged. */
  authorityBundle: (authority: Authority) => Promise<string>;
  /** Probes the health of a running component. Docker does not know whether a component is healthy. */
  health: (component: Component, container: ListedContainer) => Promise<Health>;
}

/** Observes one node. In a steady state this takes a single request to Docker. Never throws. */
export async function observeNode(input: NodeToObserve): Promise<NodeObservation> {
  try {
    const { docker } = input;
    const listed = await docker.list();
    const found = await Promise.all(
      components.map(async (component) => {
        const container = listed.find(({ name }) => name === component);
        return container && ([component, await observeContainer({ input, docker, component, container })] as const);
      }),
    );
    return {
      state: 'observed',
      containers: Object.fromEntries(found.filter((one) => one !== undefined)),
      // The file container (the helper that installs and checks a node's files) exists only after the preflight check has passed.
      // Another cluster's file container does not count, so the check runs and rejects the node.
      preflight: hasOwnFileContainer(input.declaration, listed) ? 'passed' : 'unknown',
      etcdDirectory: await observeDirectory(input, listed),
      ...(await observeFiles(input, listed)),
      ...(await observeCniPrograms(input, listed)),
      ...(input.cgroups === 'asked for' && (await observeCgroups(docker))),
    };
  } catch (error) {
    return unreachable(input.node, error);
  }
}

function hasOwnFileContainer({ name: cluster }: Declaration, listed: ListedContainer[]): boolean {
  return listed.some(({ name, labels }) => name === fileContainerName && readLabels(labels).cluster === cluster);
}

function unreachable({ name }: NodeDeclaration, error: unknown): NodeObservation {
  if (!(error instanceof CkeError)) {
    const fix = 'cke-client doctor; if everything is ok there, this is a bug: please report the line above';
    return { state: 'unreachable', code: 'InvalidRequest', because: `${name}: ${String(error)}`, fix };
  }
  const { code, message, fix, node, slow } = error.complaint;
  // Suggest removing the node only if the node itself does not answer. If it is only slow, its bastion is down or Vault is sealed, the
  // node is not gone.
  const isNodeDown = code === 'NodeUnreachable' && node === name && slow === undefined;
  const fixes = [fix, isNodeDown && `if ${name} is gone for good, take it out of the declaration`].filter(Boolean);
  const kind = code === 'NodeUnreachable' && !isNodeDown && (slow ? 'slow' : 'bastion');
  return {
    state: 'unreachable',
    code,
    ...(kind && { kind }),
    because: message,
    ...(fixes.length > 0 && { fix: fixes.join('; ') }),
  };
}

/** Costs a request only on a node whose kubelet was started without the CNI programs. */
async function observeCniPrograms(
  { files }: NodeToObserve,
  listed: ListedContainer[],
): Promise<Pick<ObservedNode, 'cniPrograms'>> {
  if (listed.every(({ labels }) => readLabels(labels).cniPrograms === undefined)) return {};
  const { state } = await files().stat(`${cniProgramDirectory}/loopback`);
  return state === 'absent' ? { cniPrograms: 'missing' } : {};
}

/** `docker info` can hang even though the containers are healthy. In that case the cgroup version stays unknown. */
async function observeCgroups(docker: NodeDocker): Promise<Pick<ObservedNode, 'cgroupVersion'>> {
  const facts = await docker.facts().catch(() => undefined);
  return facts === undefined ? {} : { cgroupVersion: facts.cgroupVersion };
}

interface ContainerToObserve {
  input: NodeToObserve;
  docker: NodeDocker;
  component: Component;
  container: ListedContainer;
}

async function observeContainer({
  input,
  docker,
  component,
  container,
}: ContainerToObserve): Promise<ContainerObservation> {
  const { epoch, spec, certificates } = readLabels(container.labels);
  const { id, state, upSeconds, exitCode } = container;
  const health = await healthOf(input, component, container);
  const seen: ContainerObservation = {
    id,
    state,
    upSeconds,
    epoch,
    certificates,
    health,
    ...(spec !== undefined && { spec }),
    ...(exitCode !== undefined && { exitCode }),
  };
  if (health.state === 'healthy' && upSeconds >= recentStartSeconds) return seen;
  const details = await inspectInDetail(docker, id);
  const isCrashLooping =
    state === 'running' && upSeconds < recentStartSeconds && (details.restarts ?? 0) >= crashLoopRestarts;
  return {
    ...seen,
    ...details,
    ...(isCrashLooping && { health: { state: 'unhealthy', because: 'it keeps crashing' } }),
  };
}

async function healthOf(input: NodeToObserve, component: Component, container: ListedContainer): Promise<Health> {
  if (container.state !== 'running') return { state: 'unhealthy', because: `it is ${container.state}` };
  return input.health(component, container);
}

/** If Docker fails on this one container, the error takes the place of its log, and the other containers are still observed. */
async function inspectInDetail(docker: NodeDocker, id: string): Promise<Partial<ContainerObservation>> {
  const failures: string[] = [];
  const noteFailure = (error: unknown): undefined => {
    if (!(error instanceof CkeError) || error.complaint.code !== 'DockerFailed') throw error;
    const { message, got } = error.complaint;
    failures.push(got === undefined ? message : `${message}: ${got}`);
  };
  const [inspected, log = []] = await Promise.all([
    docker.inspect(id).catch(noteFailure),
    docker.logs(id, maxLogLines).catch(noteFailure),
  ]);
  const lastLog = [...log, ...failures];
  const lines = inspected?.startFailure === undefined ? lastLog : [...lastLog, inspected.startFailure];
  return { lastLog: lines, ...(inspected && { restarts: inspected.restarts, exitCode: inspected.exitCode }) };
}

/**
 * Reports damaged files. The file container checks the files and then exits. Docker's container list already shows the time and code of
 * that exit, so further requests are needed only if files are damaged, or if a new check is due.
 */
async function observeFiles(
  { declaration, node, files, fileCheck, authorityBundle }: NodeToObserve,
  listed: ListedContainer[],
): Promise<Pick<ObservedNode, 'damage'>> {
  const fileContainer = listed.find(({ name }) => name === fileContainerName);
  if (fileContainer?.exitedSecondsAgo === undefined) return {};
  const isDue =
    fileCheck === 'check when due' && fileContainer.exitedSecondsAgo >= fileCheckIntervalSeconds(declaration, node);
  if (!isDue && fileContainer.exitCode !== damagedExitCode) return {};
  const nodeFiles = files();
  const damage = isDue ? await nodeFiles.check() : await nodeFiles.damage();
  if (damage.length === 0) return {};
  const specs = listed.flatMap(({ labels }) => parseSpec(readLabels(labels).spec ?? '') ?? []);
  return {
    damage: await explainDamage({
      damage,
      specs: Object.fromEntries(specs.map((spec) => [spec.component, spec])),
      read: (path) => nodeFiles.readFile(path),
      authorityBundle,
      now: new Date(),
    }),
  };
}

/**
 * Seconds between two checks of a node's files. The declared interval is shortened by up to a third, based on a hash of the node's name.
 * This keeps nodes that were installed together from being checked at the same time.
 */
function fileCheckIntervalSeconds({ reconcile }: Declaration, { name }: NodeDeclaration): number {
  const jitter = createHash('sha256').update(name).digest().readUInt8(0) / 256;
  return reconcile.file_check_seconds * (1 - jitter / 3);
}

/**
 * Reads the state of etcd's data directory, but only if etcd is not running on the node. The state decides whether the member may be
 * started (W-05). While no bootstrap is recorded, `intact` means that a control plane holds the data of some member (W-04).
 */
async function observeDirectory(
  { declaration, node, records, files }: NodeToObserve,
  listed: ListedContainer[],
): Promise<'unknown' | 'absent' | 'empty' | 'intact'> {
  if (records.etcd.state === 'never') {
    const mayHoldData = node.control_plane && hasOwnFileContainer(declaration, listed);
    return mayHoldData && (await files().findMemberDirectory(etcdDataRoot(declaration))) ? 'intact' : 'unknown';
  }
  const membership = records.etcd.memberships[node.name];
  if (membership === undefined || listed.some(({ name, state }) => name === 'etcd' && state === 'running'))
    return 'unknown';
  if (!listed.some(({ name }) => name === fileContainerName)) return 'unknown';
  return files().directoryState(etcdDataDirectory(declaration, membership.directory));
}
