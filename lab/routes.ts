import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { z } from 'zod';
import { run } from './command.ts';
import type { RunResult } from './command.ts';
import { LabError } from './errors.ts';
import { linkState } from './network.ts';
import { nodePid, runInside } from './node/machine.ts';
import { runningProcess } from './processes.ts';
import { writeAtomically } from './state.ts';
import type { LabPaths, LabRecord, NodeContext } from './state.ts';
import { sshCommand } from './virtual-machine/ssh.ts';

const podCidrsSchema = z.record(z.string(), z.string());

/** Pod CIDR by the node's name. */
export type PodCidrs = Readonly<z.infer<typeof podCidrsSchema>>;

export interface SetRoutesOptions {
  readonly lab: LabRecord;
  readonly paths: LabPaths;
  /** Runs kubectl with the lab's kubeconfig. */
  readonly kubectl: (args: readonly string[]) => Promise<RunResult>;
  /** Read from the Kubernetes Nodes when absent. */
  readonly podCidrs?: PodCidrs | undefined;
}

/**
 * Sets the routes that a data centre's network would provide: on the host and on every node, each pod CIDR is routed via the node that
 * owns it. The routes are saved, so that they survive a power cycle. Returns the pod CIDRs that were routed. Throws LabError when
 * Kubernetes cannot be queried.
 */
export async function setRoutes({ lab, paths, kubectl, podCidrs }: SetRoutesOptions): Promise<PodCidrs> {
  const wanted = podCidrs ?? (await queryPodCidrs(kubectl));
  const cidrsByNode = Object.fromEntries(
    lab.nodes.flatMap(({ name, address }) => {
      const cidr = wanted[name] ?? wanted[address];
      return cidr === undefined ? [] : [[name, cidr] as const];
    }),
  );
  writeAtomically(routesFile(paths), JSON.stringify(cidrsByNode));
  await applyHostRoutes(lab, cidrsByNode);
  await Promise.all(lab.nodes.map((node) => applyNodeRoutes({ lab, paths, node }, cidrsByNode)));
  return cidrsByNode;
}

/** Sets the host's own routes to all pods, so that a person can reach them. */
export async function applyHostRoutes(lab: LabRecord, podCidrs: PodCidrs): Promise<void> {
  for (const { name, address } of lab.nodes) {
    const cidr = podCidrs[name];
    if (cidr !== undefined) await run('ip', ['route', 'replace', cidr, 'via', address, 'dev', lab.bridge]);
  }
}

/** Sets one node's routes to the pods of the other nodes. Does nothing if the node is off, or is a partitioned virtual machine. */
export async function applyNodeRoutes(context: NodeContext, podCidrs: PodCidrs): Promise<void> {
  const { lab, paths, node } = context;
  const lines = lab.nodes
    .filter(({ name }) => name !== node.name && podCidrs[name] !== undefined)
    .map(({ name, address }) => `route replace ${podCidrs[name]} via ${address}\n`);
  if (lines.length === 0) return;
  const [pid, argv, input] = [nodePid(context), ['ip', '-batch', '-'], lines.join('')];
  if (pid !== undefined) await runInside(pid, argv, input);
  if (node.machine && runningProcess(paths.record(`node-${node.name}`)) && (await linkState(node.link)) === 'up') {
    const [command, ...args] = sshCommand(context, argv);
    await run(command, args, { input });
  }
}

/** Returns the routes that `setRoutes` last saved. */
export function readRoutes(paths: LabPaths): PodCidrs {
  try {
    return podCidrsSchema.parse(JSON.parse(readFileSync(routesFile(paths), 'utf8')));
  } catch {
    return {};
  }
}

function routesFile(paths: LabPaths): string {
  return join(paths.directory, 'routes.json');
}

async function queryPodCidrs(kubectl: SetRoutesOptions['kubectl']): Promise<PodCidrs> {
  const template = '{range .items[*]}{.metadata.name} {.spec.podCIDR}{"\\n"}{end}';
  const { code, stdout, stderr } = await kubectl(['get', 'nodes', '-o', `jsonpath=${template}`]);
  if (code !== 0) {
    throw new LabError({
      what: 'the pod CIDRs of the nodes are not known',
      why: stderr.trim(),
      fix: 'write a kubeconfig (cke-client kubeconfig > "$KUBECONFIG"), or give NODE=CIDR pairs',
    });
  }
  const pairs = stdout.split('\n').map((line) => line.trim().split(' '));
  return Object.fromEntries(pairs.flatMap(([name, cidr]) => (name && cidr ? [[name, cidr] as const] : [])));
}
