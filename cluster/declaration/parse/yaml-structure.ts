import { isAlias, isCollection, isMap, isPair, isScalar, visit } from 'yaml';
import type { Document, LineCounter, Node, Pair, YAMLMap } from 'yaml';
import { pointer, printable } from '../problems/problem.ts';
import type { PathStep, Problem } from '../problems/problem.ts';

export const MAX_DEPTH = 20;
const MAX_EXPANSION_FACTOR = 10;
/** Documents that expand to at most this many YAML nodes are never refused for their aliases. */
const HARMLESS_NODES = 1000;
const forbiddenKeys = new Set(['__proto__', 'constructor', 'prototype']);

/** Reports ambiguous or malicious constructs in a document's YAML tree. */
export function structureProblems(document: Document.Parsed, lines: LineCounter): Problem[] {
  const problems: Problem[] = [];
  let isTooDeep = false;
  visit(document, {
    Node(_key, node, ancestors) {
      const depth = ancestors.filter(isCollection).length;
      if (depth < MAX_DEPTH) return undefined;
      if (!isTooDeep) problems.push({ ...tooDeep, line: lineOf(lines, node) });
      isTooDeep = true;
      return visit.BREAK;
    },
  });
  if (isTooDeep) return problems;
  visit(document, {
    Node(key, node, ancestors) {
      const position = (): Position => ({ path: yamlPathOf([...ancestors, node]), line: lineOf(lines, node) });
      if ('tag' in node && typeof node.tag === 'string') problems.push(tagged(position()));
      if (isAlias(node) && node.resolve(document) === undefined) problems.push(unknownAlias(position()));
      if (isMap(node)) problems.push(...keyProblems(node, { path: () => position().path, lines }));
      if (isScalar(node) && key === 'value' && ambiguousNumber(node.source, node.type))
        problems.push(leadingZero(position(), node.source ?? ''));
    },
  });
  return [...problems, ...expansionProblems(document)];
}

interface Position {
  path: PathStep[];
  line: number;
}

/** Whether a number has a leading zero. YAML 1.1 reads 0600 as octal and YAML 1.2 reads it as 600, so the author's intent is unknown. */
function ambiguousNumber(source: string | undefined, type: string | undefined): boolean {
  return type === 'PLAIN' && source !== undefined && /^[-+]?0[0-9]+$/.test(source);
}

function keyProblems(map: YAMLMap, { path, lines }: { path: () => PathStep[]; lines: LineCounter }): Problem[] {
  const seen = new Map<string, number>();
  return map.items.flatMap((pair) => {
    const name = keyName(pair);
    const line = isNode(pair.key) ? lineOf(lines, pair.key) : 1;
    if (name === undefined) return [complexKey({ path: path(), line })];
    if (forbiddenKeys.has(name)) return [forbiddenKey({ path: [...path(), name], line })];
    const firstLine = seen.get(name);
    if (firstLine !== undefined) return [duplicateKey({ path: [...path(), name], line }, firstLine)];
    seen.set(name, line);
    return [];
  });
}

/** Refuses an alias bomb: a document that grows too much when its aliases are expanded. Rule D-14. */
function expansionProblems(document: Document.Parsed): Problem[] {
  const sizes = new Map<Node, number>();
  const visiting = new Set<Node>();
  let writtenNodes = 0;
  const measure = (node: unknown): number => {
    if (isPair(node)) return measure(node.key) + measure(node.value);
    if (!isNode(node)) return 0;
    const known = sizes.get(node);
    if (known !== undefined) return known;
    if (visiting.has(node)) return Infinity;
    writtenNodes++;
    visiting.add(node);
    const size = isAlias(node)
      ? measure(node.resolve(document))
      : 1 + (isCollection(node) ? node.items.reduce<number>((sum, item) => sum + measure(item), 0) : 0);
    visiting.delete(node);
    sizes.set(node, size);
    return size;
  };
  const expanded = measure(document.contents);
  return expanded > HARMLESS_NODES && expanded > MAX_EXPANSION_FACTOR * writtenNodes
    ? [aliasBomb(writtenNodes, expanded)]
    : [];
}

/** The path (keys and indexes) of the last node in `nodes`. The list starts at the root, and each node contains the next. */
export function yamlPathOf(nodes: readonly unknown[]): PathStep[] {
  const steps: PathStep[] = [];
  nodes.forEach((node, index) => {
    const child = nodes[index + 1];
    if (isPair(node)) steps.push(keyName(node) ?? '?');
    else if (isCollection(node) && !isMap(node) && child !== undefined) steps.push(node.items.indexOf(child));
  });
  return steps;
}

function keyName(pair: Pair): string | undefined {
  const { key } = pair;
  if (!isScalar(key)) return undefined;
  return typeof key.value === 'symbol' ? (key.source ?? '<<') : String(key.value);
}

function isNode(value: unknown): value is Node {
  return isScalar(value) || isCollection(value) || isAlias(value);
}

export function lineOf(lines: LineCounter, node: { range?: readonly number[] | null | undefined }): number {
  return lines.linePos(node.range?.[0] ?? 0).line;
}

export const tooDeep: Problem = {
  code: 'too-deep',
  path: '',
  got: `more than ${MAX_DEPTH} levels`,
  want: `at most ${MAX_DEPTH} levels of nesting`,
  hint: 'no valid declaration reaches the nesting limit: look for unclosed brackets',
};

const tagged = ({ path, line }: Position): Problem => ({
  code: 'yaml-tag',
  path: pointer(path),
  got: `a YAML tag at line ${line}`,
  want: 'plain YAML without tags',
  hint: 'tags are not allowed: remove the word that starts with !',
  line,
});

const unknownAlias = ({ path, line }: Position): Problem => ({
  code: 'unknown-alias',
  path: pointer(path),
  got: `an alias without an anchor at line ${line}`,
  want: 'an alias of an anchor that is defined earlier in the file',
  hint: 'a text that begins with * needs quotes',
  line,
});

const leadingZero = ({ path, line }: Position, source: string): Problem => ({
  code: 'ambiguous-number',
  path: pointer(path),
  got: printable(source, 80),
  want: 'a number without a leading zero, or a quoted text',
  hint: 'a leading zero means octal to some YAML parsers and decimal to others',
  line,
});

const complexKey = ({ path, line }: Position): Problem => ({
  code: 'key-not-text',
  path: pointer(path),
  got: `a key that is not a string at line ${line}`,
  want: 'a string as the key',
  hint: 'a mapping, a list or an alias cannot be a field name',
  line,
});

const forbiddenKey = ({ path, line }: Position): Problem => ({
  code: 'forbidden-key',
  path: pointer(path),
  got: String(path.at(-1)),
  want: 'the name of a field',
  hint: 'this name is reserved in JavaScript and cannot be used as a key',
  line,
});

const duplicateKey = ({ path, line }: Position, firstLine: number): Problem => ({
  code: 'duplicate-key',
  path: pointer(path),
  got: `a key at line ${firstLine} and again at line ${line}`,
  want: 'each key once',
  hint: 'join the two entries, or remove one of them',
  line,
});

const aliasBomb = (writtenNodes: number, expanded: number): Problem => ({
  code: 'alias-expansion',
  path: '',
  got: Number.isFinite(expanded)
    ? `${writtenNodes} YAML nodes that expand to ${expanded}`
    : 'an alias that contains itself',
  want: `aliases that expand the document to at most ${MAX_EXPANSION_FACTOR} times its size`,
  hint: 'alias expansion limit exceeded: write out the repeated parts instead of using aliases',
});
