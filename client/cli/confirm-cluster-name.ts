import type { Command } from 'commander';
import { CkeError } from '../../cluster/errors.ts';
import { askPerson } from '../terminal/terminal.ts';

export interface ConfirmOptions {
  confirm?: string;
}

/** Adds `--confirm NAME`, with which scripts pass the cluster's name in advance. `--yes` is not enough for irreversible actions. */
export function withConfirm(command: Command): Command {
  return command.option('--confirm <name>', "confirm with the cluster's name instead of typing it at the prompt");
}

interface ConfirmationPrompt {
  /** What will happen, as a sentence. */
  question: string;
  /** The word that completes the error message "CLUSTER can be … only if you confirm its name", e.g. `destroyed`. */
  pastParticiple: string;
}

/** Asks for the cluster's name before an irreversible action. @throws CkeError InvalidRequest unless the right name was typed or given */
export async function requireTypedName(
  cluster: string,
  given: string | undefined,
  prompt: ConfirmationPrompt,
): Promise<void> {
  if (given === cluster) return;
  if (given !== undefined) throw unconfirmed(cluster, prompt, `--confirm ${given} does not match`);
  const answer = await askPerson(`${prompt.question} Type the cluster's name to continue: `);
  if (answer === undefined) throw unconfirmed(cluster, prompt, 'there is no terminal to ask on');
  if (answer !== cluster) throw unconfirmed(cluster, prompt, 'the typed name does not match');
}

function unconfirmed(cluster: string, { pastParticiple }: ConfirmationPrompt, because: string): CkeError {
  return new CkeError({
    code: 'InvalidRequest',
    message: `nothing was changed: ${cluster} can be ${pastParticiple} only if you confirm its name, but ${because}`,
    fix: `type ${cluster} when asked, or add --confirm ${cluster}`,
    remedy: 'never',
  });
}
