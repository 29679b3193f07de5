import type { RawNode } from '../declaration.ts';
import type { Problem } from '../problems/problem.ts';
import { declarationSchema } from '../schema/schema.ts';
import type { DeclarationInput } from '../schema/schema.ts';
import { nodeIdentityProblems } from './identity-rules.ts';
import { imageProblems } from './image-rules.ts';
import { networkProblems } from './network-rules.ts';
import { podNetworkProblems } from './pod-network-rules.ts';
import { poolProblems } from './pool-rules.ts';
import { removedEtcdFlags } from './removed-etcd-flags.ts';
import { unsupportedSettingProblems } from './unsupported-settings.ts';

/**
 * Checks the rules that involve several fields. The valid fields are checked even if other fields are invalid, so that all problems are
 * reported at once.
 */
export function crossFieldProblems(root: Record<string, unknown>): Problem[] {
  const parts = {
    fields: validFields(root),
    declaredFields: Object.keys(root),
    nodes: rawNodes(root['nodes']),
    poolNames: asList(root['pools']).flatMap((pool) => asString(field(pool, 'name')) ?? []),
  };
  return [
    ...nodeIdentityProblems(parts),
    ...poolProblems(parts),
    ...networkProblems(parts),
    ...podNetworkProblems(parts),
    ...imageProblems(parts),
    ...removedEtcdFlags(parts),
    ...unsupportedSettingProblems(parts),
  ];
}

function validFields(root: Record<string, unknown>): Partial<DeclarationInput> {
  const valid = Object.entries(declarationSchema.shape).flatMap(([name, schema]) => {
    const { success, data } = schema.safeParse(root[name]);
    return success && data !== undefined ? [[name, data] as const] : [];
  });
  return Object.fromEntries(valid);
}

function rawNodes(nodes: unknown): RawNode[] {
  return asList(nodes).map((node, index) => {
    const controlPlane = field(node, 'control_plane') ?? false;
    return {
      index,
      address: asString(field(node, 'address')),
      hostname: asString(field(node, 'hostname')),
      hostKey: asString(field(field(node, 'ssh'), 'host_key')),
      pool: asString(field(node, 'pool')),
      controlPlane: typeof controlPlane === 'boolean' ? controlPlane : 'unclear',
    };
  });
}

function asList(value: unknown): unknown[] {
  return Array.isArray(value) ? value : [];
}

function field(value: unknown, name: string): unknown {
  return typeof value === 'object' && value !== null ? Object.getOwnPropertyDescriptor(value, name)?.value : undefined;
}

function asString(value: unknown): string | undefined {
  return typeof value === 'string' ? value : undefined;
}
