import type { Command } from 'commander';

/** Adds a usage hint to commander's errors about wrong arguments, because those errors do not explain the correct usage. */
export function withUsageHints(command: Command): Command {
  return command.configureOutput({
    outputError: (message, write) => {
      const hint = hintFor(command, message);
      write(hint === undefined ? message : `${message}(${hint})\n`);
    },
  });
}

function hintFor({ args, commands, options, registeredArguments }: Command, message: string): string | undefined {
  const missing = registeredArguments.find((one) => message.includes(`missing required argument '${one.name()}'`));
  if (missing !== undefined) return `${missing.name()}: ${missing.description}`;
  const mayMeanCluster = registeredArguments.length === 0 && options.some(({ long }) => long === '--cluster');
  if (message.includes('too many arguments') && mayMeanCluster) return `To name a cluster: --cluster ${args.at(-1)}`;
  // Users of kubectl may type a verb first, as in `get nodes`.
  const [, noun] = args;
  const isCommand = commands.some((one) => one.name() === noun);
  return message.includes('unknown command') && isCommand ? `Did you mean ${noun}?` : undefined;
}
