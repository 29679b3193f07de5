import { expect, test } from 'vitest';
import { openRotations } from '../../../cluster/certificates/trust.ts';
import { createSpecCache } from '../spec-cache.ts';
import { newestDeclaration } from '../model/world.ts';
import { whyOldIssuersRemain } from './trust.ts';
import { playReversedRotation, reversedRotations } from './reversed-rotations.ts';

test.each(reversedRotations)(
  'credentials stay trusted when the rotation of $of is rolled back while $while',
  async (scenario) => {
    const { simulation } = await playReversedRotation(scenario, createSpecCache());
    const { world } = simulation;
    expect(world.violations, world.trace.join('\n')).toEqual([]);
    expect(world.trace.join('\n')).toContain(`delete to-2 of ${scenario.of}`);
    expect(openRotations(newestDeclaration(world).trust)).toEqual([]);
    expect(whyOldIssuersRemain(world)).toBeUndefined();
  },
);
