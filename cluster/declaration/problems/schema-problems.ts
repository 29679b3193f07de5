import type { z } from 'zod';
import { ownEntry } from '../mapping.ts';
import { problemAt } from './problem.ts';
import type { Finding, PathStep, Problem } from './problem.ts';
import { isSecretName } from '../parse/secrets.ts';
import { closestName } from './suggestion.ts';
import { defaultKubernetesVersion } from '../versions/minors.ts';

/** At most this many unknown fields are reported per mapping, each with a suggestion. */
const MAX_UNKNOWN_FIELDS = 200;

type Issue = z.core.$ZodIssue;

/** Converts zod's issues into problems. `root` is the document that was validated. */
export function schemaProblems(issues: readonly Issue[], root: unknown): Problem[] {
  return issues.flatMap((issue) => {
    const steps = issue.path.map((step) => (typeof step === 'symbol' ? String(step) : step));
    // The message of an `unrecognized_keys` issue is the list of known keys (see `strict` in field.ts).
    if (issue.code === 'unrecognized_keys')
      return issue.keys
        .slice(0, MAX_UNKNOWN_FIELDS)
        .map((key) => unknownField([...steps, key], issue.message.split(' '), root));
    if (issue.code === 'invalid_key') return keyProblems(issue.issues, steps);
    return [problemAt(steps, valueAt(root, steps), findingOf(issue, steps, valueAt(root, steps)))];
  });
}

/** The value at a path of keys and indexes; undefined if the path does not exist. */
export function valueAt(root: unknown, steps: readonly PathStep[]): unknown {
  return steps.reduce<unknown>(
    (value, step) =>
      typeof value === 'object' && value !== null && Object.hasOwn(value, step)
        ? Object.getOwnPropertyDescriptor(value, step)?.value
        : undefined,
    root,
  );
}

function keyProblems(issues: readonly Issue[], steps: PathStep[]): Problem[] {
  return issues.map((issue) => problemAt(steps, steps.at(-1), findingOf(issue, steps, steps.at(-1))));
}

function findingOf(issue: Issue, steps: readonly PathStep[], value: unknown): Finding {
  if (issue.code === 'custom') return ruleFinding(issue.params);
  if (issue.code === 'invalid_type') return typeFinding({ expected: issue.expected, steps, value });
  if (issue.code === 'invalid_value') return choiceFinding(issue.values.map(String), steps, value);
  if (issue.code === 'too_small' || issue.code === 'too_big') return sizeFinding(issue);
  return {
    code: 'invalid-value',
    want: 'plain text, number, boolean, list or mapping',
    hint: 'see docs/reference/declaration.md',
  };
}

function ruleFinding(params: Record<string, unknown> | undefined): Finding {
  const finding: unknown = params?.['finding'];
  if (isFinding(finding)) return finding;
  throw new TypeError('a custom schema rule failed without a finding in its params');
}

function isFinding(value: unknown): value is Finding {
  return typeof value === 'object' && value !== null && 'code' in value && 'want' in value && 'hint' in value;
}

const typeNames: Record<string, string> = {
  string: 'a text',
  boolean: 'true or false',
  number: 'a number',
  int: 'a whole number',
  array: 'a list',
  object: 'a mapping',
  record: 'a mapping',
};

function typeFinding({
  expected,
  steps,
  value,
}: {
  expected: string;
  steps: readonly PathStep[];
  value: unknown;
}): Finding {
  const want = typeNames[expected] ?? expected;
  if (value === undefined) return { code: 'required', want, hint: 'this field is required' };
  if (steps.length === 1 && steps[0] === 'kubernetes_version') return versionWrongTypeFinding;
  return { code: 'wrong-type', want, hint: typeHint(expected, value) };
}

const versionWrongTypeFinding: Finding = {
  code: 'invalid-version',
  want: `an exact version such as ${defaultKubernetesVersion}`,
  hint: 'write three numbers with dots between them',
};

function typeHint(expected: string, value: unknown): string {
  if (expected === 'boolean') return booleanHint(value);
  if (expected === 'string') return 'put the value in quotes: otherwise YAML does not read it as a string';
  if (expected === 'number' || expected === 'int') return numberHint(value);
  if (expected === 'array') return 'begin each entry with a hyphen';
  return 'write indented "key: value" lines below this field';
}

