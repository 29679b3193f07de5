import type { Finding } from './problems/problem.ts';
import { flagRestriction, isRepeatable, normaliseGoBoolean, riversFlags } from './rules/service-flags.ts';
import type { ServiceName } from './rules/service-flags.ts';

const flagPattern = /^(?:--([A-Za-z0-9][A-Za-z0-9_.-]*)|-(v))(?:=([\s\S]*))?$/;

/**
 * Splits a `--name=value` entry into name and value. Returns undefined if the text is not a flag. The returned name has no leading dashes,
 * and `_` becomes `-`, as in Kubernetes.
 */
export function flagOf(text: string): { name: string; value: string } | undefined {
  const match = flagPattern.exec(text);
  const name = match?.[1] ?? match?.[2];
  return name === undefined ? undefined : { name: name.replaceAll('_', '-'), value: match?.[3] ?? 'true' };
}

/** The value of the last entry that sets a flag. */
export function flagValue(extraArgs: readonly string[], name: string): string | undefined {
  return extraArgs.map(flagOf).findLast((flag) => flag?.name === name)?.value;
}

/** Like `flagValue`, but returns `true` or `false` for every spelling of a boolean that Go accepts, such as `1` or `False`. */
export function booleanFlag(extraArgs: readonly string[], name: string): string | undefined {
  const value = flagValue(extraArgs, name);
  return value && normaliseGoBoolean(value);
}

/** Validates one entry of `extra_args` (D-11, D-13). */
export function extraArgFinding(component: ServiceName, text: string): Finding | undefined {
  const control = /\p{Cc}/u.exec(text);
  if (control !== null) return controlCharacter;
  const flag = flagOf(text);
  if (flag === undefined || /\s--?[a-z]/.test(flag.value)) return onePerEntry;
  if (text.length > 4096) return tooLong;
  const restriction = flagRestriction(component, flag.name, flag.value);
  if (restriction === 'forbidden') return forbidden(flag.name);
  if (restriction === 'managed') return managed(flag.name);
  return component === 'rivers' || component === 'etcd-rivers' ? riversFinding(flag) : undefined;
}

/** Finds entries that repeat a flag. `index` is the position of the repetition, and `first` is the position of the flag's first entry. */
export function repeatedFlags(extraArgs: readonly string[]): { index: number; first: number; name: string }[] {
  const seen = new Map<string, number>();
  return extraArgs.flatMap((text, index) => {
    const name = flagOf(text)?.name;
    if (name === undefined || isRepeatable(name)) return [];
    const first = seen.get(name);
    if (first !== undefined) return [{ index, first, name }];
    seen.set(name, index);
    return [];
  });
}

/** Validates etcd's heartbeat interval and election timeout, both in milliseconds (D-13). */
export function electionFinding(extraArgs: readonly string[]): Finding | undefined {
  const heartbeat = Number(flagValue(extraArgs, 'heartbeat-interval') ?? 100);
  const election = Number(flagValue(extraArgs, 'election-timeout') ?? 1000);
  const got = `heartbeat-interval ${heartbeat}, election-timeout ${election}`;
  if (!Number.isInteger(heartbeat) || !Number.isInteger(election) || heartbeat < 1)
    return {
      code: 'etcd-timing',
      got,
      want: 'whole milliseconds, at least 1',
      hint: 'for example --heartbeat-interval=100',
    };
  if (election > 50_000) return { code: 'etcd-timing', got, want: 'at most 50000', hint: 'etcd accepts at most 50 s' };
  if (election >= 5 * heartbeat) return undefined;
  const hint = `election-timeout must be at least 5 times heartbeat-interval: ${5 * heartbeat} or more`;
  return { code: 'etcd-timing', got, want: 'election-timeout ≥ 5 × heartbeat-interval', hint };
}

function riversFinding({ name, value }: { name: string; value: string }): Finding | undefined {
  if (!riversFlags.includes(name))
    return {
      code: 'unknown-flag',
      want: riversFlags.map((flag) => `--${flag}`).join(', '),
      hint: 'rivers is implemented with HAProxy, and supports only these flags of the original CKE’s rivers',
    };
  if (/^\d+(ms|s|m)$/.test(value) && Number.parseInt(value, 10) > 0) return undefined;
  return {
    code: 'invalid-duration',
    want: 'a positive duration such as 5s',
    hint: 'a whole number followed by ms, s or m',
  };
}

const controlCharacter: Finding = {
  code: 'control-character',
  want: 'printable text',
  hint: 'remove the control character (newline, NUL, …) from the argument',
};

const onePerEntry: Finding = {
  code: 'one-flag-per-entry',
  want: 'one --name=value per entry',
  hint: 'give each flag an entry of its own, joined to its value with =',
};

const tooLong: Finding = {
  code: 'too-long',
  want: 'at most 4096 characters',
  hint: 'use a file and extra_binds instead',
};

const managed = (name: string): Finding => ({
  code: 'managed-flag',
  want: `no --${name} here`,
  hint: `--${name} is a managed flag: remove it, because its value is derived from the declaration`,
});

const forbidden = (name: string): Finding => ({
  code: 'forbidden-flag',
  want: `extra_args without this --${name}`,
  hint: `remove this forbidden flag: --${name} puts the cluster’s data or its safety at risk`,
});
