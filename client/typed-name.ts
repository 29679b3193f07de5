import type { Command } from 'commander';
import { CkeError } from '../cluster/errors.ts';
import { askPerson } from './terminal.ts';

export interface ConfirmOptions {
  confirm?: string;
}

/** `--confirm NAME` gives the cluster's name in advance, for scripts. `--yes` is not enough for what can't be undone. */
export function withConfirm(command: Command): Command {
  return command.option('--confirm <name>', "the cluster's name, for scripts: otherwise it has to be typed when asked");
}

interface Asking {
  /** What will happen, as a sentence. */
  question: string;
  /** The action to confirm, as a past participle for the error message, e.g. `destroyed`. */
  only: string;
}

/** Asks for the cluster's name before something that can't be undone. @throws CkeError InvalidRequest unless its name was typed or given */
export async function demandTypedName(cluster: string, given: string | undefined, asking: Asking): Promise<void> {
  if (given === cluster) return;
  if (given !== undefined) throw unconfirmed(cluster, asking, `--confirm ${given} is another name`);
  const answer = await askPerson(`${asking.question} Type the cluster's name to go on: `);
  if (answer === undefined) throw unconfirmed(cluster, asking, 'nobody can be asked');
  if (answer !== cluster) throw unconfirmed(cluster, asking, 'another name was typed');
}

function unconfirmed(cluster: string, { only }: Asking, because: string): CkeError {
  return new CkeError({
    code: 'InvalidRequest',
    message: `nothing was changed: ${cluster} is only ${only} when its name is typed, and ${because}`,
    fix: `type ${cluster} when asked, or add --confirm ${cluster}`,
    remedy: 'never',
  });
}
