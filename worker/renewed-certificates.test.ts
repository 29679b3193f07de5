import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { onRenewal } from './renewed-certificates.ts';

let directory: string;
const file = (name: string) => join(directory, name);

beforeEach(() => {
  vi.useFakeTimers();
  directory = mkdtempSync(join(tmpdir(), 'cke-renewed-'));
  for (const name of ['etcd.crt', 'gateway.crt']) writeFileSync(file(name), 'old');
});
afterEach(() => {
  vi.useRealTimers();
  rmSync(directory, { recursive: true });
});

test('a renewed certificate is reported once, and not while its file is still being written', () => {
  const onRenewed = vi.fn<(renewed: string) => void>();
  onRenewal([file('etcd.crt'), file('gateway.crt')], onRenewed);
  writeFileSync(file('etcd.crt'), 'old');
  rmSync(file('gateway.crt'));
  vi.advanceTimersByTime(60_000);
  writeFileSync(file('gateway.crt'), '');
  vi.advanceTimersByTime(60_000);
  expect(onRenewed).not.toHaveBeenCalled();
  writeFileSync(file('gateway.crt'), 'new');
  vi.advanceTimersByTime(60_000);
  expect(onRenewed).toHaveBeenCalledExactlyOnceWith(file('gateway.crt'));
});