function booleanHint(value: unknown): string {
  if (typeof value !== 'string') return 'boolean expected: write true or false';
  if (/^(yes|no|on|off|y|n)$/i.test(value))
    return `boolean expected: YAML 1.2 has only true and false, so ${value} is a string`;
  return 'boolean expected: write true or false without quotes';
}

function numberHint(value: unknown): string {
  if (typeof value === 'string' && /^\s*-?\d+\s*$/.test(value)) return 'write the number without quotes';
  if (typeof value === 'string') return 'write a plain number, in the unit given in the field’s name';
  return 'write a whole number that is not infinite';
}

function choiceFinding(choices: string[], steps: readonly PathStep[], value: unknown): Finding {
  const want = choices.length === 1 ? (choices[0] ?? '') : `one of ${choices.join(', ')}`;
  if (value === undefined) return { code: 'required', want, hint: 'this field is required' };
  if (steps.length === 1 && steps[0] === 'apiVersion')
    return {
      code: 'unsupported-schema',
      want,
      hint: 'unsupported schema version: use a supported apiVersion, or a newer release of this program',
    };
  const suggestion = typeof value === 'string' ? closestName(value, choices) : undefined;
  return {
    code: 'invalid-choice',
    want,
    hint: suggestion === undefined ? 'no other value is allowed' : `did you mean ${suggestion}?`,
  };
}

function sizeFinding(issue: Extract<Issue, { code: 'too_small' | 'too_big' }>): Finding {
  const tooSmall = issue.code === 'too_small';
  const limit = tooSmall ? issue.minimum : issue.maximum;
  const bound = tooSmall ? `at least ${limit}` : `at most ${limit}`;
  if (issue.origin === 'array')
    return {
      code: tooSmall ? 'too-few' : 'too-many',
      want: `${bound} ${Number(limit) === 1 ? 'entry' : 'entries'}`,
      hint: tooSmall ? 'the list is too short' : 'the list is too long',
    };
  if (issue.origin === 'string')
    return {
      code: tooSmall ? 'too-short' : 'too-long',
      want: `${bound} ${Number(limit) === 1 ? 'character' : 'characters'}`,
      hint: 'the text has the wrong length',
    };
  const hint = tooSmall
    ? 'the value is below the lower bound of this field'
    : 'the value is above the upper bound of this field';
  return { code: 'out-of-range', want: bound, hint };
}

/** Hints for fields that users expect in a declaration, but that the schema does not have. */
const absentFieldHints = new Map([
  ['retired', 'there is no list of retired nodes: to retire a node, remove it from nodes'],
  ['retired_nodes', 'there is no list of retired nodes: to retire a node, remove it from nodes'],
  ['pause', 'pausing is not part of the declaration: run cke-client pause --reason TEXT'],
  ['paused', 'pausing is not part of the declaration: run cke-client pause --reason TEXT'],
  ['roles', 'a control plane is a node with control_plane: true'],
]);

/** Misnamed fields that appear in the original CKE's example files but never had an effect, mapped to the correct names. */
const correctFieldNames: Readonly<Record<string, string>> = {
  success_timeout_seconds: 'success_command_timeout',
  success_command_timeout_seconds: 'success_command_timeout',
};

function unknownField(steps: PathStep[], known: string[], root: unknown): Problem {
  const name = String(steps.at(-1));
  if (isSecretName(name)) return problemAt(steps, valueAt(root, steps), secretLiteralFinding);
  const suggestion = ownEntry(correctFieldNames, name) ?? closestName(name, known);
  return problemAt(steps, valueAt(root, steps), {
    code: 'unknown-field',
    want: suggestion ?? describeKnownFields(known),
    hint:
      absentFieldHints.get(name) ??
      (suggestion === undefined ? 'unknown field: remove it' : `unknown field: did you mean ${suggestion}?`),
  });
}

function describeKnownFields(known: string[]): string {
  return known.length > 12 ? `one of ${known.slice(0, 12).join(', ')}, …` : `one of ${known.join(', ')}`;
}

const secretLiteralFinding: Finding = {
  code: 'secret-literal',
  got: '(redacted)',
  want: 'no secret in the declaration',
  hint: 'a declaration holds only references to secrets: store secrets in Vault (cke-client init creates a cluster’s keys there)',
};
