import type { Facts, FoundBlocker, FoundWait } from './facts.ts';

/** Up to this many blockers with the same reason are listed one by one. */
const maxListedIndividually = 10;

/** Maximum number of reasons in a report. The limit keeps the report readable, and keeps its stored record below etcd's size limit. */
const maxReasons = 50;

/**
 * Merges blockers that have the same reason, because a failure on the first node of a rollout can block thousands of nodes. The merged
 * blocker reports the number of nodes and the first few node names.
 */
export function mergeBlockersByReason(facts: Facts, blockers: FoundBlocker[]): FoundBlocker[] {
  if (blockers.length <= maxListedIndividually) return blockers;
  const mask = nodeAndNumberMasker(facts);
  const groups = grouped(blockers, ({ gate, code, node, component, kind, quote = '' }, index) =>
    node === undefined ? index : [gate, code, component, kind, mask(quote)].join(' '),
  ).map(([first, ...others]) => {
    if (others.length < maxListedIndividually) return [first, ...others];
    const names = others.flatMap(({ node = [] }) => node).slice(0, 3);
    const because = `${first.because}; the same on ${others.length} others, such as ${names.join(', ')}`;
    return [{ ...first, because, nodes: [...(first.nodes ?? []), ...names], others: others.length }];
  });
  const omitted = groups.slice(maxReasons).flat();
  const [firstOmitted] = omitted;
  if (firstOmitted === undefined) return groups.flat();
  const overflow = {
    gate: firstOmitted.gate,
    code: firstOmitted.code,
    because: `${omitted.length} more blockers are not listed`,
  };
  return [...groups.slice(0, maxReasons).flat(), overflow];
}

/** Merges waits that have the same reason. The merged wait is the first wait, with "and N others" appended to the field `on`. */
export function mergeWaitsByReason(facts: Facts, waits: FoundWait[]): FoundWait[] {
  if (waits.length <= maxListedIndividually) return waits;
  const mask = nodeAndNumberMasker(facts);
  return grouped(waits, ({ kind, component, until, quote = '' }) => [kind, component, until, mask(quote)].join(' '))
    .slice(0, maxReasons)
    .flatMap(([first, ...others]) =>
      others.length < maxListedIndividually
        ? [first, ...others]
        : [{ ...first, on: `${first.on} and ${others.length} others` }],
    );
}

/** Masks the node names and numbers in what another program said, so that quotes that differ only in these become equal. */
function nodeAndNumberMasker({ declaration }: Facts): (text: string) => string {
  const names = new Set(declaration.nodes.map(({ name }) => name));
  return (text) =>
    text.replaceAll(/[\w-]+(?:\.[\w-]+)*/gu, (word) => (names.has(word) ? '*' : word.replaceAll(/\d+/gu, '#')));
}

/** Groups the elements by reason. The groups are ordered by their first elements. */
function grouped<T>(all: T[], reasonOf: (one: T, index: number) => string | number): [T, ...T[]][] {
  return [...Map.groupBy(all, reasonOf).values()].flatMap(([first, ...others]): [T, ...T[]][] =>
    first === undefined ? [] : [[first, ...others]],
  );
}
