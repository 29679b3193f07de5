import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { isPortOpen } from '../../../lab/node/machine.ts';
import { dockerOf } from '../support/containers.ts';
import { putDataAside } from './etcd-data-loss.ts';
import { ensureCluster } from '../support/cluster-setup.ts';
import { printMeasurement, lab, reconcile, formatSeconds, status, until } from '../support/harness.ts';
import { underLoad } from '../support/under-load.ts';

const victim = 'cp-3';
const asideDirectory = '/var/lib/put-aside';

describe('an etcd member’s data directory is emptied by hand', () => {
  const victimData = { directory: '' };
  beforeAll(ensureCluster);
  afterAll(async () => {
    const { code } = await lab.node(victim).tryExec(['test', '-e', asideDirectory]);
    if (code === 0) await putBack(victimData.directory);
  });

  test('under write load, the member stays stopped and the status reports a blocker', () =>
    underLoad('an emptied data directory', async (load) => {
      load.excuse(victim);
      victimData.directory = await putDataAside(victim, asideDirectory);
      const etcd = dockerOf(lab.node(victim)).getContainer('etcd');
      const started = Date.parse((await etcd.inspect()).State.StartedAt);
      const emptiedAt = Date.now();
      await until('a status that reports the empty data directory (W-05)', reportsLostData, {
        seconds: 90,
        everyMilliseconds: 1000,
      });
      printMeasurement(
        'from emptying the directory until the status reports it',
        formatSeconds(Date.now() - emptiedAt),
      );
      expect((await reconcile()).blockers.map(({ gate, node: where }) => `${gate} ${where}`)).toContain(
        `W-05 ${victim}`,
      );
      expect((await reconcile()).outcome).toBe('blocked');
      const { State } = await etcd.inspect();
      expect(State.Running, 'the member must not run without its data').toBe(false);
      expect(Date.parse(State.StartedAt), 'the member must not have been restarted').toBe(started);
    }));

  test('the member refuses to start without its data, even when it is started by hand', async () => {
    const startSeconds = Math.floor(Date.now() / 1000);
    await dockerOf(lab.node(victim)).getContainer('etcd').start();
    const etcdLogs = () => lab.node(victim).exec(['sh', '-c', `docker logs --since ${startSeconds} etcd 2>&1`]);
    await until(
      'etcd’s log to show that the member refuses to start',
      async () => {
        expect(await servesClients()).toBe(false);
        return (await etcdLogs()).includes("couldn't find local name") || undefined;
      },
      { seconds: 30 },
    );
    await lab.node(victim).tryExec(['docker', 'kill', 'etcd']);
  });

  test('under write load, the member recovers automatically after its data is put back', () =>
    underLoad('an emptied data directory that is put back', async (load) => {
      load.excuse(victim);
      await putBack(victimData.directory);
      await until(
        'a converged cluster',
        async () => {
          const { status: entity, view } = await status();
          const synced = view?.etcd.state === 'observed' && view.etcd.members.every(({ sync }) => sync === 'synced');
          return (entity?.lastReport?.outcome === 'converged' && synced) || undefined;
        },
        { seconds: 180, everyMilliseconds: 2000 },
      );
      expect(await reconcile()).toMatchObject({ outcome: 'converged', blockers: [] });
    }));
});

async function reportsLostData(): Promise<true | undefined> {
  const { status: entity } = await status();
  return entity?.lastReport?.blockers.some(({ gate, node }) => gate === 'W-05' && node === victim) || undefined;
}

/** Whether anything listens on the member's client port. */
const servesClients = (): Promise<boolean> => isPortOpen(lab.node(victim).address, 2379);

async function putBack(directory: string): Promise<void> {
  await lab
    .node(victim)
    .exec([
      'sh',
      '-c',
      `rm -rf ${directory}/member && mv ${asideDirectory}/member ${directory}/ && rmdir ${asideDirectory}`,
    ]);
}
