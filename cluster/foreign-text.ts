/**
 * Text written by others: log lines, names, error messages, answers of servers. Each kind of output has a function that escapes such text,
 * so that terminals don't execute its control codes and the Web UI doesn't turn it into links.
 */

/**
 * Control characters (C0, DEL and C1), halves of surrogate pairs, and characters that change the writing direction or break the line.
 * Newlines and tabs are not among them.
 */
const commanding = /(?![\n\t])[\p{Cc}\p{Cs}\p{Bidi_Control}\u2028\u2029]/gu;

/** For terminals, logs and notifications: writes control characters as `\x1b` or `\u202e`. Newlines and tabs stay. */
export function visibleText(text: string): string {
  return text.replace(commanding, (character) => {
    const code = character.charCodeAt(0).toString(16);
    return code.length <= 2 ? `\\x${code.padStart(2, '0')}` : `\\u${code.padStart(4, '0')}`;
  });
}

/** For JSON: escapes the same characters; the JSON still parses to the same data. */
export function visibleJson(json: string): string {
  return json.replace(commanding, (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`);
}

const longestLine = 200;

/** For one line of the Web UI's timeline, which does not render Markdown: at most 200 characters. */
export function visibleLine(text: string): string {
  return visibleText(text.replaceAll(/\s+/gu, ' ')).slice(0, longestLine);
}

/** Markdown that we built, with all foreign text in it escaped. */
export type Markdown = string & { readonly markdown: true };

/** Template tag for Markdown in the Web UI, e.g. `**${cluster}** is at rest`. Escapes the values, and puts each on one line. */
export function inMarkdown(ours: TemplateStringsArray, ...values: (string | number)[]): Markdown {
  return String.raw({ raw: ours }, ...values.map((value) => escapedMarkdown(String(value)))) as Markdown;
}

/** Joins the non-empty pieces of Markdown. */
export function joinMarkdown(pieces: Markdown[], between: ' ' | '\n' | '\n\n'): Markdown {
  return pieces.filter((piece) => piece !== '').join(between) as Markdown;
}

/** Underscores inside a word need no escape. Two dashes do: the Web UI would show one long dash. */
const markup = /[\\`*<>[\]&]|(?<![\p{L}\p{N}])_|_(?![\p{L}\p{N}])|(?<=-)-|-(?=-)/gu;

/** Characters that would begin a heading, a list or a horizontal rule. */
const beginning = /^(?:[#+=-]|\d+(?=[.)](?:\s|$)))/u;

function escapedMarkdown(text: string): string {
  const escaped = visibleText(text.replaceAll(/\s+/gu, ' ')).replace(markup, String.raw`\$&`);
  return escaped.replace(beginning, (start) => (/\d/u.test(start) ? `${start}\\` : `\\${start}`));
}
