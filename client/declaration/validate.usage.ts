import { Command } from 'commander';
import { withFileOption } from '../cli/given-file.ts';
import { withExamples, withOutput } from '../cli/options.ts';
import { lazyAction } from '../cli/action.ts';

export function validateCommand(): Command {
  const command = new Command('validate')
    .description('check a declaration and report all problems at once; needs no server')
    .usage('[options] <file>')
    .argument('[file]', 'cluster.yaml, or - for standard input')
    .action(lazyAction(async () => (await import('./validate.ts')).validate));
  return withExamples(withOutput(withFileOption(command)), [
    'cke-client validate cluster.yaml',
    'cke-client validate cluster.yaml --output json',
    'cke-client validate cluster.yaml --output yaml   # every default filled in; the output is valid input',
  ]);
}
