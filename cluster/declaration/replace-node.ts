import { isMap, isSeq, parseDocument } from 'yaml';
import { CkeError } from '../errors.ts';

export interface NodeReplacement {
  /** Text of the declaration. */
  text: string;
  /** Name of the node to replace: its hostname, or its address. */
  old: string;
  /** Address of the new machine. */
  address: string;
  hostname?: string;
  user?: string;
}

/**
 * Replaces the machine of one node in the text of a declaration. The node keeps its role, labels, annotations, taints and comments. If a
 * host key was declared for the old machine, the key is removed.
 * @throws CkeError InvalidRequest when the old node is not declared, or the new node is already declared
 */
export function replaceNodeText({ text, old, address, hostname, user }: NodeReplacement): string {
  const document = parseDocument(text);
  const nodes = document.get('nodes');
  const items = isSeq(nodes) ? nodes.items.filter((item) => isMap(item)) : [];
  // `name` is the older spelling of `hostname`.
  const isNamed = (item: (typeof items)[number], name: string) =>
    [item.get('hostname') ?? item.get('name'), item.get('address')].includes(name);
  const replaced = items.find((item) => isNamed(item, old));
  if (replaced === undefined)
    throw invalid(`${old} is not in the declaration`, 'cke-client nodes lists the declared nodes');
  const takenName = [hostname, address].find((name) => name !== undefined && items.some((item) => isNamed(item, name)));
  if (takenName !== undefined)
    throw invalid(`${takenName} is in the declaration already`, 'name a machine that is not part of the cluster');
  replaced.set('address', address);
  replaced.delete('name');
  if (hostname === undefined) replaced.delete('hostname');
  else replaced.set('hostname', hostname);
  if (user !== undefined) replaced.set('user', user);
  if (replaced.hasIn(['ssh', 'host_key'])) replaced.deleteIn(['ssh', 'host_key']);
  return document.toString({ lineWidth: 0 });
}

function invalid(message: string, fix: string): CkeError {
  return new CkeError({ code: 'InvalidRequest', message, fix, remedy: 'never' });
}
