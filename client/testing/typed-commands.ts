/** Returns the arguments of each call of `program` in a shell line. Handles quotes, comments, pipes and redirections. */
export function argumentsOfCalls(line: string, program = 'cke-client'): string[][] {
  const commands: string[][] = [[]];
  const parts = /(\s+)|(^|(?<=\s))#.*|([|&;<>()]+)|((?:'[^']*'|"[^"]*"|[^\s'"|&;<>()])+)/gu;
  for (const [, , , separator, word] of line.matchAll(parts)) {
    if (separator !== undefined) commands.push([]);
    if (word !== undefined) commands.at(-1)?.push(word.replaceAll(/'([^']*)'|"([^"]*)"/gu, '$1$2'));
  }
  return commands.flatMap((words) => {
    const at = words.indexOf(program);
    return at < 0 ? [] : [words.slice(at + 1)];
  });
}
