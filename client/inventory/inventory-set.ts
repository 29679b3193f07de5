import { syncAddonsAndSchedules } from './sync-addons-and-schedules.ts';
import { validateTemplateFile } from './validated-template.ts';
import { operatorName } from '../session/operator.ts';
import type { OutputOptions } from '../cli/options.ts';
import { print } from '../terminal/output.ts';
import { ensureInventorySchedule } from '../manager/schedules.ts';
import type { Session } from '../session/session.ts';

/** `cke-client inventory set FILE`: stores a template. From then on, the cluster's nodes are generated from it and the inventory. */
export async function setTemplate(session: Session, file: string, { output }: OutputOptions): Promise<void> {
  const { text, template, latest } = await validateTemplateFile(session, file);
  const { declaration, inventory } = template;
  const { name } = declaration;
  await session
    .store()
    .inventory.setTemplate(name, { text, replaces: latest?.revision ?? 0, by: operatorName(session) });
  if (latest !== undefined) await syncAddonsAndSchedules(session, declaration);
  await ensureInventorySchedule(await session.temporal(), { cluster: name, everyMinutes: inventory.every_minutes });
  const asText = () =>
    `${name}: the template is stored; the inventory is queried every ${inventory.every_minutes} min.\n` +
    `Next: cke-client inventory plan --cluster ${name}`;
  print({ data: { cluster: name, everyMinutes: inventory.every_minutes }, format: output, asText });
}
