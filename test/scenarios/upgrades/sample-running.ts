import { setTimeout as sleep } from 'node:timers/promises';
import { containerOn } from '../support/containers.ts';
import { lab } from '../support/harness.ts';

export interface RunningSampler {
  /** Stops sampling. For each sample in which the component was down on more than one node, returns the names of those nodes. */
  stop(): Promise<string[][]>;
}

/** Polls Docker on the named nodes, to detect whether a component is ever down on several of them at once. */
export function sampleRunning(component: string, names: readonly string[]): RunningSampler {
  const stopped = new AbortController();
  const simultaneousOutages: string[][] = [];
  const loop = (async () => {
    while (!stopped.signal.aborted) {
      const inspections = names.map(async (name) => ({ name, seen: await containerOn(lab.node(name), component) }));
      const downNodes = (await Promise.all(inspections)).filter(({ seen }) => !seen?.running).map(({ name }) => name);
      if (downNodes.length > 1) simultaneousOutages.push(downNodes);
      await sleep(150);
    }
  })();
  return {
    async stop() {
      stopped.abort();
      await loop;
      return simultaneousOutages;
    },
  };
}
