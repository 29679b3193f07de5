import { defaultsOf, firstDefaultsGeneration } from '../defaults.ts';
import { flagOf } from '../extra-args.ts';
import { isMapping, type Mapping } from '../mapping.ts';

/**
 * Fills in the default `options`. Defaults come in numbered sets, called generations. The document's `defaults` field selects the
 * generation. If the field is absent, this function sets it to `currentGeneration`.
 */
export function withDefaults(document: Mapping, currentGeneration = firstDefaultsGeneration): Mapping {
  const generation = document['defaults'] ?? currentGeneration;
  // If `generation` is not a number, it does not matter which defaults are filled in: the schema refuses the document later.
  const { options } = defaultsOf(typeof generation === 'number' ? generation : currentGeneration);
  return { ...document, defaults: generation, options: mergeDefaults(document['options'], options) };
}

/** Returns the declared value, with defaults for its missing fields. */
function mergeDefaults(declared: unknown, defaults: unknown): unknown {
  if (declared === undefined) return defaults;
  if (!isMapping(declared) || !isMapping(defaults)) return declared;
  const fields = Object.entries(defaults).map(([name, value]) => [
    name,
    name === 'extra_args' ? withDefaultFlags(declared[name], value) : mergeDefaults(declared[name], value),
  ]);
  return { ...declared, ...Object.fromEntries(fields) };
}

/** Appends the default flags that are not declared. The declared flags come first, because reported problems refer to them by index. */
function withDefaultFlags(declared: unknown, defaults: unknown): unknown {
  if (declared === undefined || !Array.isArray(defaults)) return defaults;
  if (!Array.isArray(declared)) return declared;
  const declaredNames = new Set(declared.map(nameOf));
  return [...declared, ...defaults.filter((entry) => !declaredNames.has(nameOf(entry)))];
}

const nameOf = (entry: unknown): string | undefined => (typeof entry === 'string' ? flagOf(entry)?.name : undefined);
