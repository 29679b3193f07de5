import { isScalar, visit } from 'yaml';
import type { Document, LineCounter, Scalar } from 'yaml';
import { pointer } from '../problems/problem.ts';
import type { Problem } from '../problems/problem.ts';
import { lineOf, yamlPathOf } from './yaml-structure.ts';

const yes = /^(y|yes|on)$/i;
const no = /^(n|no|off)$/i;

/**
 * Warns about unquoted words such as `yes` and `off`, which this program reads as strings. Cybozu's CKE uses YAML 1.1, so CKE reads these
 * words as booleans and writes them into labels as "true" and "false".
 */
export function yaml11BooleanWarnings(document: Document.Parsed, lines: LineCounter): Problem[] {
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
