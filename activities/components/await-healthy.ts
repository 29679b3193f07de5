import { setTimeout as sleep } from 'node:timers/promises';
import { Context } from '@temporalio/activity';
import type { Health } from '../../cluster/observation.ts';
import type { ComponentMandate } from '../../cluster/reconcile/mandates.ts';
import type { NodeActivities } from '../../cluster/reconcile/step-activities.ts';
import type { OwnCredentials } from '../access/own-credentials.ts';
import type { Kubernetes } from '../kubernetes/kubernetes.ts';
import type { InspectedContainer } from '../nodes/docker/container-calls.ts';
import type { NodeAccess, NodeLookup } from '../nodes/node-lookup.ts';
import { pollDelayAfter } from './poll-delay.ts';
import { probeComponent } from './probe.ts';
import { crashLoopError, notRunningError, startupOf } from './startup.ts';

/** A component without a health endpoint counts as healthy if its container is running after this many inspections. */
const inspectionsUntilHealthy = 4;

interface HealthDeps {
  nodeLookup: NodeLookup;
  credentials: OwnCredentials;
  kubernetes: Pick<Kubernetes, 'probe'>;
  /**
   * How long the activity waits. If the component is still starting after this time, the activity succeeds, and the operation waits for
   * the component in its next rounds.
   */
  patienceMilliseconds?: number;
}

/**
 * Waits until a component is healthy. If the component keeps crashing, the activity fails early and reports the component's last log
 * lines. A component that is still starting at the timeout has not failed, because its machine may be slow or busy.
 */
export function awaitHealthyActivity(deps: HealthDeps): Pick<NodeActivities, 'awaitHealthy'> {
  const { patienceMilliseconds = 45_000 } = deps;
  return {
    async awaitHealthy(mandate) {
      const nodeAccess = await deps.nodeLookup.declared(mandate);
      const signal = Context.current().cancellationSignal;
      const began = Date.now();
      for (let inspections = 1; ; inspections += 1) {
        const container = await nodeAccess.docker.inspect(mandate.component);
        const health = await healthOf({ deps, nodeAccess, mandate, container, inspections });
        if (health.state === 'healthy') return;
        const startup = startupOf(container);
        const errorContext = { docker: nodeAccess.docker, node: mandate.node, component: mandate.component, container };
        if (startup === 'keeps crashing') throw await crashLoopError(errorContext);
        const waited = Date.now() - began;
        if (waited > patienceMilliseconds) {
          if (startup === 'starting') return;
          throw await notRunningError(errorContext, health.because);
        }
        await sleep(pollDelayAfter(waited), undefined, { signal });
      }
    },
  };
}

interface HealthInput {
  deps: HealthDeps;
  nodeAccess: NodeAccess;
  mandate: ComponentMandate;
  container: InspectedContainer | undefined;
  /** How many times the container has been inspected. */
  inspections: number;
}

async function healthOf({ deps, nodeAccess, mandate, container, inspections }: HealthInput): Promise<Health> {
  if (container === undefined) return { state: 'unhealthy', because: 'it is not there' };
  if (container.state !== 'running')
    return { state: 'unhealthy', because: container.startFailure ?? `it is ${container.state}` };
  const { declaration, node, openLocalPort } = nodeAccess;
  const credentials = await deps.credentials.kubernetes(declaration);
  if (mandate.component === 'kube-apiserver')
    return deps.kubernetes.probe({ cluster: declaration.name, address: node.address, credentials });
  if (mandate.component === 'etcd' || mandate.component.endsWith('rivers')) return healthByInspectionCount(inspections);
  return probeComponent({ declaration, node, component: mandate.component, ca: credentials.ca, openLocalPort });
}

function healthByInspectionCount(inspections: number): Health {
  return inspections >= inspectionsUntilHealthy
    ? { state: 'healthy' }
    : { state: 'unhealthy', because: 'it has just started' };
}
