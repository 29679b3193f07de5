import { afterEach, expect, test, vi } from 'vitest';
import { program } from '../program.ts';

afterEach(() => void vi.restoreAllMocks());

test.each([
  ['approve', 'fingerprint: the step’s fingerprint from status'],
  ['status prod', '--cluster prod'],
  ['get nodes', 'Did you mean nodes?'],
])('cke-client %s fails with the hint: %s', async (line, hint) => {
  let stderrText = '';
  vi.spyOn(process.stderr, 'write').mockImplementation((part) => Boolean((stderrText += String(part))));
  await expect(program().parseAsync(line.split(' '), { from: 'user' })).rejects.toThrow('error');
  expect(stderrText).toContain(hint);
});
