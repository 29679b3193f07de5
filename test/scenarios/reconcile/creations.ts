import { allContainers, dockerOf } from '../support/containers.ts';
import { lab } from '../support/harness.ts';
import { components } from '../../../cluster/components/component.ts';

export interface CreationRecorder {
  /** Ends the recording, and returns how often each `node/component` was created during it. */
  end(): Promise<Record<string, number>>;
}

interface DockerEvent {
  Actor: { Attributes: { name?: string } };
}

/** Counts from Docker's events how often each component's container is created. This reveals a step that runs twice. */
export async function recordCreations(): Promise<CreationRecorder> {
  const counts: Record<string, number> = {};
  const streams = await Promise.all(
    lab.nodes().map(async (node) => {
      const filters = JSON.stringify({ type: ['container'], event: ['create'] });
      const stream = await dockerOf(node).getEvents({ filters });
      stream.setEncoding('utf8');
      let partialLine = '';
      stream.on('data', (text: string) => {
        const lines = (partialLine + text).split('\n');
        partialLine = lines.pop() ?? '';
        for (const line of lines.filter((one) => one.trim() !== '')) {
          const { Actor }: DockerEvent = JSON.parse(line);
          const name = Actor.Attributes.name ?? '';
          if (components.some((component) => component === name)) increment(counts, `${node.name}/${name}`);
        }
      });
      return stream;
    }),
  );
  return {
    end: async () => {
      // The list is not used: this round trip to each node's Docker lets earlier events arrive before the streams are closed.
      await allContainers();
      for (const stream of streams) if ('destroy' in stream && typeof stream.destroy === 'function') stream.destroy();
      return counts;
    },
  };
}

function increment(counts: Record<string, number>, key: string): void {
  counts[key] = (counts[key] ?? 0) + 1;
}
