import { isScalar, visit } from 'yaml';
import type { Document, LineCounter, Scalar } from 'yaml';
import { pointer } from './problem.ts';
import type { Problem } from './problem.ts';
import { lineOf, yamlPathOf } from './yaml-structure.ts';

const yes = /^(y|yes|on)$/i;
const no = /^(n|no|off)$/i;

/** CKE reads YAML 1.1, in which unquoted `yes` and `off` are booleans, and writes them into labels as "true" and "false". */
export function booleansOfYaml11(document: Document.Parsed, lines: LineCounter): Problem[] {
  const found = new Map<string, Problem>();
  visit(document, {
    Scalar(_key, node, ancestors) {
      const read = readByCke(node);
      if (read === undefined) return;
      const path = yamlPathOf([...ancestors, node]);
      const word = String(node.value);
      // Reported once: a fleet may have the same label on hundreds of nodes.
      const place = `${String(path.at(-1))} ${word}`;
      if (found.has(place)) return;
      found.set(place, {
        code: 'yaml-1-1',
        path: pointer(path),
        got: `${word} without quotes`,
        want: `"${read}" or "${word}", in quotes`,
        hint: `CKE reads it as "${read}", this program as "${word}": write "${read}" to keep what a cluster of CKE has`,
        line: lineOf(lines, node),
      });
    },
  });
  return [...found.values()];
}

function readByCke(node: Scalar): 'true' | 'false' | undefined {
  if (!isScalar(node) || node.type !== 'PLAIN' || typeof node.value !== 'string') return undefined;
  if (yes.test(node.value)) return 'true';
  return no.test(node.value) ? 'false' : undefined;
}
