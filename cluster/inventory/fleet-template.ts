import type { Taint } from '../declaration/service-options.ts';
import type { Machine } from './machine.ts';

/** The label by which a node template selects machines of one role, as in Cybozu's CKE. */
export const roleLabel = 'cke.cybozu.com/role';

/** The settings that all nodes of one kind share. The fields are those of an entry of `nodes` in cluster.yaml. */
export interface NodeTemplate {
  user: string;
  labels: Record<string, string>;
  annotations: Record<string, string>;
  taints: Taint[];
  pool?: string;
  ssh?: { port?: number };
}

export interface FleetTemplate {
  controlPlane: NodeTemplate;
  workers: NodeTemplate[];
}

/** Whether a template applies to a machine. A template without a role label applies to all machines. */
export function templateMatches({ labels }: NodeTemplate, { role }: Machine): boolean {
  const wanted = labels[roleLabel] ?? '';
  return wanted === '' || wanted === role;
}
