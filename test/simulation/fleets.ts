import type { ApprovalReason } from '../../cluster/declaration/maintenance.ts';
import type { FleetShape } from './model/fleet.ts';
import { pick } from './schedules.ts';

/** The fleet that a schedule runs on. A `fresh` fleet is bootstrapped while faults are being injected. */
export interface Fleet {
  shape: FleetShape;
  from: 'fresh' | 'converged';
}

const fleets: Fleet[] = [
  { shape: { controlPlanes: 3, workers: 1, spares: 1, spareControlPlanes: 2 }, from: 'converged' },
  { shape: { controlPlanes: 3, workers: 1, spares: 1, spareControlPlanes: 3 }, from: 'converged' },
  { shape: { controlPlanes: 3, workers: 1, spares: 0, spareControlPlanes: 1 }, from: 'fresh' },
  { shape: { controlPlanes: 3, workers: 2, spares: 1, spareControlPlanes: 2 }, from: 'converged' },
  { shape: { controlPlanes: 1, workers: 1, spares: 1, spareControlPlanes: 2 }, from: 'converged' },
  { shape: { controlPlanes: 1, workers: 1, spares: 0, spareControlPlanes: 0 }, from: 'fresh' },
  { shape: { controlPlanes: 5, workers: 1, spares: 0, spareControlPlanes: 1 }, from: 'converged' },
];

/**
 * Seeds from this number up simulate version upgrades and changes of node roles. Smaller seeds don't, so that the regression seeds still
 * reproduce their bugs.
 */
export const firstUpgradeSeed = 1_000_000_000;

export const isUpgradeSeed = (seed: number): boolean => seed >= firstUpgradeSeed;

const olderVersions = { kubernetes: '1.33.13', etcd: '3.6.14' };
const allApprovalReasons: ApprovalReason[] = [
  'control-plane-removal',
  'worker-removal',
  'data-loss',
  'outage',
  'version-upgrade',
];

const upgradeFleets: Fleet[] = [
  { shape: { controlPlanes: 3, workers: 2, spares: 1, spareControlPlanes: 1, ...olderVersions }, from: 'converged' },
  { shape: { controlPlanes: 3, workers: 1, spares: 0, spareControlPlanes: 3, ...olderVersions }, from: 'converged' },
  {
    shape: {
      controlPlanes: 3,
      workers: 2,
      spares: 0,
      spareControlPlanes: 1,
      ...olderVersions,
      approvals: allApprovalReasons,
    },
    from: 'converged',
  },
  {
    shape: { controlPlanes: 3, workers: 3, spares: 0, spareControlPlanes: 1, ...olderVersions, maxConcurrentDrains: 2 },
    from: 'converged',
  },
  { shape: { controlPlanes: 5, workers: 2, spares: 0, spareControlPlanes: 1, ...olderVersions }, from: 'converged' },
  { shape: { controlPlanes: 3, workers: 1, spares: 0, spareControlPlanes: 1, ...olderVersions }, from: 'fresh' },
  {
    shape: {
      controlPlanes: 1,
      workers: 2,
      spares: 1,
      spareControlPlanes: 2,
      ...olderVersions,
      maxConcurrentDrains: 1,
      approvals: allApprovalReasons,
    },
    from: 'converged',
  },
];

export const fleetOf = (seed: number): Fleet => pick(isUpgradeSeed(seed) ? upgradeFleets : fleets, seed);
