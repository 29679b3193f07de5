import Table from 'cli-table3';
import { Document, visit } from 'yaml';
import { escapeJsonControls, escapeControlCharacters } from '../../cluster/foreign-text.ts';
import type { OutputFormat } from '../cli/options.ts';
import { escapeKeepingColours, widthOf } from './paint.ts';
import { stdout } from './terminal.ts';

export interface Rows {
  columns: string[];
  rows: string[][];
}

/** Prints data as JSON, YAML or human-readable text. `asText` produces the text, and is called only for the format `table`. */
export function print<T>({
  data,
  format,
  asText,
}: {
  data: T;
  format: OutputFormat;
  asText: (data: T) => string;
}): void {
  stdout.write(formatData({ data, format, asText }));
}

export function formatData<T>({
  data,
  format,
  asText,
}: {
  data: T;
  format: OutputFormat;
  asText: (data: T) => string;
}): string {
  if (format === 'json') return escapeJsonControls(`${JSON.stringify(data, null, 2)}\n`);
  if (format === 'yaml') return yamlText(data);
  return `${asText(data).trimEnd()}\n`;
}

/** Formats data as YAML and escapes control characters. YAML allows escapes only in double quotes, so affected strings are quoted. */
export function yamlText(data: unknown): string {
  const document = new Document(data);
  visit(document, {
    Scalar: (_key, scalar) => {
      const { value } = scalar;
      if (typeof value === 'string' && escapeControlCharacters(value) !== value) scalar.type = 'QUOTE_DOUBLE';
    },
  });
  return escapeControlCharacters(document.toString({ lineWidth: 0 }));
}

const NO_BORDERS = Object.fromEntries(
  ['top', 'top-mid', 'top-left', 'top-right', 'bottom', 'bottom-mid', 'bottom-left', 'bottom-right']
    .concat(['left', 'left-mid', 'mid', 'mid-mid', 'right', 'right-mid'])
    .map((name) => [name, '']),
);

/**
 * Formats a table in kubectl's style, with upper-case headers and no borders. The last column is wrapped to fit the terminal. If the
 * terminal is too narrow, each row is printed as a block with one line per cell.
 */
export function table({ columns, rows: given }: Rows, width: number = stdout.columns ?? 0): string {
  const rows = given.map((row) => row.map(escapeKeepingColours));
  const columnWidths = columns.map((column, index) =>
    rows.reduce((most, row) => Math.max(most, widthOf(row[index] ?? '')), column.length),
  );
  const wrapWidth = lastColumnWidth({ columnWidths, rows }, width);
  if (wrapWidth === 'too narrow') return rows.map((row) => rowAsBlock(columns, row)).join('\n\n');
  const lines = [columns.map((column) => column.toUpperCase()), ...rows].map((row) => padCells(row, columnWidths));
  const parts = Array.from({ length: Math.ceil(lines.length / rowsPerPart) }, (_, part) =>
    drawTablePart(lines.slice(part * rowsPerPart, (part + 1) * rowsPerPart), wrapWidth),
  );
  return trimmedLines(parts.join('\n'));
}

/** Rows per call to the table library. The library takes quadratic time in the number of rows, so a large table is drawn in parts. */
const rowsPerPart = 50;

/** Pads all cells except the last to the width of their columns, so that separately drawn parts of a table line up. */
const padCells = (row: string[], columnWidths: number[]): string[] =>
  row.map((cell, index) =>
    index === columnWidths.length - 1 ? cell : cell + ' '.repeat((columnWidths[index] ?? 0) - widthOf(cell)),
  );

function drawTablePart(rows: string[][], wrapWidth: number | undefined): string {
  const part = new Table({
    chars: { ...NO_BORDERS, middle: '  ' },
    style: { head: [], border: [], 'padding-left': 0, 'padding-right': 0 },
    ...(wrapWidth !== undefined && {
      colWidths: [...(rows[0] ?? []).slice(1).map(() => null), wrapWidth],
      wordWrap: true,
    }),
  });
  part.push(...rows);
  return part.toString();
}

/** Formats a row as one line per non-empty cell. */
function rowAsBlock(columns: string[], row: string[]): string {
  const widest = Math.max(...columns.map((column) => column.length));
  const lines = columns.map((column, index) => `${column.toUpperCase().padEnd(widest)}  ${row[index] ?? ''}`);
  return lines.filter((_, index) => (row[index] ?? '') !== '').join('\n');
}

/** The width to which the last column is wrapped; undefined if the table fits without wrapping. */
function lastColumnWidth(
  { columnWidths, rows }: { columnWidths: number[]; rows: string[][] },
  width: number,
): number | 'too narrow' | undefined {
  const otherColumnsWidth = columnWidths.slice(0, -1).reduce((sum, column) => sum + column + 2, 0);
  const room = width - otherColumnsWidth - 1;
  if (width === 0 || room >= (columnWidths.at(-1) ?? 0)) return undefined;
  const words = rows.flatMap((row) => (row.at(-1) ?? '').split(/\s/u));
  const longestWord = words.reduce((most, word) => Math.max(most, widthOf(word)), 0);
  return room >= Math.max(24, longestWord) ? room : 'too narrow';
}

function trimmedLines(text: string): string {
  return text
    .split('\n')
    .map((line) => line.trimEnd())
    .join('\n');
}

/** Formats a duration, such as `3.4 s`, `2 min 5 s`, `3 h 12 min`, `4 d 2 h`. */
export function duration(milliseconds: number): string {
  const seconds = milliseconds / 1000;
  if (seconds < 59.95) return `${seconds.toFixed(1)} s`;
  const roundedSeconds = Math.round(seconds);
  if (roundedSeconds < 3600) return twoUnitsText(roundedSeconds, { smallPerLarge: 60, names: ['min', 's'] });
  if (roundedSeconds < 86_400)
    return twoUnitsText(Math.round(roundedSeconds / 60), { smallPerLarge: 60, names: ['h', 'min'] });
  return twoUnitsText(Math.round(roundedSeconds / 3600), { smallPerLarge: 24, names: ['d', 'h'] });
}

function twoUnitsText(
  amount: number,
  { smallPerLarge, names }: { smallPerLarge: number; names: [string, string] },
): string {
  const [large, small] = [Math.floor(amount / smallPerLarge), amount % smallPerLarge];
  return small === 0 ? `${large} ${names[0]}` : `${large} ${names[0]} ${small} ${names[1]}`;
}

/** Formats a number with its noun, such as `1 step` or `3 steps`. */
export function count(amount: number, singular: string): string {
  return `${amount} ${singular}${amount === 1 ? '' : 's'}`;
}

/** Formats an RFC 3339 time relative to `now`, such as `3 min ago`. */
export function ago(time: string, now: number): string {
  const elapsed = now - Date.parse(time);
  return elapsed < 1000 ? 'just now' : `${duration(elapsed).replace(/\.\d s$/u, ' s')} ago`;
}
