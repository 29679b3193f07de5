import type { Document } from 'yaml';

/**
 * Converts a parsed YAML document to plain values. Returns a problem if the document has too many aliases, or an alias without an anchor,
 * such as an unquoted `*.example.com`. The parser does not list these among the document's errors.
 */
export function yamlValueOf(document: Document, maxAliasCount = 100): { value: unknown } | { problem: string } {
  try {
    return { value: document.toJS({ maxAliasCount }) };
  } catch (error) {
    if (!(error instanceof ReferenceError)) throw error;
    return { problem: `${error.message}; put quotes around a value that begins with *` };
  }
}
