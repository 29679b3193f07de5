import { parentPort, workerData } from 'node:worker_threads';
import type { MutantSearch } from './search.ts';
import { mutate } from './mutate.ts';

/**
 * A Node.js worker thread that runs the code with a guard removed, and reports the first violation. The edits must be registered before
 * the code is imported.
 */
const { edits, search } = workerData as { edits: Parameters<typeof mutate>[0]; search: MutantSearch };
mutate(edits);
const { findFirstViolation } = await import('./search.ts');
parentPort?.postMessage((await findFirstViolation(search)) ?? 'nothing');
