import { describe } from 'vitest';
import { bad, testBadInputs } from './testing/bad-input.ts';
import { document, nodes, worker } from './testing/minimal.ts';

const deep = (depth: number) => `a: ${'['.repeat(depth)}${']'.repeat(depth)}`;
const bomb = [
  'a: &a [x, x, x, x, x, x, x, x, x, x]',
  ...['b', 'c', 'd', 'e', 'f', 'g'].map((name, index) => {
    const previous = 'abcdef'[index];
    return `${name}: &${name} [${Array.from({ length: 10 }, () => `*${previous}`).join(', ')}]`;
  }),
].join('\n');

/** Two groups of nine nodes, each sharing a 200 kB annotation by alias. The text is small, but too large once expanded. */
const sharedAnnotation = nodes(
  ...[1, 2].flatMap((group) => [
    `address: 10.0.0.${group}, user: cke, control_plane: ${group === 1}, annotations: &a${group} {note: "${'lorem ipsum '.repeat(17_000)}"}`,
    ...Array.from(
      { length: 8 },
      (_, index) => `address: 10.0.${group}.${index + 1}, user: cke, annotations: *a${group}`,
    ),
  ]),
);

// One line per bad input.
// prettier-ignore
const cases = [
  bad('empty document', { source: '', code: 'empty', says: /declaration is empty/ }),
  bad('nothing but comments', { source: '# later\n---\n', code: 'empty' }),
  bad('invalid UTF-8', { source: new Uint8Array([0x6e, 0x3a, 0x20, 0xff, 0x41]), code: 'not-utf-8', says: /byte 3/, }),
  bad('a binary file', { source: new Uint8Array([0x7f, 0x45, 0x4c, 0x46, 0xe2, 0x82]), code: 'not-utf-8', says: /byte 4/, }),
  bad('two YAML documents', { source: `${document()}---\n${document()}`, code: 'several-documents', says: /exactly one/, }),
  bad('duplicate key nodes', { source: `${document()}nodes: []\n`, code: 'duplicate-key', path: '/nodes', says: /line 2 and again at line 6/, }),
  bad('alias bomb', { source: bomb, code: 'alias-expansion', says: /alias expansion limit/ }),
  bad('an alias that contains itself', { source: 'a: &a [*a]', code: 'alias-expansion' }),
  bad('a file of 50 MB', { source: new Uint8Array(50 * 1024 * 1024).fill(0x61), code: 'too-large', says: /2 MiB/ }),
  bad('depth 10 000', { source: deep(10_000), code: 'too-deep', says: /nesting limit/ }),
  bad('depth 21', { source: deep(21), code: 'too-deep' }),
  bad('__proto__ as key', { source: `${document()}__proto__: {polluted: true}\n`, code: 'forbidden-key', path: '/__proto__', }),
  bad('constructor as key', { source: document(worker('address: 10.0.0.2, user: a, labels: {constructor: x}')), code: 'forbidden-key', }),
  bad('a YAML tag', { source: `${document()}dns_servers: !!js/function "x"\n`, code: 'yaml-tag', path: '/dns_servers', }),
  bad('a tab as indentation, which the YAML parser reports on the previous line', { source: document({ nodes: 'nodes:\n\t- address: 10.0.0.1\n    user: cke' }), code: 'yaml-syntax', says: /not with tabs/, }),
  bad('pasted with its Markdown fence', { source: `\`\`\`yaml\n${document()}\`\`\`\n`, code: 'yaml-syntax', says: /remove the lines/, }),
  bad('too large to store once aliases are expanded', { source: document(sharedAnnotation), code: 'too-large', says: /aliases repeat too much/, }),
];

describe('the text itself is bad', () => {
  testBadInputs(cases);
});
