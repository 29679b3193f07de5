import {
  type CommandWords,
  type CompletionTree,
  type FlagValue,
  subcommandPaths,
  withLeadingSpace,
  shellQuoted,
  type CompletionWord,
} from './tree.ts';

export const zshScript = ({ commands, values }: CompletionTree): string => `#compdef cke-client
# cke-client, for zsh, after compinit: source <(cke-client completion zsh)
_cke_client() {
  local current=$words[CURRENT] before=$words[CURRENT-1] at='' word argument=other
  local -a found flags
  if [[ $current == --*=* ]]; then before=\${current%%=*}; compset -P '*='; current=''; fi
  for word in $words[2,CURRENT-1]; do
    case "$at $word" in (${subcommandPaths(commands).map(shellQuoted).join('|')}) at="$at $word" ;; esac
  done
  case "$before" in
${values.map(valueCase).join('\n')}
    (*) case "$at" in
${commands.map(commandCase).join('\n')}
    esac ;;
  esac
  if [[ $current == -* ]]; then found=($flags) argument=other; fi
  if (( $#found )); then _describe -V cke-client found; fi
  if [[ $argument == file ]]; then _files; fi
}
if [[ $funcstack[1] == _cke-client ]]; then _cke_client "$@"; else compdef _cke_client cke-client; fi
`;

function valueCase({ flag, value }: FlagValue): string {
  const assignment = typeof value === 'string' ? `argument=${value}` : `found=(${value.map(shellQuoted).join(' ')})`;
  return `    (${flag}) ${assignment} ;;`;
}

function commandCase({ words, flags, argument, path }: CommandWords): string {
  return `      (${shellQuoted(withLeadingSpace(path))}) found=(${describeEntries(words)}) flags=(${describeEntries(flags)}) argument=${argument} ;;`;
}

/** Formats each word as `word:description`, the form that zsh's _describe expects. */
const describeEntries = (words: CompletionWord[]): string =>
  words.map(({ word, description }) => shellQuoted(`${word}:${description.replaceAll(':', '\\:')}`)).join(' ');
