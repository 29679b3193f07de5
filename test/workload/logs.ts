import type { Append, LogRead, Operation, Violation } from './history.ts';
import { checkRealTimeOrder, type OrderedOperation } from './real-time.ts';

/** Checks one append-only log. The last read must come after all other operations. */
export function checkLog(object: string, history: readonly Operation[]): Violation[] {
  const appends = history.filter((one): one is Append => one.kind === 'append' && one.object === object);
  const reads = history.filter((one): one is LogRead => one.kind === 'log-read' && one.object === object);
  const last = reads.toSorted((a, b) => a.begin - b.begin).at(-1);
  if (last === undefined) return [];
  const positions = new Map(last.entries.map((entry, index) => [entry, index + 1]));
  return [
    ...checkEntries(object, last.entries, appends),
    ...appends.flatMap(({ entry, outcome }): Violation[] =>
      outcome === 'ok' && !positions.has(entry)
        ? [{ kind: 'lost', object, because: `${entry} was acknowledged, but is missing` }]
        : [],
    ),
    ...reads.flatMap((read) => checkRead(read, last.entries)),
    ...checkRealTimeOrder([...appends, ...reads].flatMap((one) => toOrdered(one, positions))),
  ];
}

function checkEntries(object: string, entries: readonly string[], appends: readonly Append[]): Violation[] {
  const outcomes = new Map(appends.map(({ entry, outcome }) => [entry, outcome]));
  return [...Map.groupBy(entries, (entry) => entry)].flatMap(([entry, copies]): Violation[] => {
    if (copies.length > 1) return [{ kind: 'duplicate', object, because: `${entry} is there ${copies.length} times` }];
    const outcome = outcomes.get(entry);
    if (outcome === undefined) return [{ kind: 'thin-air', object, because: `nobody wrote ${entry}` }];
    return outcome === 'failed'
      ? [{ kind: 'thin-air', object, because: `${entry} was refused, but is in the log` }]
      : [];
  });
}

/** Checks that a read saw a prefix of the final log. */
function checkRead({ object, entries }: LogRead, finalLog: readonly string[]): Violation[] {
  const index = entries.findIndex((entry, at) => finalLog[at] !== entry);
  if (index === -1) return [];
  const where = `at position ${index + 1}`;
  return [
    {
      kind: 'lost',
      object,
      because: `${entries[index]} was read ${where}, but the final log has ${finalLog[index] ?? 'nothing'}`,
    },
  ];
}

function toOrdered(operation: Append | LogRead, positions: Map<string, number>): OrderedOperation[] {
  const { object, begin, end } = operation;
  if (operation.kind === 'log-read') {
    const position = operation.entries.length;
    return [{ object, begin, end, position, effect: 'read', description: `a read of ${position} entries` }];
  }
  const position = positions.get(operation.entry);
  if (position === undefined) return [];
  const effectiveEnd = operation.outcome === 'unknown' ? Infinity : end;
  return [
    {
      object,
      begin,
      end: effectiveEnd,
      position,
      effect: 'write',
      description: `the append of ${operation.entry}`,
    },
  ];
}
