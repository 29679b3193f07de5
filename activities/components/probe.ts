import { connect } from 'node:tls';
import type { Component } from '../../cluster/components/component.ts';
import { endpoint } from '../../cluster/components/endpoint.ts';
import { healthPortOf, type HealthPort } from '../../cluster/components/health-port.ts';
import type { Declaration, NodeDeclaration } from '../../cluster/declaration/declaration.ts';
import type { Health } from '../../cluster/observation.ts';
import { openResponse, type Route } from '../http.ts';
import type { LocalPortResult } from '../nodes/ssh/connection.ts';
import { asError } from '../nodes/ssh/dial.ts';

const probeMilliseconds = 3_000;

interface Probe {
  declaration: Declaration;
  node: NodeDeclaration;
  component: Component;
  /** The CA certificate that verifies the serving certificates of controller-manager and scheduler. */
  ca: string;
  /** Connects to a port that is reachable only from the node itself. */
  openLocalPort: (port: number) => Promise<LocalPortResult>;
}

/** Probes the health of a component on a node. Never throws. */
export async function probeComponent({ declaration, node, component, ca, openLocalPort }: Probe): Promise<Health> {
  const healthPort = healthPortOf(declaration, node, component);
  if (healthPort === undefined) return { state: 'healthy' };
  const url = `${healthPort.scheme}://${endpoint(node.address, healthPort.port)}${healthPort.path}`;
  if (healthPort.from === 'network') return requestHealth(url, healthPort, { tls: { ca } });
  try {
    const socket = await openLocalPort(healthPort.port);
    if (socket === 'nobody listens') return notListening(healthPort);
    // If sshd does not forward the port, a running component counts as healthy. The same applies to components without a health port.
    if (socket === 'not forwarded') return { state: 'healthy' };
    const { address: host } = node;
    const createConnection = () => (healthPort.scheme === 'https' ? connect({ socket, host, ca }) : socket);
    return await requestHealth(url, healthPort, { createConnection });
  } catch (error) {
    return { state: 'unknown', because: `port ${healthPort.port}: ${asError(error).message}` };
  }
}

async function requestHealth(url: string, healthPort: HealthPort, route: Route): Promise<Health> {
  try {
    const response = await openResponse(url, { ...route, timeoutMilliseconds: probeMilliseconds });
    const { statusCode: status } = response.resume();
    return status === 200
      ? { state: 'healthy' }
      : { state: 'unhealthy', because: `${healthPort.path} answers ${status}` };
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException;
    // A refused connection proves that nothing listens; a timeout proves nothing.
    if (code === 'ECONNREFUSED') return notListening(healthPort);
    return { state: 'unknown', because: `port ${healthPort.port}: ${code ?? message}` };
  }
}

const notListening = ({ port }: HealthPort): Health => ({
  state: 'unhealthy',
  because: `nothing listens on port ${port} yet`,
});
