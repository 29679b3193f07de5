import type { Declaration } from '../cluster/declaration/declaration.ts';
import { operatorName } from './operator.ts';
import { addonChangeText, prepareAddons } from './resources/addon-changes.ts';
import { ensureSchedules } from './schedules.ts';
import type { Session } from './session.ts';
import { stderr } from './terminal.ts';

/** Sets up the parts of a generated declaration that a worker can't: add-on manifests and Temporal schedules. */
export async function followDeclaration(session: Session, declaration: Declaration): Promise<void> {
  const addons = await prepareAddons(session, declaration);
  await addons.store(operatorName(session));
  for (const change of addons.changes) stderr.write(`${declaration.name}: add-on ${addonChangeText(change)}\n`);
  await ensureSchedules(await session.temporal(), declaration);
}
