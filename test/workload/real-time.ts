import type { Violation } from './history.ts';

/** A client's read or write, with its position in the order of all writes. That order is derived from the store's final contents. */
export interface OrderedOperation {
  /** The name of the stored item that was read or written. */
  readonly object: string;
  readonly begin: number;
  /** Infinity for an unanswered operation, which may take effect at any later time. */
  readonly end: number;
  /** Each write has its own position. A read has the position of the write that it saw. */
  readonly position: number;
  readonly effect: 'read' | 'write';
  readonly description: string;
}

/**
 * Checks linearizability: an operation that ended before another began must come first in the order. A read may share its position
 * with the write that it saw.
 */
export function checkRealTimeOrder(operations: readonly OrderedOperation[]): Violation[] {
  const byEnd = operations.toSorted((a, b) => a.end - b.end);
  const violations: Violation[] = [];
  let endedCount = 0;
  let highestEnded: OrderedOperation | undefined;
  for (const operation of operations.toSorted((a, b) => a.begin - b.begin)) {
    for (let next = byEnd[endedCount]; next && next.end < operation.begin; next = byEnd[++endedCount])
      if (highestEnded === undefined || next.position > highestEnded.position) highestEnded = next;
    if (highestEnded === undefined) continue;
    const goesBack =
      operation.effect === 'read'
        ? operation.position < highestEnded.position
        : operation.position <= highestEnded.position;
    if (goesBack)
      violations.push({
        kind: 'stale',
        object: operation.object,
        because: `${operation.description} (position ${operation.position}) began after ${highestEnded.description} (position ${highestEnded.position}) had ended`,
      });
  }
  return violations;
}
