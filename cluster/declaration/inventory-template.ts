import { stringify } from 'yaml';
import { z } from 'zod';
import { roleLabel, type FleetTemplate } from '../inventory/fleet-template.ts';
import type { NodeEntry } from '../inventory/node-of-machine.ts';
import { canonicalAddress } from './rules/address-rules.ts';
import type { Declaration } from './declaration.ts';
import { inventorySchema, nodeTemplateSchema, type InventorySettings } from './schema/inventory-schema.ts';
import { isMapping, type Mapping } from './mapping.ts';
import { convertOldSyntax } from './parse/old-syntax.ts';
import {
  parseAcceptedDeclaration,
  parseDeclaration,
  type AcceptedText,
  type VersionsAndDefaults,
  skipChecksOption,
} from './parse/parse.ts';
import { inFileOrder } from './problems/problem-list.ts';
import { problemAt, type Problem } from './problems/problem.ts';
import { schemaProblems, valueAt } from './problems/schema-problems.ts';
import { needsInventoryCode } from './rules/warnings.ts';
import { readYaml } from './parse/yaml-document.ts';

/** A cluster.yaml without machines: its nodes are templates, and an inventory lists the machines. */
export interface InventoryTemplate {
  inventory: InventorySettings;
  /** The node templates for control planes and worker nodes. */
  fleet: FleetTemplate;
  /** All other settings. `nodes` holds placeholders. */
  declaration: Declaration;
}

export type TemplateParseResult =
  | { outcome: 'accepted'; template: InventoryTemplate; warnings: Problem[] }
  | { outcome: 'refused'; problems: Problem[]; warnings: Problem[] };

const templateSchema = z.object({
  inventory: inventorySchema,
  nodes: z.array(nodeTemplateSchema).min(1).max(100),
});

type TemplateFields = z.output<typeof templateSchema>;

/** Parses and validates a new template. Reports all problems at once, with their line numbers. */
export function parseTemplate(text: string, inForce?: VersionsAndDefaults): TemplateParseResult {
  const yaml = readYaml(text);
  if (yaml.outcome === 'refused') return { ...yaml, warnings: [] };
  const { root } = convertOldSyntax(yaml.value);
  const parsed = templateSchema.safeParse(root);
  const templateProblems = parsed.success ? roleProblems(parsed.data, root) : schemaProblems(parsed.error.issues, root);
  const declarationResult = parseDeclaration(generatedText(text, placeholders(root)), inForce);
  const withTemplateLines = (problems: Problem[]) =>
    inFileOrder(
      problems.map(({ line: _line, ...problem }) => problem),
      yaml.lineOf,
    );
  const warnings = withTemplateLines(declarationResult.warnings.filter(({ code }) => code !== needsInventoryCode));
  if (parsed.success && templateProblems.length === 0 && declarationResult.outcome === 'accepted')
    return { outcome: 'accepted', template: templateOf(parsed.data, declarationResult.declaration), warnings };
  const declarationProblems = declarationResult.outcome === 'refused' ? declarationResult.problems : [];
  const reportedPaths = new Set(templateProblems.map(({ path }) => path));
  return {
    outcome: 'refused',
    problems: withTemplateLines([
      ...templateProblems,
      ...declarationProblems.filter(({ path }) => !reportedPaths.has(path)),
    ]),
    warnings,
  };
}

/** Parses an accepted template without validating it again, because an older release may have accepted it under other rules. */
export function parseAcceptedTemplate(accepted: AcceptedText): InventoryTemplate | undefined {
  const yaml = readYaml(accepted.text);
  if (yaml.outcome === 'refused') return undefined;
  const { root } = convertOldSyntax(yaml.value);
  const parsed = templateSchema.safeParse(root, skipChecksOption);
  const declarationResult = parseAcceptedDeclaration({
    ...accepted,
    text: generatedText(accepted.text, placeholders(root)),
  });
  return parsed.success && declarationResult.outcome === 'opened'
    ? templateOf(parsed.data, declarationResult.declaration)
    : undefined;
}

