import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { inOwnNetwork } from '../fleet/own-network.ts';

// Slow machines take minutes: a second attempt would take the time of other tests.
const patience = { timeout: 600_000, retry: 0 };

test(
  'two workers build a cluster of 100 hollow nodes, and serve those that are well while others are not',
  patience,
  async () => {
    const story = fileURLToPath(import.meta.resolve('../fleet/story.ts'));
    expect(await inOwnNetwork(story, [])).toBe(0);
  },
);
