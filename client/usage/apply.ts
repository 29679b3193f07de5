import { Command } from 'commander';
import { withFile } from '../given-file.ts';
import { withLost } from '../lost-machines.ts';
import { withCluster, withExamples, withOutput, withWait, withYes } from '../options.ts';
import { calls } from './action.ts';

export function applyCommand(): Command {
  const command = new Command('apply')
    .description('accept a declaration and make the cluster match it')
    .argument('[file]', 'cluster.yaml, or - for standard input')
    .option('--plan <plan>', 'instead of a file: carry out exactly what plan --out has saved, or refuse')
    .action(calls(async () => (await import('../commands/apply.ts')).apply));
  withYes(command, 'do not ask before nodes are taken out, or about host keys of new control planes');
  withWait(command, { habit: 'waits', help: 'return as soon as it is accepted' });
  return withExamples(withOutput(withCluster(withFile(withLost(command)))), [
    'cke-client apply cluster.yaml',
    'cke-client apply cluster.yaml --no-wait',
    'cke-client apply --plan plan.json',
    'generate-cluster | cke-client apply - --yes',
  ]);
}
