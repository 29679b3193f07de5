import { execFileSync, spawnSync } from 'node:child_process';
import { describe, expect, test } from 'vitest';
import { program } from '../program.ts';
import { completionScript } from './completion.ts';
import { flagValues } from './tree.ts';

/** Each case has the words that the user typed (the last word is unfinished), and the expected completions. */
const cases: [string[], string[]][] = [
  [['cert'], ['certificates']],
  [['nodes', 'p'], ['prepare']],
  [['nodes', 'prepare', '--up'], ['--upgrade-runtime']],
  [
    ['status', '--output', ''],
    ['json', 'table', 'yaml'],
  ],
  [['-c', 'prod', 'secrets', 's'], ['status']],
  [['certificates', 'rotate-ca', 'etcd-p'], ['etcd-peer']],
  [['why', ''], []],
];

describe('completions that shells offer', () => {
  test.each(cases)('bash: cke-client %j', (words, offered) => {
    const script = `${completionScript(program(), 'bash')}
      COMP_WORDS=(cke-client "$@"); COMP_CWORD=$#; _cke_client; printf '%s\\n' "\${COMPREPLY[@]}"`;
    expect(linesOf(execFileSync('bash', ['-c', script, 'bash', ...words]))).toEqual(offered);
  });

  const hasFish = spawnSync('fish', ['--version']).status === 0;
  test.skipIf(!hasFish).each(cases)('fish: cke-client %j', (words, offered) => {
    const input = `${completionScript(program(), 'fish')}\ncomplete -C '${['cke-client', ...words].join(' ')}'`;
    expect(
      linesOf(execFileSync('fish', ['--no-config', '--command', input])).map((line) => line.split('\t')[0]),
    ).toEqual(offered);
  });

  const hasZsh = spawnSync('zsh', ['--version']).status === 0;
  test.skipIf(!hasZsh)('zsh accepts the script', () => {
    expect(spawnSync('zsh', ['-n'], { input: completionScript(program(), 'zsh') }).status).toBe(0);
  });
});

test('file names are offered for flags that take a file', () => {
  const files = flagValues(program()).filter(({ value }) => value === 'file');
  expect(files.map(({ flag }) => flag)).toEqual(
    expect.arrayContaining(['--config', '-f', '--file', '--out', '--ssh-key']),
  );
});

function linesOf(output: Buffer): string[] {
  return output
    .toString()
    .split('\n')
    .filter((line) => line !== '')
    .toSorted();
}
