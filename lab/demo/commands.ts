import process from 'node:process';
import { spawn } from 'node:child_process';
import { labOption } from './interrupt.ts';
import { LabError } from '../errors.ts';
import type { Lab } from '../lab.ts';

/** Runs a program with the lab's environment and returns what it prints. Throws LabError with the program's error output when it fails. */
export async function runForOutput(lab: Lab, command: string, ...args: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await lab.run(command, args);
  if (code === 0) return stdout.trim();
  throw demoCommandError(lab, `${command} ${args.join(' ')}`, stderr.trim() || `exit code ${code}`);
}

export interface ExitCodeAndStdout {
  readonly code: number;
  readonly stdout: string;
}

/** Like `runForOutput`, but shows the program's standard error as it arrives, and leaves the exit code to the caller. */
export function runShowingStderr(lab: Lab, command: string, ...args: readonly string[]): Promise<ExitCodeAndStdout> {
  return new Promise((resolve, reject) => {
    const env = { ...process.env, ...lab.environment() };
    const child = spawn(command, args, { env, stdio: ['ignore', 'pipe', 'inherit'] });
    let stdout = '';
    child.stdout.setEncoding('utf8').on('data', (text: string) => (stdout += text));
    child.on('error', reject);
    child.on('close', (code) => resolve({ code: code ?? 1, stdout }));
  });
}

/** Builds an error that points to the Temporal worker's log and to the commands to try next. */
export function demoCommandError(lab: Lab, commandLine: string, why: string): LabError {
  const fix = [
    `see ${lab.paths.log('worker-1')}, and:`,
    `eval "$(npm run -s lab -- env${labOption(lab.name)})"; cke-client status`,
    `then run the demo again, or remove everything: npm run lab -- down${labOption(lab.name)}`,
  ];
  return new LabError({ what: `${commandLine} failed`, why, fix: fix.join('\n       ') });
}
