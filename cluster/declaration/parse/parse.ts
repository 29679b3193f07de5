import type { z } from 'zod';
import { addonSource } from '../addons.ts';
import type { Declaration, NodeDeclaration } from '../declaration.ts';
import { newestDefaultsGeneration, defaultsOf, firstDefaultsGeneration } from '../defaults.ts';
import { flagOf } from '../extra-args.ts';
import { mirrored, versionOfImage } from '../image-reference.ts';
import { defaultImages } from '../images.ts';
import { isDnsLabel } from '../kubernetes-names.ts';
import { isMapping, type Mapping } from '../mapping.ts';
import { withCalico } from '../pod-network.ts';
import { attributesWithPool, poolOf } from '../pools.ts';
import { inFileOrder, truncateProblems, sortByLine, deduplicateProblems } from '../problems/problem-list.ts';
import { problemAt } from '../problems/problem.ts';
import type { Problem, Finding, PathStep } from '../problems/problem.ts';
import { schemaProblems } from '../problems/schema-problems.ts';
import { crossFieldProblems } from '../rules/cross-rules.ts';
import { nodeCidrMaskSize } from '../rules/network-rules.ts';
import { versionProblems } from '../rules/version-rules.ts';
import { warningsFor } from '../rules/warnings.ts';
import { declarationSchema } from '../schema/schema.ts';
import type { DeclarationInput } from '../schema/schema.ts';
import { nthAddress } from '../subnet.ts';
import { defaultKubernetesVersion, legacyKubernetesVersion } from '../versions/minors.ts';
import { minorOf } from '../versions/versions.ts';
import { suspectCharacters } from './invisible-characters.ts';
import { problemIfUnrelatedYaml, problemIfUnrelatedText } from './not-a-declaration.ts';
import { convertOldSyntax } from './old-syntax.ts';
import { resolveImages } from './resolved-images.ts';
import { rkeProblem } from './rke.ts';
import { kindOfSecretIn } from './secrets.ts';
import { readYaml } from './yaml-document.ts';

export type DeclarationParseResult =
  | { outcome: 'accepted'; declaration: Declaration; warnings: Problem[] }
  | { outcome: 'refused'; problems: Problem[]; warnings: Problem[] };

/**
 * Size limit of a declaration with its aliases expanded and its defaults filled in (D-14). The limit exists because a Temporal worker
 * keeps two declarations per cluster in memory.
 */
const MAX_NORMALISED_BYTES = 3 * 1024 * 1024;

/** The cluster's current versions and generation of defaults. They apply unless cluster.yaml specifies its own. */
export interface VersionsAndDefaults extends VersionsInForce {
  /** Generation (numbered set) of defaults. If absent, because an older release did not store it, the first generation applies. */
  defaults?: number;
}

/** The text of a declaration that was accepted earlier, with the versions and defaults that apply if the text specifies none. */
export interface AcceptedText extends Partial<VersionsAndDefaults> {
  text: string;
}

/** Result of `parseAcceptedDeclaration`. The outcome `opened` means parsed but not validated. */
export type AcceptedParseResult =
  { outcome: 'opened'; declaration: Declaration } | { outcome: 'refused'; problems: Problem[] };

/**
 * Makes zod skip all checks. zod's types mark this option as @internal, so an update of zod may remove it. In that case
 * test/unit/accepted-declarations.test.ts fails.
 */
export const skipChecksOption: z.core.ParseContextInternal<z.core.$ZodIssue> = { skipChecks: true };

/**
 * Parses a declaration that was accepted earlier, possibly by an older release. Validation rules are skipped, because a rule that a later
 * release adds must not block an existing cluster. So code may rely on the types and defaults of a declaration, but must not assume that
 * the declaration satisfies newer rules.
 */
export function parseAcceptedDeclaration({ text, defaults, ...versions }: AcceptedText): AcceptedParseResult {
  const yaml = readYaml(text);
  if (yaml.outcome === 'refused') return yaml;
  const inForce = { kubernetesVersion: legacyKubernetesVersion, ...versions };
  const root = withDefaults(withVersions(convertOldSyntax(yaml.value).root, inForce), defaults);
  const parsed = declarationSchema.safeParse(root, skipChecksOption);
  if (!parsed.success)
    return { outcome: 'refused', problems: truncateProblems(schemaProblems(parsed.error.issues, root)) };
  return { outcome: 'opened', declaration: normalise(parsed.data) };
}

