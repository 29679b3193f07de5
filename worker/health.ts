import { createServer, type Server } from 'node:http';
import { collectDefaultMetrics, Registry } from 'prom-client';
import { listenAt } from '../activities/manager/listen.ts';

/** Milliseconds between two samples of the event loop's delay. Each sample wakes the worker, which is idle most of the time. */
const eventLoopMonitoringPrecision = 20;

/** Creates the Prometheus registry with the default process metrics. Callers register further metrics in it. */
export function createRegistry(): Registry {
  const registry = new Registry();
  collectDefaultMetrics({ register: registry, eventLoopMonitoringPrecision });
  return registry;
}

interface HealthOptions {
  registry: Registry;
  address: string | undefined;
  isPolling: () => boolean;
}

/**
 * Serves /healthz (the worker is up and polling) and /metrics (Prometheus) at `host:port`. Does nothing without an address.
 * @throws CkeError SettingsInvalid if it can't listen there
 */
export async function serveHealth({ registry, address, isPolling }: HealthOptions): Promise<Server | undefined> {
  if (address === undefined) return undefined;
  const server = createServer((request, response) => {
    if (request.url === '/metrics') {
      void registry.metrics().then((text) => response.setHeader('content-type', registry.contentType).end(text));
      return;
    }
    const healthy = isPolling();
    response
      .writeHead(request.url === '/healthz' ? (healthy ? 200 : 503) : 404)
      .end(healthy ? 'ok\n' : 'not polling\n');
  });
  return listenAt(server, { setting: 'metrics.address', address });
}
