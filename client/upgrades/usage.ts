import { Command } from 'commander';
import { lazyAction } from '../cli/action.ts';
import { withFileOption } from '../cli/given-file.ts';
import { withCluster, withExamples, withOutput, withWait } from '../cli/options.ts';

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

export function versionsCommand(): Command {
  const command = new Command('versions')
    .description('list the Kubernetes versions with their end-of-support dates and node requirements; works offline')
    .action(lazyAction(async () => (await import('./versions.ts')).showVersions));
  return withExamples(withOutput(command), [
    'cke-client versions',
    "cke-client versions --output json | jq -r '.[] | select(.daysLeft > 60).tested'",
  ]);
}
