import { defaultsOf, firstDefaults } from './defaults.ts';
import { flagOf } from './extra-args.ts';
import { isMapping, type Mapping } from './mapping.ts';

/** Sets `defaults` to the generation `inForce` if the document names no generation, and fills in that generation's default `options`. */
export function withDefaults(document: Mapping, inForce = firstDefaults): Mapping {
  const generation = document['defaults'] ?? inForce;
  // Anything but a number is refused by the schema.
  const { options } = defaultsOf(typeof generation === 'number' ? generation : inForce);
  return { ...document, defaults: generation, options: completed(document['options'], options) };
}

/** The declared value, with defaults for the fields that it leaves out. */
function completed(declared: unknown, defaults: unknown): unknown {
  if (declared === undefined) return defaults;
  if (!isMapping(declared) || !isMapping(defaults)) return declared;
  const fields = Object.entries(defaults).map(([name, value]) => [
    name,
    name === 'extra_args' ? withFlags(declared[name], value) : completed(declared[name], value),
  ]);
  return { ...declared, ...Object.fromEntries(fields) };
}

/** The file's entries come first, because problems refer to them by index. */
function withFlags(declared: unknown, defaults: unknown): unknown {
  if (declared === undefined || !Array.isArray(defaults)) return defaults;
  if (!Array.isArray(declared)) return declared;
  const named = new Set(declared.map(nameOf));
  return [...declared, ...defaults.filter((entry) => !named.has(nameOf(entry)))];
}

const nameOf = (entry: unknown): string | undefined => (typeof entry === 'string' ? flagOf(entry)?.name : undefined);
