import { Command } from 'commander';
import { withFileOption } from '../cli/given-file.ts';
import { withCluster, withExamples, withOutput, withWait } from '../cli/options.ts';
import { lazyAction } from '../cli/action.ts';

export function imagesCommand(): Command {
  const images = new Command('images').description('manage the component images on the nodes');
  const pull = new Command('pull')
    .description('pull a declaration’s images on every node before you apply the declaration; nothing is stopped')
    .argument('[file]', 'cluster.yaml, or - for standard input (default: the accepted declaration)')
    .action(lazyAction(async () => (await import('./images.ts')).pullOrPrintImages))
    .option('--digests', 'do not pull; print each image with its digest, ready to pin in cluster.yaml');
  withWait(pull, { byDefault: 'waits', help: 'return as soon as the pull has begun' });
  withExamples(withOutput(withCluster(withFileOption(pull))), [
    'cke-client images pull cluster-1.34.yaml && cke-client apply cluster-1.34.yaml',
    'cke-client images pull --cluster prod --no-wait',
    'cke-client images pull cluster.yaml --digests',
  ]);
  return withExamples(images.addCommand(pull), ['cke-client images pull cluster.yaml']);
}
