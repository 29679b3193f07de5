import { stdout } from 'node:process';
import { spawnSync } from 'node:child_process';
import { Command, InvalidArgumentError, Option } from 'commander';
import { explain, LabError } from './errors.ts';
import { moreImages } from './images/images.ts';
import { openLab } from './lab.ts';
import type { Lab } from './lab.ts';
import { Progress } from './progress.ts';
import { serverNames } from './servers/server.ts';
import type { ServerName } from './servers/server.ts';
import { asExports } from './settings.ts';
import { statusText } from './status.ts';
import { setups, systems } from './systems.ts';
import type { NodeKindOptions, UpOptions } from './up.ts';

const program = new Command('lab')
  .description('Real servers and real nodes on this machine, for trying things and for the tests')
  .addOption(new Option('-n, --name <lab>', 'which lab').default('demo').env('CKE_LAB_NAME'))
  .showHelpAfterError();

function lab(): Lab {
  return openLab({ name: program.opts<{ name: string }>().name, progress: new Progress() });
}

function parseCount(text: string): number {
  if (!/^\d{1,2}$/.test(text)) throw new InvalidArgumentError('expected a number from 0 to 99');
  return Number(text);
}

function setupOption(): Option {
  return new Option('--setup <how>', 'ready for Kubernetes, or with only a default Docker installation').choices(
    setups,
  );
}

program
  .command('up')
  .description('create missing servers and nodes, and start stopped ones')
  .option('--control-planes <n>', 'number of control planes (cp-1, …)', parseCount, 3)
  .option('--workers <n>', 'number of worker nodes (worker-1, …)', parseCount, 2)
  .option('--spares <n>', 'number of spare nodes (spare-1, …)', parseCount, 0)
  .addOption(
    new Option('--images <which>', 'which images the nodes hold; present means only the default images').choices([
      'present',
      ...Object.keys(moreImages),
    ]),
  )
  .addOption(
    new Option('--systems <release...>', 'Debian releases, assigned to the nodes round-robin').choices(systems),
  )
  .addOption(setupOption())
  .option('--subnet <cidr>', 'the lab’s /24; chosen automatically by default')
  .option('--port-base <port>', 'the first of the lab’s 20 ports; chosen automatically by default', Number)
  .action(async (options: UpOptions) => {
    const opened = lab();
    await opened.up(options);
    stdout.write(await statusText(opened));
    stdout.write(`\neval "$(npm run -s lab -- env --name ${opened.name})"\n`);
  });

program
  .command('down')
  .description('remove everything that up created')
  .action(() => lab().down());
program
  .command('status')
  .description('show what is running, and where')
  .action(async () => void stdout.write(await statusText(lab())));
program
  .command('env')
  .description('print export lines for a shell: PATH, addresses, credentials')
  .action(() => void stdout.write(asExports(lab().environment())));
program
  .command('routes [pairs...]')
  .description('route pod traffic between nodes; without NODE=CIDR pairs, the pod CIDRs are read from Kubernetes')
  .action(async (pairs: string[]) => {
    const podCidrs = Object.fromEntries(pairs.map((pair) => [pair.split('=')[0] ?? '', pair.split('=')[1] ?? '']));
    const routes = await lab().setPodRoutes(pairs.length === 0 ? undefined : podCidrs);
    for (const [name, cidr] of Object.entries(routes)) stdout.write(`${cidr} via ${name}\n`);
  });

const node = program.command('node').description('add, remove, enter and break nodes');
node
  .command('add <node>')
  .addOption(new Option('--system <release>', 'its Debian release').choices(systems))
  .addOption(setupOption())
  .option('--machine', 'a virtual machine with Debian 13 as an installer leaves it, without Docker; slow')
  .action(async (name: string, kind: NodeKindOptions) => void (await lab().addNode(name, kind)));
node.command('remove <node>').action((name: string) => lab().removeNode(name));
node.command('power-off <node>').action((name: string) => lab().node(name).powerOff());
node.command('power-on <node>').action((name: string) => lab().node(name).powerOn());
node
  .command('partition <node>')
  .description('disconnect the node, or drop only its traffic with the --from nodes')
  .option('--from <nodes...>', 'names of other nodes')
  .action(async (name: string, { from }: { from?: string[] }) => {
    const opened = lab();
    if (from === undefined) await opened.node(name).partition();
    else await opened.node(name).cutFrom(from.map((other) => opened.node(other).address));
  });
node.command('heal <node>').action((name: string) => lab().node(name).heal());
node
  .command('exec <node> <command...>')
  .description('run a command as root in the node: exec cp-1 -- docker ps')
  .action(async (name: string, argv: string[]) => {
    const [command, ...rest] = await lab().node(name).commandLine(argv);
    process.exitCode = spawnSync(command, rest, { stdio: 'inherit' }).status ?? 1;
  });

const server = program.command('server').description(`start, stop, restart or kill ${serverNames.join(', ')}`);
for (const verb of ['start', 'stop', 'restart', 'kill'] as const) {
  server.command(`${verb} <server>`).action(async (text: string) => {
    const name = serverName(text);
    if (verb === 'start') await lab().startServer(name);
    else if (verb === 'restart') await lab().restartServer(name);
    else await lab().stopServer(name, verb);
  });
}

function serverName(text: string): ServerName {
  const name = serverNames.find((candidate) => candidate === text);
  if (name !== undefined) return name;
  throw new LabError({
    what: `there is no server ${text}`,
    why: 'a lab has three servers',
    fix: serverNames.join(', '),
  });
}

const vault = program.command('vault').description('seal or unseal Vault');
vault.command('seal').action(() => lab().sealVault());
vault.command('unseal').action(() => lab().unsealVault());

const worker = program.command('worker').description('start, stop or kill Temporal workers');
worker
  .command('start')
  .option('--count <n>', 'how many Temporal workers should run', parseCount, 1)
  .action(async (options: { count: number }) => void (await lab().startWorkers(options)));
worker.command('stop').action(() => lab().endWorkers('stop'));
worker.command('kill').action(() => lab().endWorkers('kill'));

try {
  await program.parseAsync();
} catch (error) {
  console.error(explain(error));
  process.exit(1);
}
