import { describe, expect, test, vi } from 'vitest';
import { program } from './program.ts';
import { parsedLine } from './testing/parsed-line.ts';

describe('global flags may come before or after a command that supports them', () => {
  test.each<[string, string, Record<string, unknown>]>([
    ['nodes prepare cluster.yaml cp-1 --output json', 'nodes prepare', { output: 'json' }],
    ['nodes --output json prepare cluster.yaml', 'nodes prepare', { output: 'json' }],
    [
      '-o yaml --cluster prod --config cke.yaml status',
      'status',
      { output: 'yaml', cluster: 'prod', config: 'cke.yaml' },
    ],
    ['-c prod certificates list', 'certificates list', { cluster: 'prod', output: 'table' }],
    ['-c prod status -c test', 'status', { cluster: 'test' }],
    ['--config cke.yaml validate cluster.yaml', 'validate', { output: 'table' }],
  ])('%s', async (line, command, options) => {
    expect(await parsedLine(line.split(' '))).toMatchObject({ command, options });
  });

  test.each(['-o json kubeconfig', '--cluster prod validate cluster.yaml', '-o toml status'])(
    '%s is refused',
    async (line) => {
      await expect(parsedLine(line.split(' '))).rejects.toThrow(/has no option|Allowed choices/u);
    },
  );
});

describe('a flag means the same in every command', () => {
  test.each<[string, Record<string, unknown>]>([
    ['apply cluster.yaml', { wait: true }],
    ['apply cluster.yaml --wait', { wait: true }],
    ['apply -f cluster.yaml --no-wait -y', { wait: false, yes: true, file: 'cluster.yaml' }],
    ['reconcile --wait', { wait: true }],
    ['reconcile -w', { wait: true }],
    ['reconcile --no-wait', { wait: false }],
    ['resource set web.yaml -w', { wait: true }],
    ['resource set -f web.yaml -f api.yaml', { file: ['web.yaml', 'api.yaml'] }],
    ['status -w', { watch: true }],
    ['nodes prepare -f cluster.yaml worker-4 -y', { yes: true, file: 'cluster.yaml' }],
    ['kubeconfig --ttl 1h30m', { ttl: 1.5 }],
    ['etcd user add backup --prefix /backup/ --ttl 720h', { ttl: 720 }],
    ['etcd user add backup --prefix /backup/ --ttl 30d', { ttl: 720 }],
    ['replace cp-2 --with 10.0.0.17 --ssh-user cke', { sshUser: 'cke' }],
    ['replace cp-2 --with 10.0.0.17 --user cke', { user: 'cke' }],
  ])('%s', async (line, options) => {
    expect((await parsedLine(line.split(' '))).options).toMatchObject(options);
  });

  test('reconcile does not wait by default', async () => {
    expect((await parsedLine(['reconcile'])).options['wait']).toBeUndefined();
  });
});

describe('an unknown command is reported, with a suggestion if a similar one exists', () => {
  test.each([
    ['nodes prepar cluster.yaml', "error: unknown command 'prepar'\n(Did you mean prepare?)"],
    ['contexts remov prod', "error: unknown command 'remov'\n(Did you mean remove?)"],
    ['help satus', "error: unknown command 'satus'\n(Did you mean status?)"],
    ['help xyzzyx', "error: unknown command 'xyzzyx'"],
  ])('%s', async (line, expectedError) => {
    vi.spyOn(process.stderr, 'write').mockReturnValue(true);
    const call = program().parseAsync(line.split(' '), { from: 'user' });
    await expect(call.finally(() => vi.restoreAllMocks())).rejects.toThrow(expectedError);
  });
});
