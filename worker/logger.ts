import { stderr } from 'node:process';
import { inspect } from 'node:util';
import { DefaultLogger, type LogLevel } from '@temporalio/worker';
import { visibleText } from '../cluster/foreign-text.ts';

/** The SDK warns about each task queue that has only activities, such as the queue for a large cluster's looks. */
const aboutQueueWithoutWorkflows = 'No workflows registered';

/** The worker's log on standard error. Errors may quote output of nodes and log lines, so control characters are escaped. */
export function createLogger(level: LogLevel): DefaultLogger {
  return new DefaultLogger(level, ({ level: severity, timestampNanos, message, meta }) => {
    if (message.startsWith(aboutQueueWithoutWorkflows)) return;
    const at = new Date(Number(timestampNanos / 1_000_000n)).toISOString();
    const more = meta === undefined ? '' : ` ${inspect(meta)}`;
    stderr.write(`${visibleText(`${at} [${severity}] ${message}${more}`)}\n`);
  });
}
