import { stderr } from 'node:process';
import { inspect } from 'node:util';
import { DefaultLogger, type LogLevel } from '@temporalio/worker';
import { escapeControlCharacters } from '../cluster/foreign-text.ts';

/** The Temporal SDK logs this warning for each task queue that has only activities, such as the queue for observing a large cluster. */
const noWorkflowsWarning = 'No workflows registered';

/** Creates a logger that writes to standard error. It escapes control characters, because errors may quote node output and log lines. */
export function createLogger(level: LogLevel): DefaultLogger {
  return new DefaultLogger(level, ({ level: severity, timestampNanos, message, meta }) => {
    if (message.startsWith(noWorkflowsWarning)) return;
    const at = new Date(Number(timestampNanos / 1_000_000n)).toISOString();
    const metaText = meta === undefined ? '' : ` ${inspect(meta)}`;
    stderr.write(`${escapeControlCharacters(`${at} [${severity}] ${message}${metaText}`)}\n`);
  });
}
