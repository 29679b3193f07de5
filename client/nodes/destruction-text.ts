import type { DestructionProgress } from '../../workflows/contracts.ts';
import { count } from '../terminal/output.ts';

/** Returns the progress lines of `destroy` that are new since `before`. Each node is reported once, as cleaned or as not cleaned. */
export function newProgressLines(before: DestructionProgress | undefined, current: DestructionProgress): string[] {
  const known = new Set([...(before?.cleaned ?? []), ...(before?.left ?? []).map(({ node }) => node)]);
  const isNewStage = current.stage !== before?.stage && current.stage !== 'beginning' && current.stage !== 'done';
  return [
    ...current.cleaned.filter((node) => !known.has(node)).map((node) => `✓ ${node} is clean`),
    ...current.left
      .filter(({ node }) => !known.has(node))
      .map(({ node, because }) => `! ${node} was not cleaned: ${because}`),
    ...(isNewStage ? [`cleaning the ${current.stage}`] : []),
  ];
}

/** Formats the result of `destroy`, including the places where data remains. */
export function destroyedText(cluster: string, { cleaned, left, data }: DestructionProgress): string {
  const uncleanedLines = left.map(({ node, because }) => `  ${node}: ${because}`);
  const trashNote = data === 'trash' ? ['etcd’s data is kept in /var/lib/<volume>/trash on each control plane.'] : [];
  return [
    `${cluster} is destroyed: ${count(cleaned.length, 'node')} clean${left.length === 0 ? '.' : `, ${count(left.length, 'node')} not:`}`,
    ...uncleanedLines,
    ...trashNote,
    'Running pods may keep running until their node reboots. The CAs and secrets in Vault and the history are kept.',
    left.length === 0
      ? 'Next: cke-client apply cluster.yaml builds a new cluster under this name'
      : `Next: cke-client destroy --cluster ${cluster}, when these nodes are reachable again`,
  ].join('\n');
}
