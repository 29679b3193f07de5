import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { inOwnNetwork } from '../fleet/own-network.ts';

// No retry: the test takes minutes on a slow machine, and a second attempt would use up the time of other tests.
const testOptions = { timeout: 600_000, retry: 0 };

test(
  'two Temporal workers build a cluster of 100 simulated nodes, and keep managing healthy nodes while other nodes are unhealthy',
  testOptions,
  async () => {
    const script = fileURLToPath(import.meta.resolve('../fleet/whole-fleet-scenario.ts'));
    expect(await inOwnNetwork(script, [])).toBe(0);
  },
);
