import { expect, test } from 'vitest';
import { refused } from './minimal.ts';

export interface BadInput {
  /** Describes the mistake as an operator would. The description becomes part of the test's name. */
  mistake: string;
  source: string | Uint8Array;
  code: string;
  path?: string;
  /** A pattern that must match the problem's `got`, `want` and `hint`, joined by spaces in this order. */
  says?: RegExp;
}

export function bad(mistake: string, rest: Omit<BadInput, 'mistake'>): BadInput {
  return { mistake, ...rest };
}

/**
 * Defines one test per bad input. The test expects a problem with the given code and path, whose text matches `says`. It also checks that
 * no problem has an overlong `got`, or an empty `want` or `hint`.
 */
export function testBadInputs(cases: BadInput[]): void {
  test.each(cases)('$mistake', ({ source, code, path, says }) => {
    const problems = refused(source);
    const found = problems.find((problem) => problem.code === code && (path === undefined || problem.path === path));
    expect(found, JSON.stringify(problems)).toBeDefined();
    expect(`${found?.got} ${found?.want} ${found?.hint}`).toMatch(says ?? /./);
    for (const { got, hint, want } of problems) {
      expect(got.length).toBeLessThanOrEqual(80);
      expect(want).not.toBe('');
      expect(hint).not.toBe('');
    }
  });
}
