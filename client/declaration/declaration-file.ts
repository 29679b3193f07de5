import { readFile } from 'node:fs/promises';
import process from 'node:process';
import { text } from 'node:stream/consumers';
import { stringify } from 'yaml';
import { isMapping } from '../../cluster/declaration/mapping.ts';
import {
  peekNameAndVersion,
  parseDeclaration,
  type DeclarationParseResult,
} from '../../cluster/declaration/parse/parse.ts';
import { readYaml } from '../../cluster/declaration/parse/yaml-document.ts';
import { minors } from '../../cluster/declaration/versions/minors.ts';
import { CkeError } from '../../cluster/errors.ts';
import { describeFileError } from '../../cluster/file-errors.ts';

/**
 * Validates a declaration without a server. Offline, the Kubernetes version that an existing cluster runs is unknown. So a
 * declaration that names no version is accepted if it is valid for a new cluster, or for at least one supported minor version.
 */
export function parseDeclarationOffline(source: string | Uint8Array): DeclarationParseResult {
  const asNewCluster = parseDeclaration(source);
  if (asNewCluster.outcome === 'accepted' || peekNameAndVersion(source).setsVersion) return asNewCluster;
  for (const { tested } of Object.values(minors).toReversed()) {
    const parsing = parseDeclaration(source, { kubernetesVersion: tested });
    if (parsing.outcome === 'accepted') return parsing;
  }
  return asNewCluster;
}

/**
 * Reads a declaration from a file, or from standard input for `-`. Throws CkeError (`DeclarationMissing`) when the file cannot be read.
 */
export async function readDeclaration(file: string): Promise<string | Uint8Array> {
  if (file === '-') return unwrapValidateOutput(await text(process.stdin));
  try {
    return unwrapValidateOutput(utf16Decoded(await readFile(file)));
  } catch (error) {
    throw new CkeError({
      code: 'DeclarationMissing',
      message: `${file}: cannot be read`,
      got: describeFileError(error, 'read'),
      want: 'a file with the declaration of a cluster',
      fix: 'name another file, or create a declaration with cke-client new',
      remedy: 'never',
    });
  }
}

/** Decodes UTF-16 with a byte-order mark, which PowerShell's `>` writes. Returns any other input unchanged. */
export function utf16Decoded(bytes: Uint8Array): string | Uint8Array {
  const [first, second] = bytes;
  if (first === 0xff && second === 0xfe) return new TextDecoder('utf-16le').decode(bytes);
  if (first === 0xfe && second === 0xff) return new TextDecoder('utf-16be').decode(bytes);
  return bytes;
}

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
