import { expect, test } from 'vitest';
import { declare } from '../reconcile/testing/fleet.ts';
import { updatesBetween } from './updates.ts';

test.each(['rack', 'constructor'])('the label %s is reported when it is added and when it is removed', (key) => {
  const without = declare({ controlPlanes: 1, workers: 0 });
  const labelled = { ...without, nodes: without.nodes.map((node) => ({ ...node, labels: { [key]: 'a' } })) };
  expect(updatesBetween(without, labelled)).toEqual([expect.stringContaining(`add label ${key}`)]);
  expect(updatesBetween(labelled, without)).toEqual([expect.stringContaining(`remove label ${key}`)]);
});
