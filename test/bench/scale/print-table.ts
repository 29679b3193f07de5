import { stdout } from 'node:process';

/** Prints a Markdown table in the format of docs/reference/performance.md. */
export function printTable(title: string, columns: string[], rows: string[][]): void {
  const widthOf = (index: number) => Math.max(...[columns, ...rows].map((row) => (row[index] ?? '').length));
  const widths = columns.map((_, index) => widthOf(index));
  const line = (cells: string[]) => `| ${cells.map((cell, index) => cell.padEnd(widths[index] ?? 0)).join(' | ')} |`;
  const rule = widths.map((width) => '-'.repeat(width));
  stdout.write(`\n${title}:\n\n${[columns, rule, ...rows].map(line).join('\n')}\n`);
}
