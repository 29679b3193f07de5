import type { Command } from 'commander';

export interface LostOptions {
  lost?: string[];
}

/** `--lost NODE`: a person confirms that an unreachable machine is permanently out of service. */
export function withLost(command: Command): Command {
  return command.option('--lost <node...>', 'former control planes whose machines are gone for good');
}
