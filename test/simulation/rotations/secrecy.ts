import { notificationsOf } from '../../../cluster/notifications/notification.ts';
import { recordViolation } from '../model/world.ts';
import type { RotationScene } from './scene.ts';
import { secretMark } from './vault.ts';

/**
 * P12: no secret from Vault appears in any text that people can read or that is stored or logged: plans, titles, reports, errors,
 * notifications, activity inputs and results, records, or container labels.
 */
export function checkSecrecy({ simulation, rotationState }: RotationScene): void {
  const { world, lastReport } = simulation;
  const labelsAndLogs = [...world.hosts.values()].flatMap(({ containers }) =>
    [...containers.values()].flatMap((container) => [...Object.values(container.labels), ...container.log]),
  );
  const report = lastReport && { ...lastReport, failed: [], revision: world.declarations.length, epoch: world.epoch };
  const textsBySource = {
    'an activity input, an activity result or a plan': rotationState.visibleTexts,
    'the simulation trace': world.trace,
    'a label or a log of a container': labelsAndLogs,
    'a record': [JSON.stringify(world.records), ...world.declarations.map((one) => JSON.stringify(one))],
    'a report or a notification': report
      ? [JSON.stringify(report), JSON.stringify(notificationsOf('model', report))]
      : [],
  };
  for (const [where, texts] of Object.entries(textsBySource)) {
    const found = texts.find((text) => text.includes(secretMark));
    if (found !== undefined) return recordViolation(world, 'P12', `${where} has a secret: ${found.slice(0, 200)}`);
  }
}
