import { spawnSync } from 'node:child_process';
import { repository } from '../../lab/state.ts';
import { suiteInTurn, suites, suitesThatRun } from '../scenarios/suites.ts';

/** What one run tests. */
export interface Selection {
  /** Whether lint and the unit, simulation, workflow and integration tests run. */
  readonly basics: boolean;
  readonly suites: readonly string[];
  readonly limitMinutes: number;
}

/**
 * CI is killed from outside after 90 minutes, including the first build of the lab's servers; this lower limit leaves time to print a result.
 * The last suite gets only the time that remains.
 */
const limitMinutesOfCi = 84;

export const usage = `npm test                        lint, unit, simulation, workflow, integration, and the suite story
npm test -- --and-suite-in-turn the same, and the suite whose turn it is at this commit
npm run test:suite -- NAME…     only these suites
npm run test:all                npm test, and: ${suitesThatRun('in turn').join(' ')}
npm run test:all -- --release   the same, and: ${suitesThatRun('for releases').join(' ')}
`;

/** Reads the arguments of run-all.ts. Returns undefined unless they are one of those in `usage`. */
export function selectionOf(args: readonly string[], commits = countCommits): Selection | undefined {
  const [flag, ...names] = args;
  if (flag === '--suites' && names.length > 0 && names.every((name) => Object.hasOwn(suites, name)))
    return { basics: false, suites: names, limitMinutes: Infinity };
  const always = suitesThatRun('always');
  switch (args.join(' ')) {
    case '':
      return { basics: true, suites: always, limitMinutes: limitMinutesOfCi };
    case '--and-suite-in-turn':
      return { basics: true, suites: [...always, suiteInTurn(commits())], limitMinutes: limitMinutesOfCi };
    case '--all':
      return { basics: true, suites: suitesThatRun('always', 'in turn'), limitMinutes: Infinity };
    case '--all --release':
      return { basics: true, suites: Object.keys(suites), limitMinutes: Infinity };
    default:
      return undefined;
  }
}

/** Zero outside a git repository. */
function countCommits(): number {
  const { stdout } = spawnSync('git', ['rev-list', '--count', 'HEAD'], { cwd: repository, encoding: 'utf8' });
  return Number(stdout) || 0;
}
