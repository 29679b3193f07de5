import { stringify } from 'yaml';
import { isMapping } from '../../cluster/declaration/mapping.ts';
import { readYaml } from '../../cluster/declaration/parse/yaml-document.ts';

/**
 * Turns the output of `validate --output yaml` (or json) back into a declaration. Node names are dropped, because they are derived from
 * other fields. Any other text is returned unchanged.
 */
export function unwrapValidateOutput(source: string | Uint8Array): string | Uint8Array {
  const parsed = readYaml(source);
  if (parsed.outcome === 'refused') return source;
  const { outcome, declaration } = parsed.value;
  if (outcome !== 'accepted' || !isMapping(declaration)) return source;
  const nodes = Array.isArray(declaration['nodes']) ? declaration['nodes'].filter(isMapping) : [];
  const withoutNodeNames = { ...declaration, nodes: nodes.map(({ name: _name, ...node }) => node) };
  // YAML 1.1 output quotes strings such as `yes`, which some parsers would otherwise read as booleans.
  return stringify(withoutNodeNames, { lineWidth: 0, version: '1.1' });
}
