import { versionsInForce } from '../../activities/reconcile/declarations.ts';
import type { StoredDeclaration } from '../../activities/store/declarations.ts';
import { type InventoryTemplate, parseTemplate } from '../../cluster/declaration/inventory-template.ts';
import { peekNameAndVersion } from '../../cluster/declaration/parse/parse.ts';
import { problemText } from '../../cluster/declaration/problems/problem-text.ts';
import { readDeclaration } from '../declaration/declaration-file.ts';
import { fileRefusedError } from '../declaration/validated-file.ts';
import type { Session } from '../session/session.ts';
import { stderr } from '../terminal/terminal.ts';

export interface ValidatedTemplate {
  text: string;
  template: InventoryTemplate;
  /** The declaration in force; undefined for a new cluster. */
  latest: StoredDeclaration | undefined;
}

/**
 * Reads and validates an inventory template, and prints warnings to standard error.
 * @throws CkeError DeclarationMissing; DeclarationRefused with every problem
 */
export async function validateTemplateFile(session: Session, file: string): Promise<ValidatedTemplate> {
  const source = await readDeclaration(file);
  const text = typeof source === 'string' ? source : new TextDecoder().decode(source);
  const { cluster = '' } = peekNameAndVersion(text);
  const latest = cluster === '' ? undefined : await session.store().declarations.get(cluster, 'latest');
  const parsing = parseTemplate(text, latest && versionsInForce(cluster, latest));
  for (const warning of parsing.warnings) stderr.write(`warning: ${problemText(warning, file)}\n`);
  if (parsing.outcome === 'accepted') return { text, template: parsing.template, latest };
  throw fileRefusedError(
    `${file}: the template is refused`,
    parsing.problems.map((problem) => problemText(problem, file)),
    'correct the file; nothing was changed. docs/operate/inventory.md describes templates',
  );
}
