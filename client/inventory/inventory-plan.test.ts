import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { InventoryRun } from '../../cluster/inventory/inventory-run.ts';
import { askInventoryPlan, askTemplatePlan } from '../session/ask-worker.ts';
import { program } from '../program.ts';
import { inSession, type Session } from '../session/session.ts';

vi.mock('../session/session.ts');
vi.mock('../session/ask-worker.ts');

const template = new URL('../../examples/inventory/sabakan.yaml', import.meta.url).pathname;
const run: InventoryRun = {
  at: '2026-01-01T00:00:00Z',
  outcome: 'changed',
  machines: 1,
  reasons: ['add worker 10.0.0.9'],
};

/** A session for a cluster without an inventory. Its store has no write methods. */
const session = {
  temporal: async () => ({}),
  store: () => ({
    declarations: { get: async () => undefined, clusters: async () => ['production'] },
    destructions: { get: async () => undefined },
    inventory: { template: async () => undefined },
  }),
} as unknown as Session;

let printed = '';
beforeEach(() => {
  printed = '';
  vi.spyOn(process.stdout, 'write').mockImplementation((part) => Boolean((printed += String(part))));
  vi.mocked(inSession).mockImplementation(async (_, command) => command(session));
  vi.mocked(askTemplatePlan).mockResolvedValue(run);
});
afterEach(() => {
  vi.restoreAllMocks();
  process.exitCode = 0;
});

const plan = (...words: string[]) => program().parseAsync(['inventory', 'plan', ...words], { from: 'user' });

test('inventory plan -f shows what a template would do, before the template is set', async () => {
  await plan('-f', template);
  expect(process.exitCode).toBe(2);
  expect(printed).toContain(`  add worker 10.0.0.9\nNext: cke-client inventory set ${template}\n`);
  const request = { cluster: 'production', text: expect.stringContaining('inventory:\n'), by: expect.any(String) };
  expect(vi.mocked(askTemplatePlan).mock.lastCall?.[1]).toEqual(request);
  expect(askInventoryPlan).not.toHaveBeenCalled();
});

test('without a file and without an inventory, the error says how to preview a template', async () => {
  await expect(plan('--cluster', 'production')).rejects.toMatchObject({
    complaint: {
      message: 'production has no inventory',
      fix: expect.stringContaining('inventory plan -f template.yaml'),
    },
  });
  await expect(plan(template, '--cluster', 'other')).rejects.toThrow('the declaration is for cluster production');
});