/** The cluster.yaml that is generated from a template and these nodes, with one node per line. */
export function generatedText(template: string, nodes: readonly NodeEntry[]): string {
  const yaml = readYaml(template);
  const { inventory: _inventory, nodes: _nodes, ...rest } = yaml.outcome === 'read' ? yaml.value : {};
  const settings = stringify(rest, { lineWidth: 0, aliasDuplicateObjects: false });
  return `${settings}nodes:\n${nodes.map((node) => `  - ${JSON.stringify(node)}\n`).join('')}`;
}

/** The entries of `nodes` as they are written in a declaration's text, with canonical addresses. */
export function nodeEntries(text: string): NodeEntry[] {
  const yaml = readYaml(text);
  const nodes = yaml.outcome === 'read' ? convertOldSyntax(yaml.value).root['nodes'] : [];
  return (Array.isArray(nodes) ? nodes : []).flatMap((node: unknown) => {
    const address = isMapping(node) ? node['address'] : undefined;
    return isMapping(node) && typeof address === 'string'
      ? [{ ...node, address: canonicalAddress(address) ?? address }]
      : [];
  });
}

function templateOf({ inventory, nodes }: TemplateFields, declaration: Declaration): InventoryTemplate {
  const [controlPlane] = nodes.filter((node) => node.control_plane);
  if (controlPlane === undefined) throw new TypeError('a template without a control plane was accepted');
  return { inventory, fleet: { controlPlane, workers: nodes.filter((node) => !node.control_plane) }, declaration };
}

/**
 * Returns placeholder nodes, so that the template can be validated like a complete cluster. There is one placeholder per node template,
 * followed by enough extra control planes to reach `control_plane_count`.
 */
function placeholders(root: Mapping): NodeEntry[] {
  const nodes = (Array.isArray(root['nodes']) ? root['nodes'] : []).filter(isMapping);
  const controlPlane = nodes.find((node) => node['control_plane'] === true);
  const count = valueAt(root, ['constraints', 'control_plane_count']);
  const extraControlPlanes =
    controlPlane === undefined || typeof count !== 'number' ? 0 : Math.min(Math.max(count, 1), 7) - 1;
  return [...nodes, ...Array.from({ length: extraControlPlanes }, () => controlPlane)].map((node, index) => ({
    ...node,
    address: `192.0.2.${index + 1}`,
  }));
}

/**
 * As in Cybozu's CKE, there must be exactly one template for control planes. If there are several templates for worker nodes, each needs
 * a different role.
 */
function roleProblems({ nodes }: TemplateFields, root: Mapping): Problem[] {
  const controlPlanes = nodes.filter((node) => node.control_plane).length;
  const roles = nodes.map((node) => (node.control_plane ? undefined : (node.labels[roleLabel] ?? '')));
  const hasSeveralWorkerTemplates = roles.filter((role) => role !== undefined).length > 1;
  const count = valueAt(root, ['constraints', 'control_plane_count']);
  return [
    ...(controlPlanes === 1
      ? []
      : [problemAt(['nodes'], nodes, { ...oneControlPlaneFinding, got: `${controlPlanes}` })]),
    ...(count === undefined ? [problemAt(['constraints', 'control_plane_count'], count, missingCountFinding)] : []),
    ...roles.flatMap((role, index) =>
      hasSeveralWorkerTemplates && role !== undefined && (role === '' || roles.indexOf(role) < index)
        ? [problemAt(['nodes', index, 'labels', roleLabel], role, distinctRoleFinding)]
        : [],
    ),
  ];
}

const oneControlPlaneFinding = {
  code: 'invalid-template',
  want: 'one node with control_plane: true',
  hint: 'constraints.control_plane_count sets how many control planes are created from that node template',
};
const missingCountFinding = {
  code: 'required',
  want: 'the number of control planes: 1, 3, 5 or 7',
  hint: 'constraints: {control_plane_count: 3}',
};
const distinctRoleFinding = {
  code: 'invalid-template',
  want: 'a different role for each worker template',
  hint: `labels: {${roleLabel}: compute}, using the role that the inventory gives these machines`,
};
