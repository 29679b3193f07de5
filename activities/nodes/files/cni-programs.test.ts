import { execFile } from 'node:child_process';
import {
  lstatSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { cniProgramScript } from './cni-programs.ts';

let root: string;
let imageDirectory: string;
let nodeDirectory: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'cke-cni-'));
  [imageDirectory, nodeDirectory] = [join(root, 'image'), join(root, 'node')];
  for (const directory of [imageDirectory, nodeDirectory]) mkdirSync(directory);
  for (const program of ['bridge', 'loopback', 'portmap'])
    writeFileSync(join(imageDirectory, program), 'from the image', { mode: 0o755 });
});
afterEach(() => rmSync(root, { recursive: true }));

const install = () =>
  promisify(execFile)('sh', [
    '-c',
    cniProgramScript.replaceAll('/host/opt/cni/bin', nodeDirectory).replaceAll('/opt/cni/bin', imageDirectory),
  ]);

test('missing CNI programs are installed as executables; programs installed by a network plug-in are kept', async () => {
  writeFileSync(join(nodeDirectory, 'bridge'), 'from a plug-in');
  symlinkSync('/nowhere', join(nodeDirectory, 'portmap'));
  await install();
  await install();
  expect(readdirSync(nodeDirectory).toSorted()).toEqual(['bridge', 'loopback', 'portmap']);
  expect(readFileSync(join(nodeDirectory, 'bridge'), 'utf8')).toBe('from a plug-in');
  expect(readFileSync(join(nodeDirectory, 'loopback'), 'utf8')).toBe('from the image');
  expect(lstatSync(join(nodeDirectory, 'loopback')).mode & 0o777).toBe(0o755);
});

test('an incomplete file left by an interrupted attempt is replaced', async () => {
  writeFileSync(join(nodeDirectory, '.loopback.next~'), 'half');
  await install();
  expect(readFileSync(join(nodeDirectory, 'loopback'), 'utf8')).toBe('from the image');
  expect(readdirSync(nodeDirectory)).toHaveLength(3);
});
