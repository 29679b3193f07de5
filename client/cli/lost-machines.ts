import type { Command } from 'commander';

export interface LostOptions {
  /** Former control planes whose machines are permanently out of service, from `--lost`. */
  lost?: string[];
}

/** Adds `--lost NODE`, with which the user confirms that an unreachable machine is permanently out of service. */
export function withLostOption(command: Command): Command {
  return command.option('--lost <node...>', 'former control planes whose machines are gone for good');
}
