import type { ApprovalReason } from '../../../cluster/declaration/maintenance.ts';
import { parseDeclaration } from '../../../cluster/declaration/parse/parse.ts';
import type { Declaration, NodeDeclaration } from '../../../cluster/declaration/declaration.ts';

/** How many nodes a simulated cluster has. Spare machines exist from the start, and may be added to the declaration later. */
export interface FleetShape {
  controlPlanes: number;
  workers: number;
  /** Machines that may become worker nodes. */
  spares: number;
  /** Machines that may become control planes. */
  spareControlPlanes: number;
  /** The initial version of Kubernetes. */
  kubernetes?: string;
  /** The initial version of etcd. Defaults to the etcd version for that Kubernetes version. */
  etcd?: string;
  /** How many nodes may be drained at the same time for a kubelet upgrade. */
  maxConcurrentDrains?: number;
  /** The risks that need a person's approval. By default, only data loss does. */
  approvals?: ApprovalReason[];
}

/** A declaration with nodes cp-1…, worker-1…. It omits the settings that the model ignores. */
export function declare({
  controlPlanes,
  workers,
  kubernetes = '1.34.4',
  etcd,
  maxConcurrentDrains = 0,
  approvals = ['data-loss'],
}: FleetShape): Declaration {
  const lines = [
    ...Array.from({ length: controlPlanes }, (_, index) =>
      nodeLine(`cp-${index + 1}`, 11 + index, ', control_plane: true'),
    ),
    ...Array.from({ length: workers }, (_, index) => nodeLine(`worker-${index + 1}`, 31 + index, '')),
  ];
  const text = `name: model
kubernetes_version: ${kubernetes}
images: {${etcd === undefined ? '' : `etcd: 'quay.io/coreos/etcd:v${etcd}'`}}
approvals: {required_for: [${approvals.join(', ')}]}
update_strategy: {rolling_replace: true, max_concurrent_drains: ${maxConcurrentDrains}}
nodes:
${lines.join('\n')}
service_subnet: 10.96.0.0/16
pod_subnet: 10.244.0.0/16
options:
  kubelet:
    cni_conf_file:
      name: 10-model.conflist
      content: '{"cniVersion": "0.4.0", "name": "model", "plugins": [{"type": "bridge", "subnet": "$POD_CIDR"}]}'
`;
  const parsed = parseDeclaration(text);
  if (parsed.outcome === 'refused') throw new Error(JSON.stringify(parsed.problems));
  return parsed.declaration;
}

function nodeLine(name: string, octet: number, extraFields: string): string {
  return `  - {address: 10.0.0.${octet}, hostname: ${name}, user: cke${extraFields}}`;
}

/** The declaration entry of a spare worker node. `number` counts from 0. */
export function spareWorker(declaration: Declaration, shape: FleetShape, number: number): NodeDeclaration {
  const [template] = declaration.nodes;
  if (template === undefined) throw new Error('the declaration has no nodes');
  const octet = 31 + shape.workers + number;
  const name = `worker-${shape.workers + number + 1}`;
  return {
    ...template,
    name,
    hostname: name,
    address: `10.0.0.${octet}`,
    control_plane: false,
    labels: {},
    taints: [],
  };
}

/** The declaration entry of a spare control plane. `number` counts from 0. */
export function spareControlPlane(declaration: Declaration, shape: FleetShape, number: number): NodeDeclaration {
  const [template] = declaration.nodes;
  if (template === undefined) throw new Error('the declaration has no nodes');
  const index = shape.controlPlanes + number;
  const name = `cp-${index + 1}`;
  return {
    ...template,
    name,
    hostname: name,
    address: `10.0.0.${11 + index}`,
    control_plane: true,
    labels: {},
    taints: [],
  };
}

/** A flag that every component rejects in the model: the process exits immediately with an error message. */
export const badFlag = '--no-such-flag=true';

/** The components whose `extra_args` the simulation may edit, named as in the declaration's `options`. */
export const editableComponents = [
  'kube-scheduler',
  'kube-api',
  'kube-controller-manager',
  'kubelet',
  'kube-proxy',
  'rivers',
  'etcd-rivers',
  'etcd',
] as const;

export type EditableComponent = (typeof editableComponents)[number];

/** A copy of the declaration with different extra arguments for one component. */
export function withExtraArgs(declaration: Declaration, component: EditableComponent, args: string[]): Declaration {
  const options = { ...declaration.options, [component]: { ...declaration.options[component], extra_args: args } };
  return { ...declaration, options };
}

export function withTierLabel(declaration: Declaration, nodeName: string, value: string): Declaration {
  const nodes = declaration.nodes.map((node) =>
    node.name === nodeName ? { ...node, labels: { ...node.labels, tier: value } } : node,
  );
  return { ...declaration, nodes };
}
