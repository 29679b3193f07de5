import {
  type CommandWords,
  type CompletionTree,
  type FlagValue,
  subcommandPaths,
  withLeadingSpace,
  type CompletionWord,
} from './tree.ts';

export const fishScript = ({
  commands,
  values,
}: CompletionTree): string => `# cke-client, for fish: cke-client completion fish | source
function __cke_client
  set -l typed (commandline -opc)
  set -l current (commandline -ct)
  set -l at ''
  for word in $typed[2..]
    switch "$at $word"
      case ${subcommandPaths(commands).map(quoted).join(' ')}
        set at "$at $word"
    end
  end
  switch $typed[-1]
${values.map(valueCase).join('\n')}
    case '*'
      switch "$at"
${commands.map(commandCase).join('\n')}
      end
  end
end
complete -c cke-client -f -a '(__cke_client)'
`;

const completeFiles = '__fish_complete_path $current';

function valueCase({ flag, value }: FlagValue): string {
  const command =
    typeof value === 'string' ? completeArgumentCommand(value) : `printf '%s\\n' ${value.map(quoted).join(' ')}`;
  return `    case ${flag}\n      ${command}`;
}

function commandCase({ words, flags, argument, path }: CommandWords): string {
  return `        case ${quoted(withLeadingSpace(path))}
          if string match -q -- '-*' $current
            ${printWordsCommand(flags)}
          else
            ${words.length === 0 ? completeArgumentCommand(argument) : printWordsCommand(words)}
          end`;
}

const completeArgumentCommand = (argument: 'file' | 'other'): string => (argument === 'file' ? completeFiles : 'true');

/** A command that prints each word, then a tab and the word's description. */
const printWordsCommand = (words: CompletionWord[]): string =>
  `printf '%s\\n' ${words.map(({ word, description }) => quoted(`${word}\t${description}`)).join(' ')}`;

const quoted = (text: string): string => `'${text.replaceAll('\\', '\\\\').replaceAll("'", "\\'")}'`;