/**
 * Parses and validates a cluster.yaml that a user wants to apply. Never throws on bad input: all problems are reported at once, in the
 * order of the file. If the text specifies no versions or defaults, those of the existing cluster apply. For a text that was accepted
 * earlier, use `parseAcceptedDeclaration` instead.
 */
export function parseDeclaration(
  source: string | Uint8Array,
  inForce: VersionsAndDefaults = { kubernetesVersion: defaultKubernetesVersion, defaults: newestDefaultsGeneration },
): DeclarationParseResult {
  const yaml = readYaml(source);
  const wrongFileProblem =
    yaml.outcome === 'refused' ? problemIfUnrelatedText(source, yaml.problems) : problemIfUnrelatedYaml(yaml.value);
  if (wrongFileProblem !== undefined) return { outcome: 'refused', problems: [wrongFileProblem], warnings: [] };
  if (yaml.outcome === 'refused')
    return { outcome: 'refused', problems: truncateProblems(yaml.problems), warnings: [] };
  const { lineOf, text, value } = yaml;
  const rke = rkeProblem(value);
  if (rke !== undefined) return { outcome: 'refused', problems: [rke], warnings: [] };
  const { root: withoutDefaults, warnings: oldSyntaxWarnings } = convertOldSyntax(value);
  const root = withDefaults(withVersions(withoutDefaults, inForce), inForce.defaults);
  const parsed = declarationSchema.safeParse(root);
  const secrets = inFileOrder(secretsInValues(value), lineOf);
  const secretLines = secrets.map(({ line }) => line);
  const validationProblems = [
    ...schemaProblems(parsed.error?.issues ?? [], root),
    ...versionProblems(withoutDefaults),
    ...crossFieldProblems(root),
  ];
  const problems = [
    ...secrets,
    ...secretsInComments(text, secretLines),
    ...inFileOrder(deduplicateProblems(validationProblems, secrets), lineOf),
  ];
  const warnings = [...oldSyntaxWarnings, ...yaml.warnings()];
  if (problems.length > 0 || !parsed.success)
    return {
      outcome: 'refused',
      problems: truncateProblems(sortByLine([...suspectCharacters(text, problems), ...problems])),
      warnings: inFileOrder(warnings, lineOf),
    };
  return acceptIfWithinSizeLimit(normalise(parsed.data), (laterWarnings) =>
    inFileOrder([...warnings, ...laterWarnings], lineOf),
  );
}

/**
 * Returns the cluster's name, and whether the text sets `kubernetes_version`. Works even if the rest of the declaration is
 * invalid.
 */
export function peekNameAndVersion(source: string | Uint8Array): { cluster?: string; setsVersion: boolean } {
  const yaml = readYaml(source);
  const { name, kubernetes_version: version } = yaml.outcome === 'read' ? yaml.value : {};
  return {
    ...(typeof name === 'string' && isDnsLabel(name) && { cluster: name }),
    setsVersion: (version ?? '') !== '',
  };
}

function acceptIfWithinSizeLimit(
  declaration: Declaration,
  mergeWithParseWarnings: (warnings: Problem[]) => Problem[],
): DeclarationParseResult {
  const size = new TextEncoder().encode(JSON.stringify(declaration)).length;
  if (size <= MAX_NORMALISED_BYTES)
    return { outcome: 'accepted', declaration, warnings: mergeWithParseWarnings(warningsFor(declaration)) };
  const finding = {
    code: 'too-large',
    got: `${size} bytes with aliases expanded`,
    want: `at most ${MAX_NORMALISED_BYTES} bytes`,
    hint: 'aliases repeat too much data: shorten the labels and annotations that many nodes share',
  };
  return { outcome: 'refused', problems: [problemAt([], undefined, finding)], warnings: [] };
}

/**
 * Fills in the default `options`. Defaults come in numbered sets, called generations. The document's `defaults` field selects the
 * generation. If the field is absent, this function sets it to `currentGeneration`.
 */
