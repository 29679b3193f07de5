import { Command, Option } from 'commander';
import { lazySessionAction } from '../cli/action.ts';
import { withCluster, withExamples, withOutput, withWait, parsePositiveInteger } from '../cli/options.ts';

export function reconcileCommand(): Command {
  const command = new Command('reconcile')
    .description('compare the cluster with its declaration now, and fix the differences')
    .action(lazySessionAction(async () => (await import('./reconcile.ts')).reconcile));
  withWait(command, { byDefault: 'returns', help: 'show progress and wait until the operation ends' });
  return withExamples(withOutput(withCluster(command)), [
    'cke-client reconcile --wait',
    'cke-client reconcile --cluster prod --wait --output json',
  ]);
}

export function historyCommand(): Command {
  const command = new Command('history')
    .description('list finished operations, oldest first')
    .addOption(
      new Option('-n, --limit <number>', 'number of operations to list').argParser(parsePositiveInteger).default(20),
    )
    .option('-s, --steps', 'also show every step and its reason')
    .action(lazySessionAction(async () => (await import('./history.ts')).showHistory));
  return withExamples(withOutput(withCluster(command)), [
    'cke-client history',
    'cke-client history --limit 3 --steps',
    "cke-client history --output json | jq '.[-1].report.done'",
  ]);
}

export function pauseCommand(): Command {
  const command = new Command('pause')
    .description('stop changing the cluster until you run resume; the cluster is still observed')
    .requiredOption('-r, --reason <text>', 'shown to others during the pause')
    .option('--node <name>', 'pause only this node, for example while you work on it')
    .action(lazySessionAction(async () => (await import('./pause.ts')).pauseClusterOrNode));
  withWait(command, { byDefault: 'waits', help: 'do not wait until the running steps are finished' });
  return withExamples(withOutput(withCluster(command)), [
    'cke-client pause --reason "storage maintenance until 14:00"',
    'cke-client pause --node worker-3 --reason "a new disk"',
  ]);
}

export function resumeCommand(): Command {
  const command = new Command('resume')
    .description('end the pause of the cluster or of a node')
    .option('--node <name>', 'end the pause of this node')
    .action(lazySessionAction(async () => (await import('./resume.ts')).resumeClusterOrNode));
  return withExamples(withOutput(withCluster(command)), [
    'cke-client resume',
    'cke-client resume --cluster prod',
    'cke-client resume --node worker-3',
  ]);
}

export function statusCommand(): Command {
  const command = new Command('status')
    .description('show the state of the cluster and of each node, and any blockers')
    .option('-w, --watch', 'refresh every 2 s, until Ctrl-C')
    .action(lazySessionAction(async () => (await import('./status.ts')).showStatus));
  return withExamples(withOutput(withCluster(command)), [
    'cke-client status',
    'cke-client status --watch',
    'cke-client status --output json | jq \'.view.nodes[] | select(.ready != "true")\'',
  ]);
}

export function whyCommand(): Command {
  const command = new Command('why')
    .description('show everything that is known about one node')
    .argument('<node>', 'Kubernetes name of the node')
    .action(lazySessionAction(async () => (await import('./why.ts')).explainNode));
  return withExamples(withOutput(withCluster(command)), [
    'cke-client why worker-1',
    'cke-client why cp-2 --output json',
  ]);
}
