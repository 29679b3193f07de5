import { isAwayForReboot, isOutForReboot } from './reboot.ts';
import { isAwayForRepair, isOutForRepair } from './repair.ts';

type OutageFacts = Parameters<typeof isAwayForReboot>[0] & Parameters<typeof isAwayForRepair>[0];

/** Whether a node's machine may be off, because a reboot command or a repair command has been run for it. */
export const isAway = (facts: OutageFacts, node: string): boolean =>
  isAwayForReboot(facts, node) || isAwayForRepair(facts, node);

/** Whether a node is out of service for a reboot or a repair: no pods are scheduled on it, and no clients are sent to its API server. */
export const isOut = (facts: OutageFacts, node: string): boolean =>
  isOutForReboot(facts, node) || isOutForRepair(facts, node);
