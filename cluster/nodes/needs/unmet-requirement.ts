/** A requirement that a node does not meet, and how to fix that. */
export interface UnmetRequirement {
  /** What was found and what is needed, e.g. `swap is on (/dev/sda2)`. */
  what: string;
  cure: RequirementFix;
}

/**
 * How an unmet requirement is fixed.
 * - `commands`: this program can run the commands as root, in the given order. They are safe to repeat.
 * - `commands on a drained node`: like `commands`, but the node must be drained first, because the commands restart all its containers.
 * - `person`: advice for an operator, with a command. Advice is used for a fix that may lose data, or that needs a reboot or a decision.
 */
export type RequirementFix = CommandFix | { by: 'person'; advice: string };

export interface CommandFix {
  by: 'commands' | 'commands on a drained node';
  commands: readonly string[];
  /**
   * Present if the fix stops containers: the number of leading commands that disturb nothing, and that fail if the rest would. They also
   * run before a drain. If a command of such a fix fails, nothing else is tried on the node.
   */
  harmless?: number;
}

export function commands(...list: string[]): RequirementFix {
  return { by: 'commands', commands: list };
}

export function advice(text: string): RequirementFix {
  return { by: 'person', advice: text };
}

/** The fix on one line: commands for a root shell, or else the advice. */
export function fixText(cure: RequirementFix): string {
  return cure.by === 'person' ? cure.advice : cure.commands.join(' && ');
}

/** The fix as lines: one command per line, after a root prompt. */
export function fixLines(cure: RequirementFix): string[] {
  return cure.by === 'person' ? [cure.advice] : cure.commands.map((command) => `# ${command}`);
}

export function unmetRequirementText({ what, cure }: UnmetRequirement): string {
  return `${what}: ${fixText(cure)}`;
}

/** Turns the commands of a fix into advice, so that this program does not run them. */
export function withManualFix({ what, cure }: UnmetRequirement): UnmetRequirement {
  return { what, cure: advice(fixText(cure)) };
}

/** The text as one word for a POSIX shell, quoted only if necessary. */
export function shellWord(text: string): string {
  return /^[A-Za-z0-9_/.:=@%+-]+$/.test(text) ? text : `'${text.replaceAll("'", String.raw`'\''`)}'`;
}
