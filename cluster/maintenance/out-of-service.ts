import { mayBeOffForReboot, isOutForReboot } from './reboot.ts';
import { mayBeOffForRepair, isOutForRepair } from './repair.ts';

type OutageFacts = Parameters<typeof mayBeOffForReboot>[0] & Parameters<typeof mayBeOffForRepair>[0];

/** Whether a node's machine may be off, because a reboot command or a repair command has been run for it. */
export const mayBePoweredOff = (facts: OutageFacts, node: string): boolean =>
  mayBeOffForReboot(facts, node) || mayBeOffForRepair(facts, node);

/** Whether a node is out of service for a reboot or a repair: no pods are scheduled on it, and no clients are sent to its API server. */
export const isOutOfService = (facts: OutageFacts, node: string): boolean =>
  isOutForReboot(facts, node) || isOutForRepair(facts, node);
