import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import type { SavedPlan } from '../../cluster/apply/saved-plan.ts';
import { readPlan, writePlan } from './saved-plan-file.ts';

const directory = mkdtempSync(join(tmpdir(), 'cke-plan-'));
afterAll(() => rmSync(directory, { recursive: true }));
const file = join(directory, 'plan.json');
const saved: SavedPlan = {
  version: 1,
  cluster: 'prod',
  madeAt: '2026-01-01T00:00:00.000Z',
  revision: 4,
  declaration: 'name: prod\n',
  identity: { text: 'aa', steps: [{ title: 'run kubelet on w-1', fingerprint: '1' }], observed: { 'w-1': 'x' } },
};

test('a saved plan is read back unchanged', () => {
  writePlan(file, saved);
  expect(readPlan(file)).toEqual(saved);
});

describe('a file that is not a plan is refused', () => {
  test.each([
    ['not JSON', 'name: prod', 'cannot be read as a saved plan'],
    ['another format version', '{"version":2}', 'plan.json cannot be read as a saved plan'],
  ])('%s', (_case, text, message) => {
    writeFileSync(file, text);
    expect(() => readPlan(file)).toThrow(message);
  });

  test('no such file', () => {
    expect(() => readPlan(join(directory, 'absent.json'))).toThrow('cannot be read as a saved plan');
  });
});
