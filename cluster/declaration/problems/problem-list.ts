import { problemAt } from './problem.ts';
import type { PathStep, Problem } from './problem.ts';

const MAX_PROBLEMS = 100;
/** Line numbers are looked up for at most this many problems, because a malicious document can have tens of thousands of problems. */
const MAX_LINE_LOOKUPS = 1000;

/** Adds line numbers to problems, and sorts the problems by line. */
export function inFileOrder(problems: Problem[], lineOf: (steps: PathStep[]) => number | undefined): Problem[] {
  const withLines = problems.slice(0, MAX_LINE_LOOKUPS).map((problem) => {
    const line = problem.line ?? lineOf(stepsOf(problem.path));
    return line === undefined ? problem : { ...problem, line };
  });
  return [...sortByLine(withLines), ...problems.slice(MAX_LINE_LOOKUPS)];
}

/** Sorts problems by line number; problems without a line come first. */
export function sortByLine(problems: Problem[]): Problem[] {
  return problems.toSorted((a, b) => (a.line ?? 0) - (b.line ?? 0));
}

/** Keeps the first 100 problems. If there are more, a last entry reports how many were left out. */
export function truncateProblems(problems: Problem[]): Problem[] {
  if (problems.length <= MAX_PROBLEMS) return problems;
  const omitted = problems.length - MAX_PROBLEMS;
  const got = `${omitted} more ${omitted === 1 ? 'problem' : 'problems'}`;
  const finding = { code: 'more-problems', got, want: 'none', hint: 'fix the problems above first' };
  return [...problems.slice(0, MAX_PROBLEMS), problemAt([], undefined, finding)];
}

/**
 * Drops each problem that repeats an earlier problem at the same path. Also drops a `secret-literal` problem if `secretProblems`, which
 * are reported separately, already has a problem at that path.
 */
export function deduplicateProblems(problems: Problem[], secretProblems: Problem[]): Problem[] {
  const secretPaths = new Set(secretProblems.map(({ path }) => path));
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
