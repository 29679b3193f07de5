/**
 * Escapes foreign text, which is text that this program did not write: log lines, names, error messages and server responses. There is one
 * function for each kind of output. Escaping keeps terminals from executing control codes in the text, and keeps the Web UI from turning
 * the text into links.
 */

/**
 * Control characters (C0, DEL and C1), halves of surrogate pairs, and characters that change the writing direction or break the line.
 * Newlines and tabs are not among them.
 */
const unsafeCharacters = /(?![\n\t])[\p{Cc}\p{Cs}\p{Bidi_Control}\u2028\u2029]/gu;

/** For terminals, logs and notifications: writes control characters as `\x1b` or `\u202e`. Newlines and tabs stay. */
export function escapeControlCharacters(text: string): string {
  return text.replace(unsafeCharacters, (character) => {
    const code = character.charCodeAt(0).toString(16);
    return code.length <= 2 ? `\\x${code.padStart(2, '0')}` : `\\u${code.padStart(4, '0')}`;
  });
}

/** For JSON: escapes the same characters as `escapeControlCharacters`. The result still parses to the same data. */
export function escapeJsonControls(json: string): string {
  return json.replace(unsafeCharacters, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

const maxLineLength = 200;

/** For the Web UI's timeline, which does not render Markdown: returns one escaped line of at most 200 characters. */
export function escapedLine(text: string): string {
  return escapeControlCharacters(text.replaceAll(/\s+/gu, ' ')).slice(0, maxLineLength);
}

/** Markdown that we built, with all foreign text in it escaped. */
export type Markdown = string & { readonly markdown: true };

/** Template tag for Markdown in the Web UI, e.g. `**${cluster}** is idle`. Escapes the values, and puts each on one line. */
export function inMarkdown(literals: TemplateStringsArray, ...values: (string | number)[]): Markdown {
  return String.raw({ raw: literals }, ...values.map((value) => escapedMarkdown(String(value)))) as Markdown;
}

/** Joins the non-empty pieces of Markdown. */
export function joinMarkdown(pieces: Markdown[], separator: ' ' | '\n' | '\n\n'): Markdown {
  return pieces.filter((piece) => piece !== '').join(separator) as Markdown;
}

/**
 * Characters that Markdown would interpret. Underscores inside a word need no escaping. Two dashes in a row are escaped, because the Web
 * UI would render them as one long dash.
 */
const markup = /[\\`*<>[\]&]|(?<![\p{L}\p{N}])_|_(?![\p{L}\p{N}])|(?<=-)-|-(?=-)/gu;

/** Characters that would begin a heading, a list or a horizontal rule. */
const blockMarkupStart = /^(?:[#+=-]|\d+(?=[.)](?:\s|$)))/u;

function escapedMarkdown(text: string): string {
  const escaped = escapeControlCharacters(text.replaceAll(/\s+/gu, ' ')).replace(markup, String.raw`\$&`);
  return escaped.replace(blockMarkupStart, (start) => (/\d/u.test(start) ? `${start}\\` : `\\${start}`));
}
