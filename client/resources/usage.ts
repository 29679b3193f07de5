import { Command } from 'commander';
import { withSourcesOption } from '../cli/given-file.ts';
import { withCluster, withExamples, withOutput, withWait } from '../cli/options.ts';
import { lazySessionAction } from '../cli/action.ts';

/** `cke-client resource …`: Kubernetes objects that the manager applies and maintains. */
export function resourceCommand(): Command {
  const command = new Command('resource').description(
    'define Kubernetes objects that the manager applies and maintains',
  );
  const subs = [
    setResourcesCommand(),
    diffResourcesCommand(),
    listResourcesCommand(),
    getResourceCommand(),
    deleteResourceCommand(),
  ];
  for (const sub of subs) command.addCommand(sub);
  return withExamples(command, ['cke-client resource set manifests/ --wait', 'cke-client resource list']);
}

function setResourcesCommand(): Command {
  const command = new Command('set')
    .description('define objects: they are applied at once, and restored when somebody changes them')
    .usage('[options] <source...>')
    .argument('[source...]', 'files, directories, or - for standard input: YAML or JSON')
    .option('--prune', 'delete defined objects that are not in the sources')
    .action(lazySessionAction(async () => (await import('./resource-set.ts')).setResources));
  withWait(command, { byDefault: 'returns', help: 'show progress and wait until the objects are applied' });
  return withExamples(withOutput(withCluster(withSourcesOption(command))), [
    'cke-client resource set manifests/ --wait',
    'helm template web ./chart --namespace web | cke-client resource set -',
    'cke-client resource set manifests/ --prune',
  ]);
}

function diffResourcesCommand(): Command {
  const command = new Command('diff')
    .description('show what resource set would change, field by field; changes nothing')
    .usage('[options] <source...>')
    .argument('[source...]', 'files, directories, or - for standard input: YAML or JSON')
    .option('--prune', 'also list defined objects that are not in the sources')
    .action(lazySessionAction(async () => (await import('./resource-diff.ts')).diffResources));
  return withExamples(withOutput(withCluster(withSourcesOption(command))), [
    'cke-client resource diff manifests/ --prune',
  ]);
}

function listResourcesCommand(): Command {
  const command = new Command('list')
    .description('list the defined objects, and whether each was applied')
    .action(lazySessionAction(async () => (await import('./resource-list.ts')).listResources));
  return withExamples(withOutput(withCluster(command)), [
    'cke-client resource list',
    'cke-client resource list --output json | jq -r \'.[] | select(.state == "refused").because\'',
  ]);
}

function getResourceCommand(): Command {
  const command = new Command('get')
    .description('print the definition of an object, without the data of a Secret')
    .argument('<kind>', 'e.g. Deployment, or Widget.example.com')
    .argument('<name>', '[NAMESPACE/]NAME')
    .action(lazySessionAction(async () => (await import('./resource-list.ts')).getResource));
  return withExamples(withOutput(withCluster(command)), ['cke-client resource get deployment web/api']);
}

function deleteResourceCommand(): Command {
  const command = new Command('delete')
    .description('delete definitions, and the objects that were applied from them')
    .argument('[kind]', 'e.g. Deployment, or Widget.example.com')
    .argument('[name]', '[NAMESPACE/]NAME')
    .option(
      '-f, --file <source...>',
      'delete all objects in these files or directories (- for standard input), instead of naming one object',
    )
    .action(lazySessionAction(async () => (await import('./resource-delete.ts')).deleteResources));
  return withExamples(withOutput(withCluster(command)), [
    'cke-client resource delete deployment web/api',
    'cke-client resource delete --file manifests/',
  ]);
}
