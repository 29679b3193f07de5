import { isMap, isNode, isScalar, isSeq, LineCounter, parseAllDocuments, visit } from 'yaml';
import type { Document, Scalar } from 'yaml';
import type { Mapping } from '../mapping.ts';
import { pointer } from '../problems/problem.ts';
import type { PathStep, Problem } from '../problems/problem.ts';
import { invisibleCharacters } from './invisible-characters.ts';
import { problemIfUnrelatedYaml } from './not-a-declaration.ts';
import { structureProblems, tooDeep, lineOf, yamlPathOf } from './yaml-structure.ts';

/**
 * Size limit of a document (D-14). When compressed, a document of this size still fits into one etcd request (1.5 MiB). The limit is no
 * higher because parsing a document of this size blocks a Temporal worker for seconds.
 */
export const MAX_DOCUMENT_BYTES = 2 * 1024 * 1024;

export type YamlReadResult =
  | {
      outcome: 'read';
      value: Record<string, unknown>;
      text: string;
      lineOf: (steps: readonly PathStep[]) => number | undefined;
      /** Warnings about values that other YAML parsers interpret differently. */
      warnings: () => Problem[];
    }
  | { outcome: 'refused'; problems: Problem[] };

/**
 * Parses one YAML 1.2 document (or JSON) into plain values, and refuses everything ambiguous: duplicate keys, tags, several documents,
 * alias bombs, deep nesting, leading zeros (D-14, D-15).
 */
export function readYaml(source: string | Uint8Array): YamlReadResult {
  const decoded = decode(source);
  if (typeof decoded !== 'string') return refused(decoded);
  if (decoded.trim() === '') return refused(empty);
  const lines = new LineCounter();
  const documents = parseDocuments(decoded, lines);
  if (documents === 'too deep') return refused(tooDeep);
  const [document, second] = documents;
  if (document === undefined) return refused(empty);
  if (second !== undefined)
    return refused(problemIfUnrelatedYaml(keysOf(document)) ?? severalDocuments(lines.linePos(second.range[0]).line));
  const syntax = syntaxProblems(document, lines, decoded);
  // An invisible character causes errors in the lines below it, too. So syntax errors are only reported for the lines above the first
  // invisible character.
  const invisible = syntax.length === 0 ? [] : invisibleCharacters(decoded);
  const reportedSyntax = syntax.filter(({ line = 0 }) => line < (invisible[0]?.line ?? Infinity));
  const problems = [...invisible, ...reportedSyntax, ...structureProblems(document, lines)];
  return problems.length > 0 ? { outcome: 'refused', problems } : plainValue(document, { text: decoded, lines });
}

/** Parses the YAML documents of a text. The parser is recursive, so extremely deep nesting makes it throw a RangeError. */
function parseDocuments(text: string, lineCounter: LineCounter): Document.Parsed[] | 'too deep' {
  const options = { uniqueKeys: false, merge: true, prettyErrors: false, logLevel: 'silent', lineCounter } as const;
  try {
    return [...parseAllDocuments(text, options)];
  } catch (error) {
    if (error instanceof RangeError) return 'too deep';
    throw error;
  }
}

/** Returns a mapping with the top-level keys of an unvalidated document. All its values are undefined. */
function keysOf({ contents }: Document.Parsed): Mapping {
  const items = isMap(contents) ? contents.items : [];
  return Object.fromEntries(items.map(({ key }) => [isScalar(key) ? String(key.value) : '', undefined]));
}

function plainValue(document: Document.Parsed, { text, lines }: { text: string; lines: LineCounter }): YamlReadResult {
  const value: unknown = document.toJS({ maxAliasCount: -1 });
  if (value === null) return refused(empty);
  if (typeof value !== 'object' || Array.isArray(value)) return refused(notAMapping(value));
  const lineOfPath = (steps: readonly PathStep[]) => lineAt(document, lines, steps);
  return {
    outcome: 'read',
    value: { ...value },
    text,
    lineOf: lineOfPath,
    warnings: () => yaml11BooleanWarnings(document, lines),
  };
}

/** The line of the key or list entry at a path. If the file does not contain that path, the line of its nearest ancestor is returned. */
function lineAt(document: Document.Parsed, lines: LineCounter, steps: readonly PathStep[]): number | undefined {
  for (let length = steps.length; length > 0; length--) {
    const parent: unknown = length === 1 ? document.contents : document.getIn(steps.slice(0, length - 1), true);
    const step = steps[length - 1];
    const found = isMap(parent)
      ? parent.items.map(({ key }) => key).find((key) => isScalar(key) && String(key.value) === String(step))
      : isSeq(parent) && parent.items[Number(step)];
    if (isNode(found) && found.range) return lines.linePos(found.range[0]).line;
  }
  return undefined;
}

function decode(source: string | Uint8Array): string | Problem {
  const size = typeof source === 'string' ? new TextEncoder().encode(source).length : source.length;
  if (size > MAX_DOCUMENT_BYTES) return tooLarge(size);
  if (typeof source === 'string') return source;
  try {
    return new TextDecoder('utf-8', { fatal: true }).decode(source);
  } catch {
    return notUtf8(firstBadByte(source));
  }
}

