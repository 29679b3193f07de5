import { execFileSync } from 'node:child_process';
import { execPath } from 'node:process';
import { repository } from '../../lab/state.ts';
import { roundedText, type Figure } from './figures.ts';

const runs = 8;

/** Commands that need no server. */
const commandLines = ['--version', '--help', 'completion bash', 'versions', 'validate examples/production.yaml'];

/** CPU time (user plus system) of each command. The lowest of several runs counts, because the machine may be busy. */
export function measureCommands(): Figure[] {
  return commandLines.map((line) => {
    const spent = Array.from({ length: runs }, () => processorTimeOf(line));
    return { what: `cke-client ${line}: CPU time`, ours: roundedText(Math.min(...spent), 'ms') };
  });
}

/** CPU time of one command, in milliseconds. The last line that the shell's `times` prints is the CPU time of its child processes. */
function processorTimeOf(line: string): number {
  const script = `"$0" client/main.ts ${line} >/dev/null && times`;
  const output = execFileSync('sh', ['-c', script, execPath], { cwd: repository, encoding: 'utf8' });
  const [user = 0, system = 0] = [...output.matchAll(/(\d+)m([\d.]+)s/gu)]
    .slice(-2)
    .map(([, minutes, seconds]) => Number(minutes) * 60 + Number(seconds));
  return (user + system) * 1000;
}
