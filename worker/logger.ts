import { stderr, env } from 'node:process';
import { inspect } from 'node:util';
import { DefaultLogger } from '@temporalio/worker';
import type { LogLevel } from '@temporalio/worker';
import { CkeError } from '../cluster/errors.ts';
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

const levels = ['ERROR', 'WARN', 'INFO', 'DEBUG', 'TRACE'] as const satisfies readonly LogLevel[];

type Level = (typeof levels)[number];

/**
 * Returns the worker's log level from `CKE_LOG_LEVEL`, in upper or lower case. The default is `WARN`. Secrets are not logged at any level,
 * which `test/scenarios/encryption/canaries.test.ts` checks.
 * @throws CkeError SettingsInvalid if the value is not a log level
 */
export function logLevel(text: string = env['CKE_LOG_LEVEL'] || 'WARN'): Level {
  const found = levels.find((level) => level === text.toUpperCase());
  if (found !== undefined) return found;
  throw new CkeError({
    code: 'SettingsInvalid',
    message: 'CKE_LOG_LEVEL is not a log level',
    got: JSON.stringify(text.slice(0, 40)),
    want: levels.join(', ').toLowerCase(),
    fix: 'set CKE_LOG_LEVEL to one of these levels, or unset it to use the default (warn)',
    remedy: 'never',
  });
}