function withDefaults(document: Mapping, currentGeneration = firstDefaultsGeneration): Mapping {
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

const DNS_ADDRESS_OFFSET = 10;
const RENEW_BEFORE_HOURS = 720;

/** Completes a valid document with the fields that are derived from other fields. */
function normalise(input: DeclarationInput): Declaration {
  const { certificates, constraints, images, kubernetes_version, node_cidr_mask_size, nodes, pod_subnet } = input;
  const addons = input.addons.map((addon) => ({ ...addon, source: addonSource(addon) ?? '' }));
  return {
    ...input,
    nodes: nodes.map((node) => normalisedNode(input, node)),
    node_cidr_mask_size: nodeCidrMaskSize(pod_subnet, node_cidr_mask_size),
    cluster_dns_address: input.cluster_dns_address ?? nthAddress(input.service_subnet, DNS_ADDRESS_OFFSET),
    images: resolveImages(kubernetes_version, images, input),
    addons: input.network === 'calico' ? withCalico(addons, images.registry_mirror) : addons,
    certificates: {
      ...certificates,
      renew_before_hours:
        certificates.renew_before_hours ?? Math.min(RENEW_BEFORE_HOURS, certificates.lifetime_hours / 3),
    },
    constraints: {
      ...constraints,
      control_plane_count: constraints.control_plane_count ?? nodes.filter((node) => node.control_plane).length,
    },
  };
}

function normalisedNode(input: DeclarationInput, node: DeclarationInput['nodes'][number]): NodeDeclaration {
  const { port } = input.ssh;
  const attributes = attributesWithPool(node, poolOf(input, node));
  return { ...node, ...attributes, name: node.hostname ?? node.address, ssh: { port, ...node.ssh } };
}

/** Returns a problem for each secret in a document's keys and values. The problems never contain the secrets. */
function secretsInValues(value: unknown, steps: PathStep[] = []): Problem[] {
  if (typeof value === 'string') {
    const kind = kindOfSecretIn(value, steps);
    return kind === undefined ? [] : [problemAt(steps, value, secretFinding(kind))];
  }
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([key, child]) => [
    ...(kindOfSecretIn(key) === undefined ? [] : [problemAt([...steps, key], undefined, secretFinding('a secret'))]),
    ...secretsInValues(child, [...steps, Array.isArray(value) ? Number(key) : key]),
  ]);
}

/**
 * Reports each secret in a YAML comment. `reportedLines` lists the lines whose values were already reported as secrets. To avoid reporting
 * a secret twice, comments on such a line or on the next line are skipped.
 */
function secretsInComments(text: string, reportedLines: readonly (number | undefined)[]): Problem[] {
  return text.split('\n').flatMap((content, index) => {
    const comment = /(?:^|\s)#(.*)$/.exec(content)?.[1];
    const line = index + 1;
    if (comment === undefined || reportedLines.includes(line) || reportedLines.includes(line - 1)) return [];
    const kind = kindOfSecretIn(comment.trim());
    return kind === undefined
      ? []
      : [{ ...problemAt([], undefined, secretFinding(kind)), got: `a comment in line ${line}`, line }];
  });
}

const secretFinding = (kind: string): Finding => ({
  code: 'secret',
  got: '(redacted)',
  want: 'no secret in the declaration',
  hint: `this looks like ${kind}: treat it as leaked, replace it, and keep it in Vault`,
});

/** The versions that were stored when the cluster's declaration was accepted. */
export interface VersionsInForce {
  /** Exact version of Kubernetes. */
  kubernetesVersion: string;
  /**
   * Tag of the etcd image that was paired with this Kubernetes version, e.g. `v3.7.4`. Older releases of this program stored no tag;
   * the current default tag then applies.
   */
  etcd?: string;
}

/**
 * Adds the cluster's versions to a document that does not specify them. etcd keeps its minor version until `kubernetes_version` changes,
 * even if this release pairs that Kubernetes version with another etcd minor version. An unrequested etcd upgrade could be irreversible,
 * because an older etcd may be unable to read data that a newer etcd has written.
 */
function withVersions(document: Mapping, { kubernetesVersion, etcd }: VersionsInForce): Mapping {
  const versioned =
    'kubernetes_version' in document ? document : { ...document, kubernetes_version: kubernetesVersion };
  if (etcd === undefined || versioned['kubernetes_version'] !== kubernetesVersion) return versioned;
  const images = versioned['images'] ?? {};
  const defaultImage = defaultImages(kubernetesVersion).etcd;
  const storedImage = defaultImage.replace(/:[^:]+$/u, `:${etcd}`);
  if (!isMapping(images) || 'etcd' in images || isSameMinor(defaultImage, storedImage)) return versioned;
  const { registry_mirror: mirror } = images;
  return {
    ...versioned,
    images: { ...images, etcd: typeof mirror === 'string' ? mirrored(storedImage, mirror) : storedImage },
  };
}

function isSameMinor(...images: [string, string]): boolean {
  const [one, other] = images.map(versionOfImage).map((version) => version && minorOf(version));
  return one === other;
}
