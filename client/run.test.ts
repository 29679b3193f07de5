import { spawnSync } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import { execPath } from 'node:process';
import { expect, test } from 'vitest';

const run = new URL('run.ts', import.meta.url).pathname;

test.each([['versions', '-o', 'json'], ['--help']])(
  'cke-client %s fails with a clear error when its output goes to a full disk',
  (...args) => {
    const full = openSync('/dev/full', 'w');
    const { status, stderr } = spawnSync(execPath, [run, ...args], {
      stdio: ['ignore', full, 'pipe'],
      encoding: 'utf8',
    });
    closeSync(full);
    expect(stderr).toBe('error: the output cannot be written: the disk is full\n');
    expect(status).toBe(1);
  },
);
