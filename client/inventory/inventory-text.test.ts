import { expect, test } from 'vitest';
import type { InventoryRun } from '../../cluster/inventory/inventory-run.ts';
import { inventoryRunText } from './inventory-text.ts';

const at = '2026-01-01T00:00:00Z';
const textOf = (run: InventoryRun) => inventoryRunText(run, 'prod');

test('a change is printed with its reasons and revision; withheld removals are printed with the command to approve them', () => {
  const withheld = {
    fingerprint: '3f9c2a71d04be85c6a10',
    nodes: ['10.0.0.1', '10.0.0.2', '10.0.0.3', '10.0.0.4', '10.0.0.5', '10.0.0.6'],
    because: ['6 workers would be removed, and inventory.maximum_removals is 5'],
  };
  const reasons = Array.from({ length: 32 }, (_, index) => `add worker 10.1.0.${index}`);
  const repairs = { added: ['10.0.0.9'], tooMany: 0 };
  const text = textOf({ at, outcome: 'changed', machines: 40, reasons, revision: 7, withheld, repairs });
  expect(text).toContain('40 machines in the inventory: 32 changes\n  add worker 10.1.0.0\n');
  expect(text).toContain('\n  and 2 more\nAccepted as revision 7.');
  expect(text).toContain('Added to the repair queue: 10.0.0.9\n');
  expect(text).toContain('approval: 10.0.0.1, 10.0.0.2, 10.0.0.3, 10.0.0.4, 10.0.0.5 and 1 more\n  6 workers would');
  expect(text).toContain('cke-client inventory run --approve 3f9c2a71d04be85c6a10 --cluster prod');
});

test('an unchanged inventory, a refused change and an unreachable inventory each have their own message', () => {
  expect(textOf({ at, outcome: 'unchanged', machines: 1, reasons: [] })).toBe(
    '1 machine in the inventory: nothing to change',
  );
  const refusal = { message: 'why', got: 'a', want: 'b', fix: 'c' };
  expect(textOf({ at, outcome: 'refused', refusal })).toMatch(/^Nothing is changed: why\n {2}got {4}a\n/u);
  expect(textOf({ at, outcome: 'failed', because: 'ECONNREFUSED' })).toBe('the inventory was not read: ECONNREFUSED');
});
