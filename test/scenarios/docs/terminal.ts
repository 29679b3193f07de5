import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { stripVTControlCharacters } from 'node:util';

interface TerminalInput {
  readonly directory: string;
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly commands: string;
  readonly answers?: Answers;
}

/** Maps the text of a prompt to the user's answer: a fixed string, or a function that is called each time the prompt appears. */
export type Answers = Readonly<Record<string, string | (() => string)>>;

/** Simulates a user at a terminal: runs the commands until one fails. Returns the exit code and all terminal output. */
export async function typeAtTerminal({ directory, environment, commands, answers = {} }: TerminalInput) {
  const shell = spawn('script', ['--quiet', '--return', '--command', 'stty cols 250; bash -ec "$TYPED"', '/dev/null'], {
    cwd: directory,
    env: { ...environment, TYPED: commands },
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  let shown = '';
  let answeredUpTo = 0;
  shell.stdout.setEncoding('utf8').on('data', (text: string) => {
    shown += text;
    const unanswered = shown.slice(answeredUpTo);
    const answer = Object.entries(answers).find(([question]) => unanswered.includes(question))?.[1];
    if (answer === undefined) return;
    answeredUpTo = shown.length;
    shell.stdin.write(`${typeof answer === 'string' ? answer : answer()}\n`);
  });
  const [code] = (await once(shell, 'close')) as [number | null];
  return { code: code ?? 1, shown: stripVTControlCharacters(shown).replaceAll('\r', '') };
}
