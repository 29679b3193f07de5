import { isMapping } from '../mapping.ts';
import type { PathFinding } from '../schema/field.ts';

/** Placeholder for the node's pod CIDR. */
export const POD_CIDR_PLACEHOLDER = '$POD_CIDR';

/**
 * Reports why libcni would refuse the file: invalid JSON, an invalid name, or a missing plug-in type. A `.conflist` file holds a list of
 * plug-ins. Any other file holds a single plug-in.
 */
export function cniConfFindings({ name, content }: { name: string; content: string }): PathFinding[] {
  const parsed = parseJson(content);
  if (parsed === undefined) return [invalidCniConf('the content is not a JSON object')];
  const typeReason = name.endsWith('.conflist') ? pluginListReason(parsed) : pluginReason(parsed);
  const reason =
    typeof parsed['name'] === 'string' && /^[A-Za-z0-9][\w.-]*$/.test(parsed['name'])
      ? typeReason
      : 'the JSON has no valid name';
  return reason === undefined ? [] : [invalidCniConf(reason)];
}

function pluginListReason({ plugins }: Record<string, unknown>): string | undefined {
  if (!Array.isArray(plugins) || plugins.length === 0) return 'a .conflist needs a list of plugins';
  return plugins.every((plugin: unknown) => isMapping(plugin) && pluginReason(plugin) === undefined)
    ? undefined
    : 'each plugin needs a type';
}

function pluginReason({ type, plugins }: Record<string, unknown>): string | undefined {
  if (typeof type === 'string' && type !== '') return undefined;
  return plugins === undefined ? 'the JSON has no type' : 'a list of plugins needs a file name that ends in .conflist';
}

function parseJson(text: string): Record<string, unknown> | undefined {
  try {
    const parsed: unknown = JSON.parse(text);
    return isMapping(parsed) ? parsed : undefined;
  } catch {
    return undefined;
  }
}

const invalidCniConf = (reason: string): PathFinding => ({
  at: ['content'],
  finding: {
    code: 'invalid-cni-conf',
    got: 'a CNI configuration',
    want: 'JSON of a CNI configuration with name and type (or plugins)',
    hint: `${reason}; the container runtime would keep the node NotReady`,
  },
});
