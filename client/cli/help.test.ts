import type { Command } from 'commander';
import { describe, expect, test } from 'vitest';
import { program } from '../program.ts';
import { allCommands, parsedLine, fullCommandName } from '../testing/parsed-line.ts';
import { argumentsOfCalls } from '../testing/typed-commands.ts';

const width = 60;
const commands = allCommands(program()).map((command): [string, string] => [fullCommandName(command), helpOf(command)]);

describe('what --help says', () => {
  test.each(commands)('%s: all examples parse, and at least one uses this command', async (path, help) => {
    const argumentLists = examplesIn(help).flatMap((line) => argumentsOfCalls(line));
    const parsed = await Promise.all(argumentLists.map(parsedLine));
    expect(parsed.some(({ command }) => `${command} `.startsWith(`${path} `))).toBe(true);
  });

  test.each([['cke-client', helpOf(program())], ...commands])('%s: fits into 60 columns', (_, help) => {
    const [text = ''] = help.split('\nExamples:\n');
    expect(text.split('\n').filter((line) => line.length > width)).toEqual([]);
  });
});

test.each([
  ['umask 077; cke-client kubeconfig > "my file"', [['kubeconfig']]],
  ["VAULT_TOKEN=$(cat t) cke-client init a --x='b c'  # why", [['init', 'a', '--x=b c']]],
  ['cke-client a && cke-client b | jq', [['a'], ['b']]],
  ['ssh-keygen -t ed25519', []],
])('the arguments of each cke-client call are extracted from %s', (line, words) => {
  expect(argumentsOfCalls(line)).toEqual(words);
});

function examplesIn(help: string): string[] {
  return help.split('\nExamples:\n')[1]?.split('\n') ?? [];
}

function helpOf(command: Command): string {
  let text = '';
  command.configureOutput({ writeOut: (part) => void (text += part), getOutHelpWidth: () => width });
  command.outputHelp();
  return text;
}
