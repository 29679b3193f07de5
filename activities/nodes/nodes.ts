import { etcdDataRoot } from '../../cluster/components/specs/etcd.ts';
import type { Declaration } from '../../cluster/declaration/declaration.ts';
import { authorizedKeys, type AuthorizedKeys } from './ssh/authorized-keys.ts';
import { createConnection, type LocalPortResult, type NodeConnection } from './ssh/connection.ts';
import { defaultDeadlines, type Deadlines } from './deadlines.ts';
import { createNodeDocker, type NodeDocker } from './docker/docker.ts';
import { createEngine, type Engine } from './docker/engine.ts';
import { createNodeFiles, type NodeFiles } from './files/files.ts';
import type { ConnectionDeps } from './ssh/login.ts';
import { createNodeHost, type NodeHost } from './machine.ts';
import { preflightNode } from './needs/preflight.ts';
import type { NodeDeclaration } from '../../cluster/declaration/declaration.ts';
import { createRefusedLogins } from './ssh/refused-logins.ts';
import { bastionTarget, keyOfTarget, nodeTarget, type NodeTarget } from './target.ts';
import { createCallQueue, type CallQueue } from './call-queue.ts';

/** Access to the nodes of all clusters. Each node has one SSH connection, which this process keeps open and reuses. */
export interface Nodes {
  docker(target: NodeTarget): NodeDocker;
  files(declaration: Declaration, node: NodeDeclaration): NodeFiles;
  /** Connects to a port that is reachable only from the node itself; see `NodeConnection`. */
  openLocalPort(target: NodeTarget, port: number): Promise<LocalPortResult>;
  /** Access to the machine itself, outside of its containers. */
  machine(declaration: Declaration, node: NodeDeclaration): NodeHost;
  /** Manages the authorized_keys file of our SSH user on a node or on the bastion. */
  authorizedKeys(declaration: Declaration, target: NodeTarget): AuthorizedKeys;
  /** Returns one sentence for each requirement that the node does not meet. Changes none of the node's own files or settings. */
  preflight(declaration: Declaration, node: NodeDeclaration, pull: (image: string) => Promise<void>): Promise<string[]>;
  /** Resolves when the next SSH login to this node succeeds, or when the signal aborts the wait. */
  nextLogin(target: NodeTarget, signal: AbortSignal): Promise<void>;
  /** Shortens the backoff that follows refused SSH logins to this cluster's nodes. Called when an operator may have fixed the cause. */
  shortenLoginBackoff(cluster: string): void;
  close(): void;
}

/** A connection is closed after this many milliseconds without a call: its node was probably removed from the declaration. */
const maxIdleMilliseconds = 60 * 60_000;

/**
 * Minimum time between two searches for unused connections. Without this limit, a newly started Temporal worker would search once for
 * each of the thousands of connections that it opens.
 */
const sweepMilliseconds = 60_000;

interface CachedConnection {
  /** The connection settings; see `keyOfTarget`. */
  key: string;
  usedAt: number;
  connection: NodeConnection;
  engine: Engine;
  docker: NodeDocker;
  /** Serialises the calls that access the node's files. */
  fileCallQueue: CallQueue;
}

export function createNodes(deps: ConnectionDeps & { deadlines?: Deadlines }): Nodes {
  const deadlines = deps.deadlines ?? defaultDeadlines;
  const refusedLogins = createRefusedLogins();
  const common = { ...deps, deadlines, refused: refusedLogins };
  const entries = new Map<string, CachedConnection>();
  let sweptAt = 0;
  const bastions = new Map<string, NodeConnection>();

  const bastionOf = (target: NodeTarget): NodeConnection | undefined => {
    if (target.bastion === undefined) return undefined;
    const key = JSON.stringify([target.cluster, target.bastion]);
    const connection =
      bastions.get(key) ?? createConnection({ ...common, target: bastionTarget(target, target.bastion) });
    bastions.set(key, connection);
    return connection;
  };

  const open = (target: NodeTarget, key: string): CachedConnection => {
    const bastion = bastionOf(target);
    const connection = createConnection({ ...common, target, ...(bastion && { bastion }) });
    const engine = createEngine(connection, deadlines);
    return {
      key,
      usedAt: Date.now(),
      connection,
      engine,
      docker: createNodeDocker(engine),
      fileCallQueue: createCallQueue(),
    };
  };

  const entryOf = (target: NodeTarget): CachedConnection => {
    const name = `${target.cluster}/${target.name}`;
    const key = keyOfTarget(target);
    const cached = entries.get(name);
    if (cached?.key === key) {
      cached.usedAt = Date.now();
      return cached;
    }
    if (cached) closeEntry(cached);
    if (Date.now() - sweptAt > sweepMilliseconds) {
      closeUnused(entries);
      sweptAt = Date.now();
    }
    const fresh = open(target, key);
    entries.set(name, fresh);
    return fresh;
  };

  return {
    docker: (target) => entryOf(target).docker,
    files(declaration, node) {
      const { engine, fileCallQueue } = entryOf(nodeTarget(declaration, node));
      const options = {
        image: declaration.images.rivers,
        cluster: declaration.name,
        directories: [etcdDataRoot(declaration)],
      };
      return createNodeFiles(engine, options, fileCallQueue);
    },
    machine(declaration, node) {
      const { connection, engine } = entryOf(nodeTarget(declaration, node));
      return createNodeHost(connection, engine, declaration.images.rivers);
    },
    openLocalPort: (target, port) => entryOf(target).connection.openLocalPort(port),
    authorizedKeys({ ssh }, target) {
      const bastion = bastionOf(target);
      const connectWithKey = (key: string) =>
        createConnection({ ...common, privateKey: async () => key, target, ...(bastion && { bastion }) });
      const file = ssh.authorized_keys_file.replaceAll('%u', target.user);
      const onKeyAdded = () => refusedLogins.shortenBackoff(target.cluster);
      return authorizedKeys({ connection: entryOf(target).connection, connectWithKey, file, onKeyAdded });
    },
    preflight: (declaration, node, pull) =>
      preflightNode({ ...entryOf(nodeTarget(declaration, node)), pull }, { declaration, node }),
    nextLogin: (target, signal) => entryOf(target).connection.nextLogin(signal),
    shortenLoginBackoff: (cluster) => refusedLogins.shortenBackoff(cluster),
    close() {
      for (const entry of entries.values()) closeEntry(entry);
      for (const bastion of bastions.values()) bastion.close();
      entries.clear();
      bastions.clear();
    },
  };
}

/**
 * Closes unused connections. Runs only when a connection is added. That is often enough, because nodes are removed about as often as they
 * are added.
 */
function closeUnused(entries: Map<string, CachedConnection>): void {
  for (const [name, entry] of entries) {
    if (Date.now() - entry.usedAt < maxIdleMilliseconds) continue;
    closeEntry(entry);
    entries.delete(name);
  }
}

function closeEntry({ engine, connection }: CachedConnection): void {
  engine.close();
  connection.close();
}
