import { Gauge, type Registry } from 'prom-client';
import type { Declaration } from '../cluster/declaration/declaration.ts';
import type { Observation } from '../cluster/observation.ts';
import { machineName } from '../cluster/maintenance/repair.ts';

interface ObservedCluster {
  declaration: Declaration;
  observation: Observation;
}

/**
 * Registers gauges for node drains, and returns a function that updates them from this Temporal worker's latest observation of a cluster.
 * The gauges show three signs of a stuck drain: it began long ago, pod evictions were refused, or earlier attempts were abandoned.
 */
export function drainGauges(registry: Registry) {
  const gauge = (name: string, help: string, ...extraLabels: string[]) =>
    new Gauge({ name, help, labelNames: ['cluster', 'node', ...extraLabels], registers: [registry] });
  const start = gauge('cke_drain_start_timestamp_seconds', 'When the drain of a node began');
  const refused = gauge('cke_drain_refused_pods', 'Number of pods that the last attempt could not evict from a node');
  const firstRefused = gauge(
    'cke_drain_refused_pod_info',
    'Names the first pod that could not be evicted from a node; always 1',
    'pod',
  );
  const postponed = gauge(
    'cke_drain_postponements',
    'Number of abandoned attempts to drain a node for a reboot or a repair',
  );
  /** For each cluster, the functions that remove its exported series. */
  const seriesRemovers = new Map<string, (() => void)[]>();

  return ({ declaration, observation: { records } }: ObservedCluster): void => {
    const cluster = declaration.name;
    for (const removeSeries of seriesRemovers.get(cluster) ?? []) removeSeries();
    const setSeries = (metric: Gauge, value: number, where: { node: string; pod?: string }) => {
      const labels = { cluster, ...where };
      metric.set(labels, value);
      return () => metric.remove(labels);
    };
    const drains = Object.entries(records.drains ?? {}).flatMap(([node, drain]) => [
      setSeries(start, Date.parse(drain.since) / 1000, { node }),
      setSeries(refused, drain.refused.length, { node }),
      ...drain.refused.slice(0, 1).map(({ pod }) => setSeries(firstRefused, 1, { node, pod })),
    ]);
    const repairs = Object.values(records.repairs ?? {})
      .filter(({ over }) => over === undefined)
      .map((record) => [machineName(declaration, record.address), record] as const);
    const abandoned = [...Object.entries(records.reboots ?? {}), ...repairs].flatMap(([node, record]) =>
      record.postponed === undefined ? [] : [setSeries(postponed, record.postponed.times, { node })],
    );
    seriesRemovers.set(cluster, [...drains, ...abandoned]);
  };
}
