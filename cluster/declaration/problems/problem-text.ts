import type { Problem } from './problem.ts';

/** Formats a problem for a terminal: a heading with the file, line and field, followed by the lines `got`, `want` and `fix`. */
export function problemText({ code, path, got, want, hint, line }: Problem, file: string): string {
  const location = line === undefined ? file : `${file}:${line}`;
  return [
    `${location}: ${path === '' ? 'the document' : path}: ${code}`,
    `  got    ${got}`,
    `  want   ${want}`,
    `  fix    ${hint.replaceAll('\n', '\n         ')}`,
  ].join('\n');
}
