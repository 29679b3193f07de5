import { chosenClusterAndTemplate } from './inventory-cluster.ts';
import { operatorName } from '../session/operator.ts';
import type { ClusterOptions, OutputOptions } from '../cli/options.ts';
import { print } from '../terminal/output.ts';
import { pauseInventorySchedule, resumeInventorySchedule } from '../manager/schedules.ts';
import type { Session } from '../session/session.ts';

type Options = ClusterOptions & OutputOptions;

/** `cke-client inventory pause`: stops querying the inventory until `inventory resume`. */
export async function pauseInventory(session: Session, options: Options & { reason: string }): Promise<void> {
  const { cluster } = await chosenClusterAndTemplate(session, options);
  const because = `${operatorName(session)}: ${options.reason}`;
  await pauseInventorySchedule(await session.temporal(), { cluster, because });
  const asText = () =>
    `${cluster}: inventory queries are paused. To resume: cke-client inventory resume --cluster ${cluster}`;
  print({ data: { cluster, because }, format: options.output, asText });
}

/** `cke-client inventory resume`. */
export async function resumeInventory(session: Session, options: Options): Promise<void> {
  const { cluster } = await chosenClusterAndTemplate(session, options);
  await resumeInventorySchedule(await session.temporal(), cluster);
  print({ data: { cluster }, format: options.output, asText: () => `${cluster}: inventory queries are resumed` });
}
