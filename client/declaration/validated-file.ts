import { declarationWithoutTrustedCas, parseNextRevision } from '../../activities/reconcile/declarations.ts';
import type { StoredDeclaration } from '../../activities/store/declarations.ts';
import type { Declaration } from '../../cluster/declaration/declaration.ts';
import {
  peekNameAndVersion,
  parseAcceptedDeclaration,
  parseDeclaration,
} from '../../cluster/declaration/parse/parse.ts';
import { problemText } from '../../cluster/declaration/problems/problem-text.ts';
import { CkeError } from '../../cluster/errors.ts';
import { parseDeclarationOffline, readDeclaration } from './declaration-file.ts';
import type { Session } from '../session/session.ts';
import { stderr } from '../terminal/terminal.ts';

/** A declaration file that the user passed to a command such as `apply` or `plan`. */
export interface GivenDeclaration {
  file: string;
  text: string;
  /** The declaration's problems that were already printed, before any server was contacted. */
  printedProblems?: string[];
}

/**
 * Reads a declaration file and reports its problems before any server is contacted. A problem is not always fatal: the file may be
 * identical to the accepted declaration, which stays valid even if it breaks a newer rule. `validateDeclarationFile` checks for this case
 * later, because the accepted declaration is stored in the management etcd.
 * @throws CkeError DeclarationMissing; DeclarationRefused with every problem, if the text is too malformed to be the accepted declaration
 */
export async function readGivenDeclaration(file: string): Promise<GivenDeclaration> {
  const source = await readDeclaration(file);
  const text = typeof source === 'string' ? source : new TextDecoder().decode(source);
  const parsing = parseDeclarationOffline(text);
  if (parsing.outcome === 'accepted') return { file, text };
  const problems = parsing.problems.map((problem) => problemText(problem, file));
  if (peekNameAndVersion(text).cluster === undefined || parseAcceptedDeclaration({ text }).outcome === 'refused')
    throw fileRefusedError(`${file}: the declaration is refused`, problems);
  stderr.write(`${problems.join('\n\n')}\n\n`);
  return { file, text, printedProblems: problems };
}

export interface ValidatedFile {
  declaration: Declaration;
  /** The revision in force; undefined for a new cluster. */
  latest: StoredDeclaration | undefined;
}

/**
 * Validates a file as the next declaration of its cluster, and prints warnings to standard error. A file that is identical to the accepted
 * declaration is never refused.
 * @throws CkeError DeclarationRefused with every problem that was not printed yet
 */
export async function validateDeclarationFile(
  session: Pick<Session, 'store'>,
  { file, text, printedProblems = [] }: GivenDeclaration,
): Promise<ValidatedFile> {
  const { cluster } = peekNameAndVersion(text);
  const latest = cluster === undefined ? undefined : await session.store().declarations.get(cluster, 'latest');
  const parsing = cluster === undefined ? parseDeclaration(text) : parseNextRevision({ cluster, latest, text });
  for (const warning of parsing.warnings) stderr.write(`warning: ${problemText(warning, file)}\n`);
  if (parsing.outcome === 'accepted') return { declaration: parsing.declaration, latest };
  if (cluster !== undefined && latest?.text === text) {
    stderr.write(
      `${file} is the accepted declaration, revision ${latest.revision}: it stays in force, but an edited version with these problems would be refused\n`,
    );
    return { declaration: declarationWithoutTrustedCas(cluster, latest), latest };
  }
  const problems = parsing.problems.map((problem) => problemText(problem, file));
  throw fileRefusedError(
    `${file}: the declaration is refused`,
    problems.filter((problem) => !printedProblems.includes(problem)),
  );
}

export function fileRefusedError(
  message: string,
  problems: string[],
  fix = 'correct the file; nothing was changed. To check the file offline, run: cke-client validate',
): CkeError {
  return new CkeError({
    code: 'DeclarationRefused',
    message: [message, ...problems].join('\n\n'),
    fix,
    remedy: 'never',
  });
}
