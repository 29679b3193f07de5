import type { Declaration } from '../../cluster/declaration/declaration.ts';
import { operatorName } from '../session/operator.ts';
import { addonChangeText, prepareAddons } from '../resources/addon-changes.ts';
import { ensureSchedules } from '../manager/schedules.ts';
import type { Session } from '../session/session.ts';
import { stderr } from '../terminal/terminal.ts';

/**
 * Stores the add-on manifests and sets up the Temporal schedules for a declaration that was generated from an inventory. The client does
 * this because a worker can't.
 */
export async function syncAddonsAndSchedules(session: Session, declaration: Declaration): Promise<void> {
  const addons = await prepareAddons(session, declaration);
  await addons.store(operatorName(session));
  for (const change of addons.changes) stderr.write(`${declaration.name}: add-on ${addonChangeText(change)}\n`);
  await ensureSchedules(await session.temporal(), declaration);
}
