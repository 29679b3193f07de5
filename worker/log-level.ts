import { env } from 'node:process';
import type { LogLevel } from '@temporalio/worker';
import { CkeError } from '../cluster/errors.ts';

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
