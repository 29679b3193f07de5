import Docker from 'dockerode';
import type { IssuedCertificate } from '../../../cluster/certificates/certificate.ts';
import { components } from '../../../cluster/components/component.ts';
import type { LabNode } from '../../../lab/node/controls.ts';
import { lab } from './harness.ts';
import { fromJson } from './json.ts';

export interface Container {
  readonly node: string;
  readonly name: string;
  readonly id: string;
  /** False for a crash-looping container between restarts, which Docker reports as both running and restarting. */
  readonly running: boolean;
  readonly startedAt: string;
  /** The process id, in the PID namespace of the node. */
  readonly pid: number;
  readonly command: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
}

/** A client for the node's Docker socket, which bypasses the program under test. */
export function dockerOf(node: LabNode): Docker {
  return new Docker({ socketPath: node.dockerSocket() });
}

export async function containerOn(node: LabNode, name: string): Promise<Container | undefined> {
  try {
    const { Id, State, Config, Path, Args } = await dockerOf(node).getContainer(name).inspect();
    return {
      node: node.name,
      name,
      id: Id,
      running: State.Running && !State.Restarting,
      startedAt: State.StartedAt,
      pid: State.Pid,
      command: [Path, ...Args],
      labels: Config.Labels,
    };
  } catch (error) {
    if (error instanceof Error && 'statusCode' in error && error.statusCode === 404) return undefined;
    throw error;
  }
}

/** Every container on these nodes (by default, all powered-on nodes), whether the program manages it or not. */
export async function allContainers(nodes: readonly LabNode[] = nodesThatAreOn()): Promise<Container[]> {
  const perNode = await Promise.all(
    nodes.map(async (node) => {
      const listed = await dockerOf(node).listContainers({ all: true });
      return Promise.all(listed.map(({ Names }) => containerOn(node, (Names[0] ?? '').slice(1))));
    }),
  );
  return perNode.flat().filter((one) => one !== undefined);
}

function nodesThatAreOn(): LabNode[] {
  return lab.nodes().filter((node) => node.pid() !== undefined);
}

/**
 * Container ids by `node/component`; compare two results to see what was replaced. The file container is left out, because it
 * serves no requests.
 */
export async function containerIds(): Promise<Record<string, string>> {
  const found = (await allContainers()).filter(({ name }) => components.some((component) => component === name));
  return Object.fromEntries(found.map(({ node, name, id }) => [`${node}/${name}`, id]));
}

/** The `node/name` of every container that was replaced, added or removed. */
export function changedContainers(
  before: Readonly<Record<string, string>>,
  after: Readonly<Record<string, string>>,
): string[] {
  const keys = new Set([...Object.keys(before), ...Object.keys(after)]);
  return [...keys].filter((key) => before[key] !== after[key]).sort();
}

/** Non-secret details of the certificates that a container was created with. */
export function certificatesOf({ labels }: Container): IssuedCertificate[] {
  return fromJson<IssuedCertificate[]>(labels['cke.certificates'] ?? '[]');
}
