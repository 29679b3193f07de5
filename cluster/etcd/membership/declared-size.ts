import { allowed, refused } from '../verdict.ts';
import type { Verdict } from '../verdict.ts';

const sizes = [1, 3, 5, 7];

/** Rule I-18: allows 1, 3, 5 or 7 members. An even number tolerates no more failures than the odd number below it, but needs more votes. */
export function judgeClusterSize(controlPlanes: number): Verdict {
  if (sizes.includes(controlPlanes)) return allowed;
  return refused('I-18', `${controlPlanes} control planes: etcd must end up with 1, 3, 5 or 7 members`);
}
