import { Context } from '@temporalio/activity';
import type { Declaration, NodeDeclaration } from '../../cluster/declaration/declaration.ts';
import { departedNodes } from '../../cluster/declaration/enrolled.ts';
import { isLargeCluster } from '../../cluster/reconcile/shares.ts';
import type { WatchActivities, WatchEvents, WatchStartKind } from '../contracts/operations.ts';
import type { AcceptedDeclarations } from './declarations.ts';
import { createAlarms, type Alarms } from './alarms.ts';
import { followNode } from './follow-node.ts';
import type { NodeDocker } from '../nodes/docker/docker.ts';
import type { Nodes } from '../nodes/nodes.ts';
import { keyOfTarget, nodeTarget } from '../nodes/target.ts';
import type { QuietNodeCache } from './observe/quiet-nodes.ts';
import type { Store } from '../store/store.ts';

export interface WatchDeps {
  store: Pick<Store, 'watch' | 'records'>;
  declarations: AcceptedDeclarations;
  nodes: Nodes;
  /** Cached observations of nodes; a Docker event on a node invalidates that node's entry. */
  quiet: QuietNodeCache;
  /** Raises an alarm (a request to wake the cluster's workflow) when an approved CertificateSigningRequest awaits its certificate. */
  watchSigningRequests: (watched: { cluster: string; alarms: Alarms; signal: AbortSignal }) => Promise<void>;
  /**
   * Makes this Temporal worker poll the cluster's own task queue and run the cluster's observations, until `signal` aborts. Never throws.
   */
  pollClusterQueue: (cluster: string, signal: AbortSignal) => Promise<void>;
  /** Aborts when this Temporal worker shuts down. The watch then ends without delaying the shutdown, and another worker takes over. */
  stopping: AbortSignal;
  /** Signals the cluster's long-running workflow. */
  wake: (cluster: string, because: string, events: WatchEvents) => Promise<void>;
}

/**
 * Watches the cluster's records in the management etcd (this program's own store) and the containers on its nodes. A change wakes the
 * cluster's workflow, so that the workflow does not wait for its next periodic check.
 */
export function watchActivities({
  store,
  declarations,
  nodes,
  quiet,
  watchSigningRequests,
  pollClusterQueue,
  stopping,
  wake,
}: WatchDeps): WatchActivities {
  return {
    async watchCluster({ cluster, begun }) {
      const { cancellationSignal, info } = Context.current();
      const signal = AbortSignal.any([cancellationSignal, stopping]);
      const alarms = createAlarms((because, events) => void wake(cluster, because, events).catch(() => undefined));
      const updateFollowedNodes = followNodes({
        nodes,
        quiet,
        signal,
        alarms,
        begun: info.attempt > 1 ? 'again' : begun,
      });
      let taskQueuePolling: Promise<void> | undefined;
      const refresh = async () => {
        try {
          const { declaration } = await declarations.get(cluster, 'latest');
          const { nodes: onRecord } = await store.records.all(cluster);
          updateFollowedNodes(declaration, [...declaration.nodes, ...departedNodes(declaration, onRecord)]);
          if (isLargeCluster(declaration)) taskQueuePolling ??= pollClusterQueue(cluster, signal);
        } catch {
          // Nothing is declared yet, or the management etcd is down. `store.watch` below triggers another `refresh` when a declaration
          // is stored or etcd is back.
        }
      };
      await refresh();
      void watchSigningRequests({ cluster, alarms, signal });
      await store.watch({
        cluster,
        signal,
        onChange: ({ what, because }) => {
          alarms.raise({ key: what, ...(what === 'declaration' && { kind: what }), because });
          void refresh();
        },
      });
      await taskQueuePolling;
    },
  };
}

interface FollowInput {
  nodes: Nodes;
  quiet: QuietNodeCache;
  signal: AbortSignal;
  alarms: Alarms;
  /** 'again' if this watch replaces an interrupted watch. In that case, events may have been missed. */
  begun: WatchStartKind;
}

type UpdateFollowedNodes = (declaration: Declaration, watchedNodes: readonly NodeDeclaration[]) => void;

/**
 * Keeps one stream of Docker events per node. Call the returned function with each new declaration. `watchedNodes` also includes removed
 * nodes that still await their cleanup, so that the cleanup starts as soon as such a node is reachable again.
 */
function followNodes({ nodes, quiet, signal, alarms, ...first }: FollowInput): UpdateFollowedNodes {
  const followed = new Map<string, AbortController>();
  let { begun } = first;
  return (declaration, watchedNodes) => {
    // A changed address, user or host key needs a new connection.
    const targets = new Map(
      watchedNodes.map((node) => nodeTarget(declaration, node)).map((target) => [keyOfTarget(target), target]),
    );
    for (const [key, controller] of followed) {
      if (targets.has(key)) continue;
      controller.abort();
      followed.delete(key);
    }
    for (const [key, target] of targets) {
      if (followed.has(key)) continue;
      const nodeController = new AbortController();
      followed.set(key, nodeController);
      const events: NodeDocker['events'] = (options) => nodes.docker(target).events(options);
      const nodeSignal = AbortSignal.any([signal, nodeController.signal]);
      void followNode({
        node: target.name,
        docker: { events },
        nextLogin: (until) => nodes.nextLogin(target, until),
        alarms,
        begun,
        signal: nodeSignal,
        onChange: quiet.follow(target, nodeSignal),
      });
    }
    begun = 'at first';
  };
}
