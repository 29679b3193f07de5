import { problemAt } from './problem.ts';
import type { PathStep, Problem } from './problem.ts';

const MOST_PROBLEMS = 100;
/** Line numbers are looked up for at most this many problems: a hostile document has tens of thousands. */
const MOST_PLACED = 1000;

/** Problems with their lines, in the order of the file. */
export function inFileOrder(problems: Problem[], lineOf: (steps: PathStep[]) => number | undefined): Problem[] {
  const placed = problems.slice(0, MOST_PLACED).map((problem) => {
    const line = problem.line ?? lineOf(stepsOf(problem.path));
    return line === undefined ? problem : { ...problem, line };
  });
  return [...sorted(placed), ...problems.slice(MOST_PLACED)];
}

/** Sorts problems by line number; problems without a line come first. */
export function sorted(problems: Problem[]): Problem[] {
  return problems.toSorted((a, b) => (a.line ?? 0) - (b.line ?? 0));
}

/** Keeps the first 100 problems. If there are more, a last entry reports how many were left out. */
export function limited(problems: Problem[]): Problem[] {
  if (problems.length <= MOST_PROBLEMS) return problems;
  const rest = problems.length - MOST_PROBLEMS;
  const got = `${rest} more ${rest === 1 ? 'problem' : 'problems'}`;
  const finding = { code: 'more-problems', got, want: 'none', hint: 'correct those above first' };
  return [...problems.slice(0, MOST_PROBLEMS), problemAt([], undefined, finding)];
}

/** Drops problems that repeat an earlier one at the same path, and `secret-literal` problems at a path that `secrets` already reports. */
export function withoutRepetition(problems: Problem[], secrets: Problem[]): Problem[] {
  const secretPaths = new Set(secrets.map(({ path }) => path));
  const seen = new Set<string>();
  return problems.filter(({ path, code, want }) => {
    const key = `${path} ${code} ${want}`;
    if (seen.has(key) || (code === 'secret-literal' && secretPaths.has(path))) return false;
    seen.add(key);
    return true;
  });
}

function stepsOf(path: string): PathStep[] {
  return path
    .split('/')
    .slice(1)
    .map((step) => step.replaceAll('~1', '/').replaceAll('~0', '~'))
    .map((step) => (/^\d+$/.test(step) ? Number(step) : step));
}
