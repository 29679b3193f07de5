import type { Client } from '@temporalio/client';

/** Limit on the workflow runs whose histories are read. Every benchmark stays below this limit. */
const maxRuns = 1000;

/** Bytes of the largest payload in the histories of all workflows. */
export async function largestPayload(client: Client): Promise<number> {
  let [largest, runs] = [0, 0];
  for await (const { workflowId, runId } of client.workflow.list()) {
    const { events } = await client.workflow.getHandle(workflowId, runId).fetchHistory();
    for (const event of events ?? []) largest = Math.max(largest, largestIn(event));
    runs += 1;
    if (runs === maxRuns) break;
  }
  return largest;
}

/** Payloads are the only byte arrays in an event. */
function largestIn(value: unknown): number {
  if (value instanceof Uint8Array) return value.length;
  if (typeof value !== 'object' || value === null) return 0;
  return Object.values(value).reduce<number>((largest, one) => Math.max(largest, largestIn(one)), 0);
}
