import { isAwayForReboot, isOutForReboot } from './reboot.ts';
import { isAwayForRepair, isOutForRepair } from './repair.ts';

type Known = Parameters<typeof isAwayForReboot>[0] & Parameters<typeof isAwayForRepair>[0];

/** Whether a node's machine may be off, because a reboot command or a repair command has been run for it. */
export const isAway = (known: Known, node: string): boolean =>
  isAwayForReboot(known, node) || isAwayForRepair(known, node);

/** Whether a node is out of service for a reboot or a repair: it takes no pods, and its API server gets no clients. */
export const isOut = (known: Known, node: string): boolean =>
  isOutForReboot(known, node) || isOutForRepair(known, node);
