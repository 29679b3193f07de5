import type { LabPaths, LabRecord } from '../state.ts';
import type { Toolchain } from '../toolchain.ts';

/** The programs that a running lab uses on the host. */
export const serverTools = ['temporal', 'vault', 'etcd', 'etcdctl', 'kubectl'] as const;

export interface ServerContext {
  readonly lab: LabRecord;
  readonly paths: LabPaths;
  readonly tools: Toolchain<(typeof serverTools)[number]>;
}

/** One of the lab's three servers. */
export interface Server {
  /** Starts the server unless it is running, and waits until it is ready. On failure, throws LabError with the last log lines. */
  readonly start: (context: ServerContext) => Promise<void>;
}

export const serverNames = ['temporal', 'vault', 'etcd'] as const;
export type ServerName = (typeof serverNames)[number];
