import { expect, test } from 'vitest';
import { version, versionOfWorker, workerIdentity } from '../../activities/manager/version.ts';
import { versionWarning } from './session.ts';

test('a worker reports its version', () => {
  expect(versionOfWorker(workerIdentity({ host: 'manager', pid: 7 }))).toBe(version);
});

test.each<[string, string[], string | undefined]>([
  ['another version', ['cke-0.1.0@manager#7'], "client is version 0.2.0, but the manager's worker is version 0.1.0:"],
  ['two other versions', ['cke-0.1.0@a#7', 'cke-0.3.0-rc.1@b#7'], 'worker is version 0.1.0 and 0.3.0-rc.1:'],
  ['the same version', ['cke-0.2.0@manager#7'], undefined],
  [
    'a matching worker, while the old worker is still listed after an upgrade',
    ['cke-0.1.0@manager#7', 'cke-0.2.0@manager#8'],
    undefined,
  ],
  ['an old worker that reports no version', ['cke@manager#7'], undefined],
  ['no worker', [], undefined],
])('a warning is given only if workers report versions and none matches the client: %s', (_, workers, expected) => {
  const warning = versionWarning('0.2.0', workers);
  if (expected === undefined) expect(warning).toBeUndefined();
  else expect(warning).toContain(expected);
});
