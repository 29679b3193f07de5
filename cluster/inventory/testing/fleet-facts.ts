import type { NodeTemplate } from '../fleet-template.ts';
import type { Machine } from '../machine.ts';
import type { FleetFacts } from '../next-nodes.ts';

export const now = new Date('2026-06-01T00:00:00Z');

/** A healthy machine; its serial, address and rack are derived from `number`. */
export function machine(number: number, fields: Partial<Machine> = {}): Machine {
  return {
    serial: `S${String(number).padStart(5, '0')}`,
    address: `10.0.${Math.floor(number / 250)}.${(number % 250) + 1}`,
    role: 'cs',
    state: 'healthy',
    secondsInState: 3600,
    rack: number % 4,
    labels: {},
    ...fields,
  };
}

export function machines(count: number): Machine[] {
  return Array.from({ length: count }, (_, index) => machine(index));
}

export function template(role?: string): NodeTemplate {
  return {
    user: 'cke',
    labels: role === undefined ? {} : { 'cke.cybozu.com/role': role },
    annotations: {},
    taints: [],
  };
}

export function facts(fields: Partial<FleetFacts> = {}): FleetFacts {
  return {
    template: { controlPlane: template('cs'), workers: [template('cs')] },
    machines: machines(10),
    nodes: [],
    limits: { maximumRemovals: 5, minimumWorkersRate: 50 },
    controlPlaneCount: 3,
    nodeTaints: {},
    tolerations: [],
    now,
    ...fields,
  };
}
