import { setTimeout as sleep } from 'node:timers/promises';
import { containerOn } from './containers.ts';
import { lab } from './story.ts';

export interface RunningSampler {
  /** Stops sampling. For each sample in which the component was down on more than one node, returns the names of those nodes. */
  stop(): Promise<string[][]>;
}

/** Repeatedly checks with each node's Docker whether a component is running. */
export function sampleRunning(component: string, names: readonly string[]): RunningSampler {
  const stopped = new AbortController();
  const several: string[][] = [];
  const working = (async () => {
    while (!stopped.signal.aborted) {
      const looks = names.map(async (name) => ({ name, seen: await containerOn(lab.node(name), component) }));
      const off = (await Promise.all(looks)).filter(({ seen }) => !seen?.running).map(({ name }) => name);
      if (off.length > 1) several.push(off);
      await sleep(150);
    }
  })();
  return {
    async stop() {
      stopped.abort();
      await working;
      return several;
    },
  };
}
