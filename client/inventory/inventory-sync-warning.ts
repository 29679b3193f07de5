import { isGenerated } from '../../activities/inventory/generated-declaration.ts';
import type { Session } from '../session/session.ts';
import { stderr } from '../terminal/terminal.ts';

/** Warns that applying a hand-written declaration suspends updates from the inventory until the inventory template is set again. */
export async function warnIfInventorySyncStops(session: Session, cluster: string, text: string): Promise<void> {
  if (isGenerated(text) || (await session.store().inventory.template(cluster)) === undefined) return;
  stderr.write(
    `warning: ${cluster} follows an inventory, and this declaration stops the updates from the inventory. To resume them: put the change into the template, and run cke-client inventory set template.yaml\n`,
  );
}
