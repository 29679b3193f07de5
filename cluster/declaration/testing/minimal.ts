import type { Declaration } from '../declaration.ts';
import { parseDeclaration } from '../parse/parse.ts';
import type { Problem } from '../problems/problem.ts';

/**
 * Builds a small valid document. Each entry of `fields` is YAML text that replaces the default field of the same name, or adds a field.
 */
export function document(fields: Record<string, string> = {}): string {
  const base: Record<string, string> = {
    name: 'name: demo',
    nodes:
      'nodes:\n  - {address: 10.0.0.11, hostname: cp-1, user: cke, control_plane: true}\n  - {address: 10.0.0.21, hostname: worker-1, user: cke}',
    service_subnet: 'service_subnet: 10.96.0.0/16',
  };
  return `${Object.values({ ...base, ...fields }).join('\n')}\n`;
}

/** Builds the `nodes` field in YAML flow style. Each entry holds the fields of one node. */
export function nodes(...entries: string[]): { nodes: string } {
  return { nodes: `nodes:\n${entries.map((entry) => `  - {${entry}}`).join('\n')}` };
}

/** Builds a `nodes` field with one control plane, and one worker node that has exactly the given fields. */
export function worker(fields: string): { nodes: string } {
  return nodes('address: 10.0.0.11, hostname: cp-1, user: cke, control_plane: true', fields);
}

/** Builds a `nodes` field with the given numbers of control planes and worker nodes. */
export function fleet(controlPlanes: number, workers = 0): { nodes: string } {
  const line = (index: number) =>
    `address: 10.0.0.${index + 1}, user: cke${index < controlPlanes ? ', control_plane: true' : ''}`;
  return nodes(...Array.from({ length: controlPlanes + workers }, (_, index) => line(index)));
}

/** Selects the encryption provider `kms`, with which Vault wraps the data keys of Secrets. */
export const withKms = {
  secrets_encryption:
    'secrets_encryption: {provider: kms, vault: {address: "https://10.0.0.5:8200", ca: "-----BEGIN CERTIFICATE-----\\nMIIB\\n-----END CERTIFICATE-----"}}',
};

/** Builds an `options` field with the settings of one component. */
export function options(component: string, fields: string): { options: string } {
  return { options: `options:\n  ${component}: {${fields}}` };
}

/** The declaration of a document that must be valid. */
export function accepted(text: string): Declaration {
  const result = parseDeclaration(text);
  if (result.outcome === 'refused') throw new Error(`refused: ${JSON.stringify(result.problems)}`);
  return result.declaration;
}

/** The problems of a document that must be refused. */
export function refused(source: string | Uint8Array): Problem[] {
  const result = parseDeclaration(source);
  if (result.outcome === 'accepted') throw new Error('accepted, and should have been refused');
  return result.problems;
}
