import { parseAcceptedTemplate } from '../../cluster/declaration/inventory-template.ts';
import { chosenClusterAndTemplate } from './inventory-cluster.ts';
import { inventoryRunText } from './inventory-text.ts';
import type { ClusterOptions, OutputOptions } from '../cli/options.ts';
import { ago, print } from '../terminal/output.ts';
import { inventorySchedule } from '../manager/schedules.ts';
import type { Session } from '../session/session.ts';

type Options = ClusterOptions & OutputOptions;

/** `cke-client inventory show`. */
export async function showInventory(session: Session, options: Options): Promise<void> {
  const { cluster, template } = await chosenClusterAndTemplate(session, options);
  const lastRun = await session.store().inventory.lastRun(cluster);
  const { text, by, at } = template;
  const source = parseAcceptedTemplate({ text })?.inventory;
  const schedule = await inventorySchedule(await session.temporal(), cluster);
  const asText = () =>
    [
      `cluster    ${cluster}`,
      `source     ${source?.sabakan?.url ?? source?.url ?? source?.command?.join(' ') ?? 'not readable by this release'}`,
      `template   set by ${by} ${ago(at, Date.now())}`,
      `schedule   ${schedule.state === 'running' ? `next at ${schedule.next ?? 'an unknown time'}` : `${schedule.state}: ${schedule.because}`}`,
      lastRun === undefined ? 'last       never queried' : `last       ${ago(lastRun.at, Date.now())}`,
      ...(lastRun === undefined ? [] : [inventoryRunText(lastRun, cluster)]),
    ].join('\n');
  const data = { cluster, source, by, at, schedule, ...(lastRun && { lastRun }), template: text };
  print({ data, format: options.output, asText });
}
