import { MockActivityEnvironment } from '@temporalio/testing';
import { createNodes } from '../../activities/nodes/nodes.ts';
import { observeCluster } from '../../activities/reconcile/observe/observe-cluster.ts';
import { createQuietNodeCache } from '../../activities/reconcile/observe/quiet-nodes.ts';
import { operationActivities } from '../../activities/reconcile/operation.ts';
import { newSshKey } from '../../activities/access/vault/ssh-keys.ts';
import { watchActivities } from '../../activities/reconcile/watch.ts';
import type { Declaration } from '../../cluster/declaration/declaration.ts';
import { converged } from '../../cluster/reconcile/testing/fleet.ts';
import type { Facts } from '../../cluster/reconcile/facts.ts';
import type { Observation } from '../../cluster/observation.ts';
import { declareFleet } from './declare-fleet.ts';
import { fakeObserveDeps } from './from-memory.ts';
import type { HollowFleet } from './hollow-nodes.ts';

export interface FleetOptions {
  nodes: number;
  /** The maximum response time of a node, in milliseconds. `seed` determines each node's actual response time. */
  latency: number;
  seed: number;
  /** How many nodes, at the end of the list, accept connections but never respond. */
  silent: number;
  /** How many nodes, just before the silent ones in the list, refuse connections. */
  closed: number;
}

/** Describes a fleet that matches its declaration, except for the nodes that are down. */
export function fleetFixture({ nodes, silent, closed, ...timing }: FleetOptions): Facts & { fleet: HollowFleet } {
  const facts = converged(declareFleet(nodes));
  const { declaration, observation } = facts;
  const names = declaration.nodes.map(({ name }) => name);
  // A declaration must not contain loopback addresses, so they are substituted after parsing.
  const addresses = Object.fromEntries(declaration.nodes.map(({ name, address }) => [name, `127${address.slice(2)}`]));
  const down = {
    silent: names.slice(nodes - silent),
    closed: names.slice(nodes - silent - closed, nodes - silent),
  };
  return { ...facts, fleet: { addresses, observation, ...timing, ...down } };
}

export interface FleetObserver {
  observeAll: () => Promise<Observation>;
  /** Observes the fleet as a Temporal worker does after an event or in a later round: unchanged nodes come from the cache. */
  observeChanged: () => Promise<Observation>;
  /** Observes all worker nodes as a single share (the part of a fleet that one Temporal worker observes). Returns their digests. */
  lookAtShare: () => Promise<string[]>;
  /** Observes the fleet after Temporal workers have observed their shares. Skips the nodes that `digests` confirm as unchanged. */
  observeUnconfirmed: (digests: string[]) => Promise<Observation>;
  /** Follows the Docker events of all nodes until `close` is called, as a Temporal worker does in parallel with its observations. */
  watch: () => void;
  close: () => void;
}

/** Observes and watches a fleet as a Temporal worker does. The nodes are reached over SSH; everything else is faked in memory. */
export function createFleetObserver(
  { declaration: declared, observation, fleet }: Facts & { fleet: HollowFleet },
  port: number,
): FleetObserver {
  const declaration: Declaration = {
    ...declared,
    nodes: declared.nodes.map((node) => ({
      ...node,
      address: fleet.addresses[node.name] ?? '',
      ssh: { ...node.ssh, port },
    })),
  };
  const key = newSshKey('fleet');
  const pinned = new Map<string, string>();
  const nodes = createNodes({
    privateKey: async () => key,
    hostKeys: {
      get: async (_cluster, address) => pinned.get(address),
      pin: async (_cluster, address, line) => {
        pinned.set(address, line);
        return line;
      },
    },
  });
  const deps = fakeObserveDeps(nodes, observation);
  const environment = new MockActivityEnvironment();
  const untilAborted = ({ signal }: { signal: AbortSignal }) =>
    new Promise<void>((resolve) => signal.addEventListener('abort', () => resolve()));
  const quiet = createQuietNodeCache();
  const declarations = { get: async () => ({ declaration, revision: 1 }) };
  const activities = watchActivities({
    quiet,
    nodes,
    declarations,
    store: { ...deps.store, watch: untilAborted },
    watchSigningRequests: untilAborted,
    stopping: new AbortController().signal,
    pollClusterQueue: async () => undefined,
    wake: async () => undefined,
  });
  return {
    observeAll: () => observeCluster(deps, declaration, { lookAtNode: quiet.askAll }),
    observeChanged: () => observeCluster(deps, declaration, { lookAtNode: quiet.askChanged }),
    lookAtShare: () =>
      operationActivities({ store: {} as never, declarations, observe: deps, quiet }).lookAtShare({
        cluster: 'fleet',
        share: 0,
        shares: 1,
      }),
    observeUnconfirmed: (digests) => observeCluster(deps, declaration, { lookAtNode: quiet.askUnconfirmed(digests) }),
    watch: () => {
      const watch = () => activities.watchCluster({ cluster: 'fleet', begun: 'at first' });
      environment.run(watch).catch(() => undefined);
    },
    close: () => {
      environment.cancel();
      nodes.close();
    },
  };
}
