import {
  type CommandWords,
  type CompletionTree,
  type FlagValue,
  subcommandPaths,
  withLeadingSpace,
  shellQuoted,
  type CompletionWord,
} from './tree.ts';

export const bashScript = ({
  commands,
  values,
}: CompletionTree): string => `# cke-client, for bash: source <(cke-client completion bash)
_cke_client() {
  local current=\${COMP_WORDS[COMP_CWORD]} before=\${COMP_WORDS[COMP_CWORD-1]} at='' word words='' flags='' argument=other
  # bash splits --output=json into three words.
  if [ "$current" = = ]; then current=''; elif [ "$before" = = ]; then before=\${COMP_WORDS[COMP_CWORD-2]}; fi
  for word in "\${COMP_WORDS[@]:1:COMP_CWORD-1}"; do
    case "$at $word" in ${subcommandPaths(commands).map(shellQuoted).join('|')}) at="$at $word" ;; esac
  done
  case "$before" in
${values.map(valueCase).join('\n')}
    *) case "$at" in
${commands.map(commandCase).join('\n')}
    esac ;;
  esac
  case "$current" in -*) words=$flags argument=other ;; esac
  COMPREPLY=($(compgen -W "$words" -- "$current"))
  # If COMPREPLY is empty, bash completes file names. Turn that off unless a file is expected.
  if [ "$argument" = other ]; then compopt +o default 2>/dev/null; fi
}
complete -o default -F _cke_client cke-client
`;

function valueCase({ flag, value }: FlagValue): string {
  const assignment = typeof value === 'string' ? `argument=${value}` : `words=${shellQuoted(value.join(' '))}`;
  return `    ${flag}) ${assignment} ;;`;
}

function commandCase({ words, flags, argument, path }: CommandWords): string {
  const assignments = `words=${shellQuoted(joinWords(words))} flags=${shellQuoted(joinWords(flags))} argument=${argument}`;
  return `      ${shellQuoted(withLeadingSpace(path))}) ${assignments} ;;`;
}

const joinWords = (words: CompletionWord[]): string => words.map(({ word }) => word).join(' ');
