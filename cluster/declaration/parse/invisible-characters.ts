import type { Problem } from '../problems/problem.ts';

const names: Record<string, string> = {
  '\u{a0}': 'a no-break space',
  '\u{ad}': 'a soft hyphen',
  '\u{200b}': 'a zero-width space',
  '\u{202f}': 'a narrow no-break space',
  '\u{2028}': 'a line separator',
  '\u{2060}': 'a word joiner',
  '\u{3000}': 'an ideographic space',
  '\u{feff}': 'a byte-order mark',
};

/** Unicode spaces that YAML does not treat as whitespace, and zero-width characters. */
const invisible = /[\u{a0}\u{ad}\u{1680}\u{2000}-\u{200f}\u{2028}-\u{202f}\u{205f}-\u{2069}\u{3000}\u{feff}]/u;

/** Reports the first invisible character of each line, ignoring comments. Such characters were probably pasted from a web page. */
export function invisibleCharacters(text: string): (Problem & { line: number })[] {
  return text.split('\n').flatMap((content, index) => {
    const found = invisible.exec(content.replace(/(^|\s)#.*$/, ''));
    if (found === null) return [];
    const [character] = found;
    const code = `U+${character.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0')}`;
    const name = names[character] ?? 'an invisible character';
    const line = index + 1;
    return [
      {
        code: 'invisible-character',
        path: '',
        got: `${name} (${code}) at line ${line}, column ${found.index + 1}`,
        want: 'ordinary spaces only',
        hint: 'this character is invisible or looks like a space, but YAML reads it as a letter: delete it and type a space',
        line,
      },
    ];
  });
}

/**
 * Returns the invisible characters that may have caused `problems`: characters in the line of a problem or in the next line. If the name
 * of an unknown field contains an invisible character, all lines are searched.
 */
export function suspectCharacters(text: string, problems: readonly Problem[]): Problem[] {
  const lines = new Set(problems.flatMap(({ line }) => (line === undefined ? [] : [line, line + 1])));
  const isInFieldName = problems.some(({ path }) => path.includes(String.raw`\u{`));
  return invisibleCharacters(text).filter(({ line }) => isInFieldName || lines.has(line));
}
