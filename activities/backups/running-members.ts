import { etcdNodes } from '../../cluster/etcd/etcd-nodes.ts';
import type { Declaration } from '../../cluster/declaration/declaration.ts';
import { knownNode } from '../../cluster/declaration/enrolled.ts';
import { controlPlaneNames } from '../../cluster/declaration/nodes.ts';
import { CkeError } from '../../cluster/errors.ts';
import { shellWord } from '../../cluster/nodes/needs/unmet-requirement.ts';
import type { Nodes } from '../nodes/nodes.ts';
import { nodeTarget } from '../nodes/target.ts';
import type { Store } from '../store/store.ts';

interface MemberDeps {
  store: Pick<Store, 'records'>;
  nodes: Pick<Nodes, 'docker'>;
}

/** A declared control plane that can't be queried, and why. */
export interface UnreachableControlPlane {
  name: string;
  error: unknown;
}

export interface RunningMembers {
  /** Nodes on which etcd runs. Also includes unreachable former control planes, unless they were reported as lost. */
  running: string[];
  /** Declared control planes that could not be queried. */
  silent: UnreachableControlPlane[];
}

/**
 * Checks whether etcd is running on each declared or former control plane. `lost` names the machines that an operator has reported as
 * permanently lost.
 */
export async function runningMembers(
  { store, nodes }: MemberDeps,
  declaration: Declaration,
  lost: readonly string[],
): Promise<RunningMembers> {
  const records = await store.records.all(declaration.name);
  const declaredControlPlanes = new Set(controlPlaneNames(declaration));
  const unreachable: UnreachableControlPlane[] = [];
  const states = await Promise.all(
    etcdNodes(declaration, records).map(async ({ name }) => {
      const node = knownNode(declaration, name, records.nodes);
      if (node === undefined) return [];
      try {
        const container = await nodes.docker(nodeTarget(declaration, node)).inspect('etcd');
        return container?.state === 'running' ? [name] : [];
      } catch (error) {
        if (declaredControlPlanes.has(name)) unreachable.push({ name, error });
        // An unreachable former control plane may still be part of a quorum. So it counts as running, unless it was reported as lost.
        return declaredControlPlanes.has(name) || lost.includes(name) ? [] : [name];
      }
    }),
  );
  return { running: states.flat(), silent: unreachable };
}

/**
 * Builds the error for a restore that is blocked by unreachable control planes. The error names them, and explains how to continue
 * without them.
 */
export function unreachableControlPlanesError(
  cluster: string,
  unreachable: readonly UnreachableControlPlane[],
  lost: readonly string[],
): CkeError {
  const reportedLost = unreachable.find(({ name }) => lost.includes(name));
  if (reportedLost !== undefined) return lostNodeDeclaredError(reportedLost.name, lost);
  const complaints = unreachable.flatMap(({ error }) => (error instanceof CkeError ? [error.complaint] : []));
  const [{ code, fix } = { code: 'NodeUnreachable' as const, fix: undefined }] = complaints;
  const reasons = unreachable.map(({ name, error }) => (error instanceof Error ? error.message : name)).toSorted();
  const flags = `--lost ${unreachable
    .map(({ name }) => shellWord(name))
    .toSorted()
    .join(' ')}`;
  return new CkeError({
    code,
    message: `etcd of ${cluster} can't be recreated without all declared control planes: ${reasons.join('; ')}`,
    fix: `${fix ?? 'bring them back'}. If a machine is gone for good, remove it from cluster.yaml; cke-client apply cluster.yaml ${flags}; then repeat this command with ${flags}`,
    remedy: complaints.some(({ remedy }) => remedy === 'never') ? 'never' : 'retry',
  });
}

function lostNodeDeclaredError(node: string, lost: readonly string[]): CkeError {
  return new CkeError({
    code: 'InvalidRequest',
    message: `${node} is listed in --lost, but is still declared as a control plane: etcd would not start without it`,
    node,
    fix: `take the lost machines out of cluster.yaml, or declare new ones instead; cke-client apply cluster.yaml --lost ${lost.join(' ')}; then repeat this command`,
    remedy: 'never',
  });
}
