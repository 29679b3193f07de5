import { randomInt } from 'node:crypto';
import { env, stdout } from 'node:process';
import { escapeControlCharacters } from '../../cluster/foreign-text.ts';

/** The codes that begin and end each text style (ECMA-48, SGR). */
const styles = { bold: [1, 22], dim: [2, 22], red: [31, 39], green: [32, 39], yellow: [33, 39] } as const;

export type Paint = Readonly<Record<keyof typeof styles, (text: string) => string>>;

const codes = [...new Set(Object.values(styles).flat())];

/** The C1 control character (U+0080 to U+009F) with this index. C1 characters have no width, so they do not affect column widths. */
const c1 = (index: number): string => String.fromCharCode(0x80 + index);

/**
 * Colours are first written as placeholders (marks) that begin with this random prefix. `colouredText` turns marks into terminal codes.
 * Only this process knows the prefix, so untrusted text can't forge a mark. Terminal codes in untrusted text are always escaped.
 */
const markPrefix = Array.from({ length: 12 }, () => c1(randomInt(32))).join('');
const mark = (code: (typeof codes)[number]): string => `${markPrefix}${c1(codes.indexOf(code))}`;
const marks = new RegExp(`${markPrefix}([\\x80-\\x9f])`, 'u');

const paintWith = (paint: (text: string, style: keyof typeof styles) => string): Paint => ({
  bold: (text) => paint(text, 'bold'),
  dim: (text) => paint(text, 'dim'),
  red: (text) => paint(text, 'red'),
  green: (text) => paint(text, 'green'),
  yellow: (text) => paint(text, 'yellow'),
});

/** Leaves text as it is. */
export const plain: Paint = paintWith((text) => text);

/** Always inserts colour marks, even if the output is not a colour terminal. */
export const coloured: Paint = paintWith((text, style) => `${mark(styles[style][0])}${text}${mark(styles[style][1])}`);

/** Uses colours only on a terminal, and only if NO_COLOR is not set. */
export function paintFor(stream: { isTTY?: boolean | undefined } = stdout): Paint {
  return stream.isTTY === true && (env['NO_COLOR'] ?? '') === '' && env['TERM'] !== 'dumb' ? coloured : plain;
}

/** Prepares text for a terminal: our colour marks become terminal codes, and all other control characters are escaped. */
export function colouredText(text: string): string {
  return escapeAndRenderMarks(text, (code) => `\u001b[${code}m`);
}

/** Escapes control characters in text that still has to be laid out in columns. Our colour marks are kept. */
export function escapeKeepingColours(text: string): string {
  return escapeAndRenderMarks(text, mark);
}

/** Returns the width of the longest line, in terminal columns. `text` must come from `escapeKeepingColours`. */
export function widthOf(text: string): number {
  const lines = text.replaceAll(/[\x80-\x9f]/gu, '').split('\n');
  return Math.max(...lines.map((line) => line.length));
}

/** Escapes the text and renders its marks with `show`. `marks` has a capture group, so `split` returns text and codes alternately. */
function escapeAndRenderMarks(text: string, show: (code: (typeof codes)[number]) => string): string {
  return text
    .split(marks)
    .map((piece, index) => {
      const code = index % 2 === 0 ? undefined : codes[piece.charCodeAt(0) - 0x80];
      return code === undefined ? escapeControlCharacters(piece) : show(code);
    })
    .join('');
}
