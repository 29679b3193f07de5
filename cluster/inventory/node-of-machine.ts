import type { Taint } from '../declaration/service-options.ts';
import { roleLabel, type NodeTemplate } from './fleet-template.ts';
import type { Machine, MachineState } from './machine.ts';

/** An entry of `nodes` in cluster.yaml. */
export interface NodeEntry {
  address: string;
  control_plane?: boolean;
  [field: string]: unknown;
}

export const stateTaintKey = 'cke.cybozu.com/state';

const stateTaints: Partial<Record<MachineState, Taint[]>> = {
  unreachable: [{ key: stateTaintKey, value: 'unreachable', effect: 'NoSchedule' }],
  retiring: [{ key: stateTaintKey, value: 'retiring', effect: 'NoExecute' }],
  retired: [{ key: stateTaintKey, value: 'retired', effect: 'NoExecute' }],
};

/**
 * Builds the node entry for a machine. The entry has the same labels, annotations and taints as in Cybozu's original CKE, because
 * users' schedulers and scripts rely on them.
 */
export function nodeOfMachine(machine: Machine, template: NodeTemplate, role: 'control plane' | 'worker'): NodeEntry {
  const { address, hostname, state } = machine;
  const { user, labels, annotations, taints, pool, ssh } = template;
  const allTaints = [...taints, ...(stateTaints[state] ?? [])];
  return {
    address,
    ...(hostname !== undefined && { hostname }),
    user,
    ...(role === 'control plane' && { control_plane: true }),
    ...(pool !== undefined && { pool }),
    ...(ssh?.port !== undefined && { ssh: { port: ssh.port } }),
    labels: { ...machine.labels, ...labels, ...labelsOf(machine), ...(role === 'control plane' && controlPlaneLabels) },
    annotations: { ...annotations, ...annotationsOf(machine) },
    ...(allTaints.length > 0 && { taints: allTaints }),
  };
}

const controlPlaneLabels = {
  'node-role.kubernetes.io/master': 'true',
  'node-role.kubernetes.io/control-plane': 'true',
};

function labelsOf({ role, rack, indexInRack, registeredAt, retiresAt }: Machine): Record<string, string> {
  const [registered, retires] = [utc(registeredAt), utc(retiresAt)];
  return {
    ...(role !== undefined && { [roleLabel]: role, [`node-role.kubernetes.io/${role}`]: 'true' }),
    ...(rack !== undefined && { 'cke.cybozu.com/rack': String(rack), 'topology.kubernetes.io/zone': `rack${rack}` }),
    ...(indexInRack !== undefined && { 'cke.cybozu.com/index-in-rack': String(indexInRack) }),
    ...(registered !== undefined && { 'cke.cybozu.com/register-month': registered.slice(0, 7) }),
    ...(retires !== undefined && {
      'cke.cybozu.com/retire-month': retires.slice(0, 7),
      'cke.cybozu.com/retire-year': retires.slice(0, 4),
    }),
  };
}

function annotationsOf({ serial, registeredAt, retiresAt }: Machine): Record<string, string> {
  const [registered, retires] = [utc(registeredAt), utc(retiresAt)];
  return {
    'cke.cybozu.com/serial': serial,
    ...(registered !== undefined && { 'cke.cybozu.com/register-date': registered }),
    ...(retires !== undefined && { 'cke.cybozu.com/retire-date': retires }),
  };
}

/** Formats a time as the original CKE does, without fractions of a second: `2026-01-31T00:00:00Z`. */
const utc = (time: string | undefined): string | undefined =>
  time === undefined ? undefined : `${new Date(time).toISOString().slice(0, -5)}Z`;
