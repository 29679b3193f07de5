import type { Mapping } from '../mapping.ts';
import type { Problem } from '../problems/problem.ts';
import { declarationSchema } from '../schema/schema.ts';

export const notADeclarationCode = 'no-declaration';

const notADeclaration: Problem = {
  code: notADeclarationCode,
  path: '',
  got: 'a file that has neither nodes nor service_subnet',
  want: 'the declaration of a cluster',
  hint: 'pass a different file, or create a declaration with cke-client new',
};

/**
 * Detects a file that is not a declaration at all, such as a README or a script, and returns one problem instead of one per line. Returns
 * undefined for a declaration that merely has YAML mistakes.
 */
export function problemIfUnrelatedText(source: string | Uint8Array, problems: readonly Problem[]): Problem | undefined {
  const [first] = problems;
  if (first?.code !== 'yaml-syntax' || problems.some(({ code }) => code === 'too-deep')) return undefined;
  const text = typeof source === 'string' ? source : new TextDecoder().decode(source);
  return /^\W*(nodes|service_subnet)["']?\s*:/mu.test(text) ? undefined : notADeclaration;
}

/** Reports YAML of another kind, such as a Kubernetes manifest, as one problem, instead of one problem per field. */
export function problemIfUnrelatedYaml(root: Mapping): Problem | undefined {
  if ('nodes' in root || 'service_subnet' in root) return undefined;
  const unknown = Object.keys(root).filter((key) => !(key in declarationSchema.shape));
  return unknown.length < 3 ? undefined : notADeclaration;
}
