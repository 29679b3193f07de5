import { isMap, isNode, isScalar, isSeq, parseDocument, type YAMLMap } from 'yaml';
import { canonicalJson } from '../canonical.ts';
import { parseAcceptedDeclaration } from './parse/parse.ts';

/**
 * Adds `ssh.host_key` to the nodes in `hostKeys`, and leaves the rest of the text unchanged. Returns undefined if the key can't be
 * inserted for a node, for example because the node is written as a YAML alias.
 */
export function declareHostKeys(text: string, hostKeys: ReadonlyMap<string, string>): string | undefined {
  const nodes = parseDocument(text).get('nodes');
  const additions = (isSeq(nodes) ? nodes.items : []).flatMap((node) => {
    const key = isMap(node) ? hostKeys.get(String(node.get('hostname') ?? node.get('address'))) : undefined;
    if (!isMap(node) || key === undefined) return [];
    const ssh = node.get('ssh');
    const entry = `host_key: "${key}"`;
    return [isMap(ssh) ? additionTo(ssh, { entry, text }) : additionTo(node, { entry: `ssh: { ${entry} }`, text })];
  });
  const changed = additions.reduceRight(
    (edited, { at, added }) => edited.slice(0, at) + added + edited.slice(at),
    text,
  );
  return addsOnlyHostKeys({ text, changed, hostKeys }) ? changed : undefined;
}

/** Returns the text to insert for a new entry of a mapping, and its position: after the last entry that has a scalar value. */
function additionTo(map: YAMLMap, { entry, text }: { entry: string; text: string }): { at: number; added: string } {
  const last = map.items.findLast(({ value }) => isScalar(value));
  const [keyRange, valueRange] = [last?.key, last?.value].map((part) => (isNode(part) ? part.range : undefined));
  if (!keyRange || !valueRange) return { at: text.length, added: '' };
  if (map.flow) return { at: valueRange[1], added: `, ${entry}` };
  const indent = ' '.repeat(keyRange[0] - text.lastIndexOf('\n', keyRange[0]) - 1);
  const lineBreak = text.includes('\r\n') ? '\r\n' : '\n';
  return { at: valueRange[1] + text.slice(valueRange[1]).search(/\r?\n|$/u), added: `${lineBreak}${indent}${entry}` };
}

/** Whether `changed` is the same declaration as `text`, with only `hostKeys` added. */
function addsOnlyHostKeys({
  text,
  changed,
  hostKeys,
}: Record<'text' | 'changed', string> & { hostKeys: ReadonlyMap<string, string> }): boolean {
  const [before, after] = [text, changed].map((one) => parseAcceptedDeclaration({ text: one }));
  if (before?.outcome !== 'opened' || after?.outcome !== 'opened') return false;
  const nodes = before.declaration.nodes.map((node) => {
    const host_key = hostKeys.get(node.name);
    return host_key === undefined ? node : { ...node, ssh: { ...node.ssh, host_key } };
  });
  return canonicalJson({ ...before.declaration, nodes }) === canonicalJson(after.declaration);
}
