import { firstValue, type Operation, type Read, type Violation, type Write } from './history.ts';
import { checkRealTimeOrder, type OrderedOperation } from './real-time.ts';

/**
 * Checks the history of one register: an object that clients update by compare-and-swap. Every write has a unique new value and records
 * the value that it replaces. So the chain of writes that ends in the final value gives every value that the register held, in order.
 * The last read supplies the final value, so it must come after all other operations.
 */
export function checkRegister(object: string, history: readonly Operation[]): Violation[] {
  const writes = history.filter((one): one is Write => one.kind === 'write' && one.object === object);
  const reads = history.filter((one): one is Read => one.kind === 'read' && one.object === object);
  const last = reads.toSorted((a, b) => a.begin - b.begin).at(-1);
  if (last === undefined) return [];
  const positions = valuePositionsUpTo(last.value, writes);
  if (positions === undefined)
    return [{ kind: 'thin-air', object, because: `it holds ${last.value}, which comes from no write` }];
  return [
    ...writes.flatMap((write) => judgeWrite(write, positions)),
    ...reads.flatMap((read) => judgeRead(read, positions, writes)),
    ...checkRealTimeOrder([...writes, ...reads].flatMap((one) => toOrderedOperations(one, positions))),
  ];
}

/**
 * Maps each value that the register held to its position in the chain of writes, starting at 0. Returns undefined if no chain of writes
 * leads from the first value to `value`.
 */
function valuePositionsUpTo(value: string, writes: readonly Write[]): Map<string, number> | undefined {
  const writeOf = new Map(writes.map((write) => [write.to, write]));
  const values = [value];
  for (let current = value; current !== firstValue;) {
    const write = writeOf.get(current);
    if (write === undefined || values.length > writes.length) return undefined;
    current = write.from;
    values.push(current);
  }
  return new Map(values.toReversed().map((each, index) => [each, index]));
}

const finalChain = 'the chain of writes that led to the final value';

function judgeWrite({ object, from, to, outcome }: Write, positions: Map<string, number>): Violation[] {
  const tookEffect = positions.has(to);
  if (outcome === 'ok' && !tookEffect)
    return [
      { kind: 'lost', object, because: `the write ${from} → ${to} was acknowledged, but is not in ${finalChain}` },
    ];
  if (outcome === 'failed' && tookEffect)
    return [{ kind: 'thin-air', object, because: `the write ${from} → ${to} was refused, but is in ${finalChain}` }];
  return [];
}

function judgeRead({ object, value }: Read, positions: Map<string, number>, writes: readonly Write[]): Violation[] {
  if (positions.has(value)) return [];
  return writes.some(({ to }) => to === value)
    ? [{ kind: 'lost', object, because: `${value} was read, but is not in ${finalChain}` }]
    : [{ kind: 'thin-air', object, because: `${value} was read, and nobody wrote it` }];
}

function toOrderedOperations(operation: Write | Read, positions: Map<string, number>): OrderedOperation[] {
  const { object, begin, end } = operation;
  const value = operation.kind === 'write' ? operation.to : operation.value;
  const position = positions.get(value);
  if (position === undefined) return [];
  if (operation.kind === 'read')
    return [{ object, begin, end, position, effect: 'read', description: `a read of ${value}` }];
  const effectiveEnd = operation.outcome === 'unknown' ? Infinity : end;
  return [{ object, begin, end: effectiveEnd, position, effect: 'write', description: `the write of ${value}` }];
}
