import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { beforeEach, describe, expect, test } from 'vitest';
import { isPortOpen } from '../../../lab/node/machine.ts';
import { writeDeclaration } from '../support/declaration.ts';
import { freshLab, prepareKubectl } from '../support/cluster-setup.ts';
import {
  apply,
  printMeasurement,
  lab,
  reconcile,
  formatSeconds,
  status,
  until,
  untilConverged,
} from '../support/harness.ts';
import { whileSealed } from '../support/sealed.ts';
import { untilActivityRuns } from '../support/temporal-server.ts';
import { expectClusterIntact } from '../support/intact.ts';

const sealedSeconds = 25;

describe('the manager’s Vault and Temporal become unavailable during a bootstrap', () => {
  // A retry of the test must also start with bare machines.
  beforeEach(async () => {
    await freshLab();
    await lab.startWorkers();
  });

  test('the bootstrap waits while Vault is sealed, and status says why; it then survives a Temporal crash and finishes', async () => {
    const file = writeDeclaration();
    const begun = performance.now();
    const applied = apply(file).catch(() => undefined);
    await untilActivityRuns('createFileContainer', 'installFiles');
    await whileSealed(sealedSeconds, async () =>
      expect((await status()).status?.lastReport?.outcome).not.toBe('converged'),
    );
    const unsealedAt = performance.now();
    // These activities run only after the etcd members have received their certificates from Vault.
    await untilActivityRuns('concludeBootstrap', 'restartMember', 'enableEtcdAuthentication');
    printMeasurement('from unsealing Vault until etcd runs', formatSeconds(performance.now() - unsealedAt));
    await lab.stopServer('temporal', 'kill');
    const { temporal } = lab.record().ports;
    await until('a closed port', async () => !(await isPortOpen('127.0.0.1', temporal)) || undefined, { seconds: 10 });
    await sleep(3000);
    await lab.startServer('temporal');
    await untilConverged(300);
    printMeasurement('bootstrap with Vault sealed and Temporal killed', formatSeconds(performance.now() - begun));
    await applied;
    expect(await reconcile()).toMatchObject({ outcome: 'converged', blockers: [], failed: [] });
    await expectClusterIntact({ declaration: readFileSync(file, 'utf8'), interruptedFileSets: Infinity });
    await prepareKubectl();
  }, 1_200_000);
});
