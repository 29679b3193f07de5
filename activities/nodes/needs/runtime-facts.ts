import { parse } from 'smol-toml';
import { z } from 'zod';
import type { ContainerdFile, RuntimeFacts } from '../../../cluster/nodes/needs/facts.ts';

/**
 * The part of the fact script that prints the init system and containerd's configuration files. `$host` is the prefix of the node's
 * files. Nothing is printed about a configuration that lies outside the directories that the script can see. Only a containerd that init
 * has started is asked for its `--config`, because pods may run a containerd too.
 */
export const runtimeScript = String.raw`read -r init </proc/1/comm && echo "init $init"
processes=$(grep -sxH -e containerd -e firewalld /proc/[0-9]*/comm)
config=/etc/containerd/config.toml
for process in $processes; do
  case $process in *:containerd) process=${'${process%/*}'} ;; *) continue ;; esac
  grep -qs '^PPid:.1$' "$process/status" || continue
  named=$(tr '\0' ' ' <"$process/cmdline" | sed -nE 's/.* --?(c|config)[ =]([^ ]+).*/\2/p')
  [ -z "$named" ] || config=$named
done
list_of() { { sed 's/#.*//' "$2" | tr '\n' ' '; echo; } | sed -n "s/.*\b$1 *= *\(\[[^]]*\]\).*/\1/p"; }
seen=
set -- "$host$config"
[ "$config" = /etc/containerd/config.toml ] || [ -f "$1" ] || shift
while [ $# -gt 0 ]; do
  file=$1
  shift
  case "$seen " in *" $file "*) continue ;; esac
  seen="$seen $file"
  echo "containerd-file ${'${file#$host}'}"
  [ -f "$file" ] || continue
  { cat "$file"; echo; } | sed 's/^/containerd-line /'
  set -f
  for pattern in $(list_of imports "$file" | tr "[],\"'" '     '); do
    set +f
    case $pattern in /*) pattern=$host$pattern ;; *) pattern=${'${file%/*}'}/$pattern ;; esac
    for imported in $pattern; do [ ! -f "$imported" ] || set -- "$@" "$imported"; done
  done
  set +f
done
`;

/** Parses the output of `runtimeScript`. */
export function parseRuntimeFacts(lines: string[]): RuntimeFacts {
  const texts: { path: string; lines: string[] }[] = [];
  for (const line of lines) {
    const [, word, rest = ''] = /^containerd-(file|line) (.*)$/s.exec(line) ?? [];
    if (word === 'file') texts.push({ path: rest, lines: [] });
    if (word === 'line') texts.at(-1)?.lines.push(rest);
  }
  return { init: lines.includes('init systemd') ? 'systemd' : 'other', files: parseFiles(texts) };
}

function parseFiles(texts: { path: string; lines: string[] }[]): ContainerdFile[] {
  try {
    return texts.map(({ path, lines }) => ({
      path,
      content: z.json().parse(parse(lines.join('\n'))),
      headers: lines.flatMap((line) => /^\s*(\[[^\]]+\])/.exec(line)?.[1] ?? []),
    }));
  } catch {
    // The parser's message would quote the file, which may hold a registry's password.
    return [];
  }
}
