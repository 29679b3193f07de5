import { generatedText } from '../../cluster/declaration/inventory-template.ts';
import type { NodeEntry } from '../../cluster/inventory/node-of-machine.ts';
import { shortHashOf } from '../approvals/approvals.ts';

const heading = /^# Generated from an inventory \(([0-9a-f]+)\).*\n/;

/**
 * Generates a cluster.yaml from a template and these nodes. The first line holds a digest of the remaining text, so that manual edits can
 * be detected later.
 */
export function generatedDeclaration(template: string, nodes: readonly NodeEntry[]): string {
  const text = generatedText(template, nodes);
  return `# Generated from an inventory (${shortHashOf(text)}). Change its template instead: cke-client inventory set template.yaml\n${text}`;
}

/** Whether a declaration was generated, and not edited since. */
export function isGenerated(text: string): boolean {
  const [first = '', digest] = heading.exec(text) ?? [];
  return digest !== undefined && shortHashOf(text.slice(first.length)) === digest;
}
