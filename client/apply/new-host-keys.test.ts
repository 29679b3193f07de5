import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeEach, expect, test, vi } from 'vitest';
import { scanHostKey } from '../../activities/nodes/ssh/scan-host-key.ts';
import { askPerson, stderr } from '../terminal/terminal.ts';
import { newCommand } from '../declaration/usage.ts';

vi.mock('../terminal/terminal.ts');
vi.mock('../../activities/nodes/ssh/scan-host-key.ts');

const directory = mkdtempSync(join(tmpdir(), 'cke-new-host-keys-'));
afterAll(() => rmSync(directory, { recursive: true }));

const fingerprint = (letter: string) => `SHA256:${letter.repeat(43)}`;
const keys: Record<string, string> = { '10.0.0.1': fingerprint('a'), '10.0.0.2': fingerprint('b') };

let printed: string;
beforeEach(() => {
  vi.mocked(askPerson).mockReset();
  printed = '';
  vi.spyOn(stderr, 'write').mockImplementation((text) => void (printed += text));
  vi.mocked(scanHostKey).mockImplementation(async ({ address }) => keys[address]);
});

let fileCount = 0;
/** Runs `cke-client new`, and returns the text of the file that it wrote. */
async function runNew(...flags: string[]): Promise<string> {
  const file = join(directory, `${(fileCount += 1)}.yaml`);
  const nodes = ['--control-planes', '10.0.0.1', '--workers', '10.0.0.2', '--ssh-user', 'cke'];
  await newCommand().parseAsync([file, '--name', 'prod', ...nodes, ...flags], { from: 'user' });
  return readFileSync(file, 'utf8');
}

test('host keys are shown for confirmation before they are written', async () => {
  vi.mocked(askPerson).mockResolvedValue('yes');
  const text = await runNew();
  expect(askPerson).toHaveBeenCalledExactlyOnceWith(expect.stringContaining(`10.0.0.1  ${fingerprint('a')}`));
  for (const key of Object.values(keys)) expect(text).toContain(`host_key: ${key}`);
});

test.each([
  ['says no', 'no', 'the answer was not yes'],
  ['can’t be asked', undefined, '--yes trusts them'],
])('no host key is trusted when a person %s', async (_, answer, because) => {
  vi.mocked(askPerson).mockResolvedValue(answer);
  const text = await runNew();
  expect(text).not.toContain('SHA256:');
  expect(printed).toContain(because);
});

test('with --yes there is no prompt, and the trusted keys are printed', async () => {
  const text = await runNew('--yes');
  expect(askPerson).not.toHaveBeenCalled();
  expect(text).toContain(`host_key: ${fingerprint('b')}`);
  expect(printed).toContain(`10.0.0.2  ${fingerprint('b')}`);
});
