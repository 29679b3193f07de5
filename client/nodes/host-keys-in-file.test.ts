import { chmodSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeEach, expect, test, vi } from 'vitest';
import { document } from '../../cluster/declaration/testing/minimal.ts';
import { offerHostKeys } from './host-keys-in-file.ts';
import { askPerson, canAsk } from '../terminal/terminal.ts';

vi.mock('../terminal/terminal.ts');

const directory = mkdtempSync(join(tmpdir(), 'cke-host-keys-'));
const file = join(directory, 'cluster.yaml');
const text = document();
const key = `SHA256:${'a'.repeat(43)}`;
const keys = new Map([['cp-1', key]]);

beforeEach(() => {
  writeFileSync(file, text);
  chmodSync(file, 0o640);
  vi.mocked(canAsk).mockReturnValue(true);
  vi.mocked(askPerson).mockReset().mockResolvedValue('yes');
});
afterAll(() => rmSync(directory, { recursive: true }));

test('when the answer is yes, the host keys are added to the file, and nothing else changes', async () => {
  expect(await offerHostKeys({ file, text }, keys)).toBe('written');
  expect(askPerson).toHaveBeenCalledWith(expect.stringContaining(`cp-1  ${key}`));
  const added = `control_plane: true, ssh: { host_key: "${key}" }`;
  expect(readFileSync(file, 'utf8')).toBe(text.replace('control_plane: true', added));
  expect(statSync(file).mode & 0o777).toBe(0o640);
  expect(readdirSync(directory)).toEqual(['cluster.yaml']);
});

test.each([
  ['the answer is no', keys, () => void vi.mocked(askPerson).mockResolvedValue('no')],
  ['there is no terminal to prompt on', keys, () => void vi.mocked(canAsk).mockReturnValue(false)],
  ['cloned machines present the same host key', new Map([...keys, ['worker-1', key]]), () => undefined],
  [
    'the file is edited while the prompt waits for an answer',
    keys,
    () =>
      void vi.mocked(askPerson).mockImplementation(async () => {
        writeFileSync(file, `${text}# mine\n`);
        return 'yes';
      }),
  ],
])('nothing is written when %s', async (_, offeredKeys, prepare) => {
  prepare();
  expect(await offerHostKeys({ file, text }, offeredKeys)).toBe('not written');
  expect(readFileSync(file, 'utf8')).not.toContain('host_key');
});
