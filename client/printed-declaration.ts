import { stringify } from 'yaml';
import { isMapping } from '../cluster/declaration/mapping.ts';
import { readYaml } from '../cluster/declaration/yaml-document.ts';

/**
 * Turns the output of `validate --output yaml` (or json) back into a declaration. Node names are dropped, because they are derived from
 * other fields. Any other text is returned unchanged.
 */
export function unwrapValidateOutput(source: string | Uint8Array): string | Uint8Array {
  const reading = readYaml(source);
  if (reading.outcome === 'refused') return source;
  const { outcome, declaration } = reading.value;
  if (outcome !== 'accepted' || !isMapping(declaration)) return source;
  const nodes = Array.isArray(declaration['nodes']) ? declaration['nodes'].filter(isMapping) : [];
  const written = { ...declaration, nodes: nodes.map(({ name: _name, ...node }) => node) };
  // YAML 1.1 output quotes strings such as `yes`, which some parsers would otherwise read as booleans.
  return stringify(written, { lineWidth: 0, version: '1.1' });
}
