import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execPath } from 'node:process';
import { afterAll, expect, test } from 'vitest';
import { explainFailure } from '../cli/failure.ts';
import { parsedLine } from '../testing/parsed-line.ts';
import { newCommand } from './usage.ts';

const directory = mkdtempSync(join(tmpdir(), 'cke-new-'));
afterAll(() => rmSync(directory, { recursive: true }));

const clientScript = new URL('../run.ts', import.meta.url).pathname;
const nodes = ['--control-planes', '10.0.0.1', '--workers', '10.0.0.2'];

test('a file that can’t be written completely is removed', () => {
  const file = join(directory, 'full.yaml');
  const commandLine = [
    execPath,
    clientScript,
    'new',
    file,
    '--name',
    'prod',
    ...nodes,
    '--ssh-user',
    'cke',
    '--no-host-keys',
  ];
  // A file size limit of 0 simulates a full disk: the file is created, but writing to it fails.
  const { stderr, status } = spawnSync('sh', ['-c', 'ulimit -f 0; exec "$@"', 'sh', ...commandLine], {
    encoding: 'utf8',
  });
  expect(stderr).toMatch(/full\.yaml cannot be written/);
  expect(status).toBe(1);
  expect(existsSync(file)).toBe(false);
});

test.each([
  ['--control-planes 10.0.0.1,10.0.0.2,10.0.0.3 --workers 10.0.0.4'],
  ['--control-planes 10.0.0.1, 10.0.0.2 10.0.0.3 --workers 10.0.0.4'],
])('addresses may be separated by commas: %s', async (line) => {
  const { options } = await parsedLine(['new', ...line.split(' ')]);
  expect(options).toEqual({
    hostKeys: true,
    controlPlanes: ['10.0.0.1', '10.0.0.2', '10.0.0.3'],
    workers: ['10.0.0.4'],
  });
});

test('if the file name follows a list of addresses, the error says where to put the file name', async () => {
  const line = 'new --name prod --control-planes 10.0.0.1 --workers 10.0.0.2 prod.yaml';
  await expect(parsedLine(line.split(' '))).rejects.toThrow(
    /put the file before the lists: cke-client new prod\.yaml --control-planes/,
  );
});

test('if invalid flags prevent writing the file, the suggested fix is to rerun with other flags', async () => {
  const args = ['-', '--name', 'prod', '--control-planes', 'a,b,c', '--workers', '10.0.0.2', '--ssh-user', 'cke'];
  const errorText = await newCommand()
    .parseAsync(args, { from: 'user' })
    .then(() => 'nothing is wrong', explainFailure);
  expect(errorText).toMatch(/nothing was written[^]*fix +run cke-client new again, with other flags or answers$/);
});
