/** A requirement that a node does not meet, and how to fix that. */
export interface Lack {
  /** What was found and what is needed, e.g. `swap is on (/dev/sda2)`. */
  what: string;
  cure: Cure;
}

/**
 * `commands`: a program can run them as root, in this order, and repeat them. `person`: a sentence with a command, for anything that may
 * cost data, a reboot or a decision. `commands on a drained node`: commands that restart all containers of the node.
 */
export type Cure =
  { by: 'commands' | 'commands on a drained node'; commands: readonly string[] } | { by: 'person'; advice: string };

export function commands(...list: string[]): Cure {
  return { by: 'commands', commands: list };
}

export function advice(text: string): Cure {
  return { by: 'person', advice: text };
}

/** The fix on one line: commands for a root shell, where there are any. */
export function cureText(cure: Cure): string {
  return cure.by === 'person' ? cure.advice : cure.commands.join(' && ');
}

/** The fix as lines: one command per line, after a root prompt. */
export function cureLines(cure: Cure): string[] {
  return cure.by === 'person' ? [cure.advice] : cure.commands.map((command) => `# ${command}`);
}

export function lackText({ what, cure }: Lack): string {
  return `${what}: ${cureText(cure)}`;
}

/** Turns the commands of a fix into advice, so that no program runs them. */
export function leftToPerson({ what, cure }: Lack): Lack {
  return { what, cure: advice(cureText(cure)) };
}

/** As one word of a POSIX shell, quoted only where it has to be. */
export function shellWord(text: string): string {
  return /^[A-Za-z0-9_/.:=@%+-]+$/.test(text) ? text : `'${text.replaceAll("'", String.raw`'\''`)}'`;
}
