import { Gauge, type Registry } from 'prom-client';
import type { Declaration } from '../cluster/declaration/declaration.ts';
import type { Observation } from '../cluster/observation.ts';
import { machineName } from '../cluster/repair.ts';

interface Look {
  declaration: Declaration;
  observation: Observation;
}

/**
 * Gauges of drains, based on this worker's latest observation of each cluster. A stuck drain is old, has pods whose eviction was refused,
 * or was given up before.
 */
export function drainGauges(registry: Registry) {
  const gauge = (name: string, help: string, ...more: string[]) =>
    new Gauge({ name, help, labelNames: ['cluster', 'node', ...more], registers: [registry] });
  const start = gauge('cke_drain_start_timestamp_seconds', 'When the drain of a node began');
  const refused = gauge('cke_drain_refused_pods', 'Pods of a node that could not be evicted at the last attempt');
  const firstRefused = gauge(
    'cke_drain_refused_pod_info',
    'Names the first pod of a node that could not be evicted; always 1',
    'pod',
  );
  const postponed = gauge('cke_drain_postponements', 'Drains before a reboot or a repair that were given up');
  /** By cluster: one function per exported series, which removes that series. */
  const shown = new Map<string, (() => void)[]>();

  return ({ declaration, observation: { records } }: Look): void => {
    const cluster = declaration.name;
    for (const takeAway of shown.get(cluster) ?? []) takeAway();
    const show = (one: Gauge, value: number, where: { node: string; pod?: string }) => {
      const labels = { cluster, ...where };
      one.set(labels, value);
      return () => one.remove(labels);
    };
    const drains = Object.entries(records.drains ?? {}).flatMap(([node, drain]) => [
      show(start, Date.parse(drain.since) / 1000, { node }),
      show(refused, drain.refused.length, { node }),
      ...drain.refused.slice(0, 1).map(({ pod }) => show(firstRefused, 1, { node, pod })),
    ]);
    const repairs = Object.values(records.repairs ?? {})
      .filter(({ over }) => over === undefined)
      .map((record) => [machineName(declaration, record.address), record] as const);
    const givenUp = [...Object.entries(records.reboots ?? {}), ...repairs].flatMap(([node, wish]) =>
      wish.postponed === undefined ? [] : [show(postponed, wish.postponed.times, { node })],
    );
    shown.set(cluster, [...drains, ...givenUp]);
  };
}
