import { join } from 'node:path';
import { flags } from '../command.ts';
import { isPortOpen } from '../node/machine.ts';
import { ensureProcess, waitUntil } from '../processes.ts';
import { answersOk } from './http.ts';
import type { Server } from './server.ts';

const searchAttributes = ['Cluster=Keyword', 'Phase=Keyword', 'Outcome=Keyword'];

/** By default SQLite syncs to disk three times per transaction. These pragmas avoid that, and a killed server still loses no data. */
const pragmas = ['journal_mode=WAL', 'synchronous=NORMAL'].map((pragma) => `--sqlite-pragma=${pragma}`);

/** Collecting garbage less often costs about 150 MB of memory, but saves CPU time that the lab's nodes need. */
const goGcEnvironment = { GOGC: '300' };

/** Temporal's dev server with its Web UI. The history is stored in a file, so that it survives a restart. */
export const temporal: Server = {
  async start({ lab, paths, tools }) {
    const { ports } = lab;
    const [record, log] = [paths.record('temporal'), paths.log('temporal')];
    const settings = flags({
      ip: '127.0.0.1',
      port: ports.temporal,
      'ui-port': ports.temporalUi,
      'ui-codec-endpoint': `http://127.0.0.1:${ports.codecServer}`,
      'http-port': ports.temporalHttp,
      'metrics-port': ports.temporalMetrics,
      'db-filename': join(paths.server('temporal'), 'temporal.db'),
      // By default Temporal polls its internal transfer queue only 20 times a second, which delays each activity in a sequence by 50 ms.
      'dynamic-config-value': 'history.transferProcessorMaxPollRPS=500',
      'log-level': 'warn',
    });
    const attributes = searchAttributes.map((attribute) => `--search-attribute=${attribute}`);
    const argv = [tools('temporal'), 'server', 'start-dev', ...settings, ...attributes, ...pragmas];
    await ensureProcess(argv, {
      record,
      log,
      cwd: paths.server('temporal'),
      env: { ...process.env, ...goGcEnvironment },
    });
    const isReady = async () =>
      ((await isPortOpen('127.0.0.1', ports.temporal)) &&
        (await answersOk(`http://127.0.0.1:${ports.temporalUi}/api/v1/namespaces/default`))) ||
      undefined;
    await waitUntil('Temporal', isReady, { log, record, timeoutMilliseconds: 180_000 });
  },
};
