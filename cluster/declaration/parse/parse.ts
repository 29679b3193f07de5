import type { z } from 'zod';
import { crossFieldProblems } from '../rules/cross-rules.ts';
import type { Declaration } from '../declaration.ts';
import { withDefaults } from './apply-defaults.ts';
import { newestDefaultsGeneration } from '../defaults.ts';
import { suspectCharacters } from './invisible-characters.ts';
import { normalise } from './normalise.ts';
import { isDnsLabel } from '../kubernetes-names.ts';
import { defaultKubernetesVersion, legacyKubernetesVersion } from '../versions/minors.ts';
import { convertOldSyntax } from './old-syntax.ts';
import { problemIfUnrelatedYaml, problemIfUnrelatedText } from './not-a-declaration.ts';
import { problemAt } from '../problems/problem.ts';
import { inFileOrder, truncateProblems, sortByLine, deduplicateProblems } from '../problems/problem-list.ts';
import type { Problem } from '../problems/problem.ts';
import { rkeProblem } from './rke.ts';
import { schemaProblems } from '../problems/schema-problems.ts';
import { declarationSchema } from '../schema/schema.ts';
import { secretsInComments, secretsInValues } from './secret-scan.ts';
import { versionProblems } from '../rules/version-rules.ts';
import { withVersions, type VersionsInForce } from './versions-in-force.ts';
import { warningsFor } from '../rules/warnings.ts';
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
