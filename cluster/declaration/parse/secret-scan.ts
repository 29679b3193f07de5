import { problemAt } from '../problems/problem.ts';
import type { Finding, PathStep, Problem } from '../problems/problem.ts';
import { kindOfSecretIn } from './secrets.ts';

/** Returns a problem for each secret in a document's keys and values. The problems never contain the secrets. */
export function secretsInValues(value: unknown, steps: PathStep[] = []): Problem[] {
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
export function secretsInComments(text: string, reportedLines: readonly (number | undefined)[]): Problem[] {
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
