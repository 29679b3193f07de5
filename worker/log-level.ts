import { env } from 'node:process';
import type { LogLevel } from '@temporalio/worker';
import { CkeError } from '../cluster/errors.ts';

const levels = ['ERROR', 'WARN', 'INFO', 'DEBUG', 'TRACE'] as const satisfies readonly LogLevel[];

type Level = (typeof levels)[number];

/**
 * The worker's log level: `CKE_LOG_LEVEL`, in upper or lower case, or `WARN`. No level logs secrets (`test/long/canaries.test.ts`).
 * @throws CkeError SettingsInvalid for another word
 */
export function logLevel(text: string = env['CKE_LOG_LEVEL'] || 'WARN'): Level {
  const found = levels.find((level) => level === text.toUpperCase());
  if (found !== undefined) return found;
  throw new CkeError({
    code: 'SettingsInvalid',
    message: 'CKE_LOG_LEVEL is not a log level',
    got: JSON.stringify(text.slice(0, 40)),
    want: levels.join(', ').toLowerCase(),
    fix: 'set it to one of these, or unset it for the default, warn',
    remedy: 'never',
  });
}