/** Offset of the first byte that does not belong to a complete UTF-8 sequence. */
function firstBadByte(bytes: Uint8Array): number {
  let good = 0;
  let bad = bytes.length;
  while (bad - good > 1) {
    const middle = Math.floor((good + bad) / 2);
    try {
      new TextDecoder('utf-8', { fatal: true }).decode(bytes.subarray(0, middle), { stream: true });
      good = middle;
    } catch {
      bad = middle;
    }
  }
  const isContinuation = (offset: number) => ((bytes[offset] ?? 0) & 0xc0) === 0x80;
  while (good > 0 && isContinuation(good)) good--;
  return good;
}

function syntaxProblems(document: Document.Parsed, lines: LineCounter, text: string): Problem[] {
  const sourceLines = text.split('\n');
  return document.errors.slice(0, 20).map((error) => {
    const { line, col } = lines.linePos(error.pos[0]);
    return {
      code: 'yaml-syntax',
      path: '',
      got: `${error.code.toLowerCase().replaceAll('_', ' ')} at line ${line}, column ${col}`,
      want: 'a valid YAML 1.2 document',
      hint: syntaxHint(error.code, sourceLines.slice(Math.max(0, line - 2), line + 1)),
      line,
    };
  });
}

/** `nearbyLines` holds the line of the error and its neighbours. */
function syntaxHint(code: string, nearbyLines: readonly string[]): string {
  if (nearbyLines.some((line) => line.startsWith('```')))
    return 'remove the lines that begin with ```: they are Markdown, not YAML';
  if (code === 'TAB_AS_INDENT' || nearbyLines.some((line) => /^ *\t/.test(line)))
    return 'indent with spaces, not with tabs';
  if (code === 'BAD_INDENT') return 'indent the entries of one mapping or list by the same number of spaces';
  if (code === 'MISSING_CHAR') return 'close the quote or the bracket, or put a space after the colon';
  return 'check the indentation, colons and quotes in this line and the previous line';
}

const refused = (problem: Problem): YamlReadResult => ({ outcome: 'refused', problems: [problem] });

const empty: Problem = {
  code: 'empty',
  path: '',
  got: 'an empty document',
  want: 'a mapping with name, nodes and service_subnet',
  hint: 'the declaration is empty: create a declaration with cke-client new',
};

const severalDocuments = (line: number): Problem => ({
  code: 'several-documents',
  path: '',
  got: `a second document at line ${line}`,
  want: 'exactly one document',
  hint: 'one file declares one cluster: move the other documents to separate files',
  line,
});

const notAMapping = (value: unknown): Problem => ({
  code: 'not-a-mapping',
  path: '',
  got: Array.isArray(value) ? 'a list' : `a ${typeof value}`,
  want: 'a mapping with name, nodes and service_subnet',
  hint: 'is this the right file?',
});

const tooLarge = (size: number): Problem => ({
  code: 'too-large',
  path: '',
  got: `${size} bytes`,
  want: `at most ${MAX_DOCUMENT_BYTES} bytes (2 MiB)`,
  hint: 'is this the right file? 5000 nodes fit into 2 MiB',
});

const notUtf8 = (offset: number): Problem => ({
  code: 'not-utf-8',
  path: '',
  got: `a byte that is not UTF-8 at byte ${offset}`,
  want: 'UTF-8 text',
  hint: 'save the whole file as UTF-8',
});

const yes = /^(y|yes|on)$/i;
const no = /^(n|no|off)$/i;

/**
 * Warns about unquoted words such as `yes` and `off`, which this program reads as strings. Cybozu's CKE uses YAML 1.1, so CKE reads these
 * words as booleans and writes them into labels as "true" and "false".
 */
function yaml11BooleanWarnings(document: Document.Parsed, lines: LineCounter): Problem[] {
  const found = new Map<string, Problem>();
  visit(document, {
    Scalar(_key, node, ancestors) {
      const ckeValue = booleanAsReadByCke(node);
      if (ckeValue === undefined) return;
      const path = yamlPathOf([...ancestors, node]);
      const word = String(node.value);
      // Report each pair of key and word only once, because hundreds of nodes may have the same label.
      const keyAndWord = `${String(path.at(-1))} ${word}`;
      if (found.has(keyAndWord)) return;
      found.set(keyAndWord, {
        code: 'yaml-1-1',
        path: pointer(path),
        got: `${word} without quotes`,
        want: `"${ckeValue}" or "${word}", in quotes`,
        hint: `CKE reads this value as "${ckeValue}", but this program reads "${word}": write "${ckeValue}" to keep the value that CKE used`,
        line: lineOf(lines, node),
      });
    },
  });
  return [...found.values()];
}

function booleanAsReadByCke(node: Scalar): 'true' | 'false' | undefined {
  if (!isScalar(node) || node.type !== 'PLAIN' || typeof node.value !== 'string') return undefined;
  if (yes.test(node.value)) return 'true';
  return no.test(node.value) ? 'false' : undefined;
}
