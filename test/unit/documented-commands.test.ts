import { existsSync, globSync, readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { describe, expect, test } from 'vitest';
import { fillPlaceholders } from '../../client/testing/fill-placeholders.ts';
import { parsedLine } from '../../client/testing/parsed-line.ts';
import { argumentsOfCalls } from '../../client/testing/typed-commands.ts';
import {
  type Block,
  codeBlocksOfPage,
  pages,
  inlineCommands,
  chaptersByTestFile,
  textOfPage,
} from '../scenarios/docs/guide.ts';

const root = new URL('../../', import.meta.url);
const read = (file: string) => readFileSync(new URL(file, root), 'utf8');
const { scripts } = JSON.parse(read('package.json'));
const guides = pages.map(textOfPage);

/** `blocks` holds the lines of all code blocks; `mentions` holds the inline code in sentences. */
const blocks = guides
  .flatMap((text) => [...text.matchAll(/^ *```sh\n([^]*?)^ *```|^ {4,}(?![-*] )(.*)$/gmu)])
  .flatMap(([, fenced, indented = '']) => (fenced ?? indented).split('\n'));
const mentions = guides
  .flatMap((text) => [...text.matchAll(/(?<!`)`([^`]+)`(?!`)/gu)])
  .map(([, mention = '']) => mention.replaceAll(/\s+/gu, ' '));

/** The distinct invocations of a program in the given lines. */
const callsOf = (program: string, lines: string[]) => [
  ...new Map(
    lines
      .flatMap((line) => argumentsOfCalls(fillPlaceholders(line), program))
      .map((words): [string, string[]] => [words.join(' '), words]),
  ),
];

test('commands are found in the guides', () => {
  expect(callsOf('cke-client', blocks).length).toBeGreaterThan(40);
  expect(callsOf('cke-client', mentions).length).toBeGreaterThan(50);
});

describe('the commands in the guides are valid', () => {
  test.each(callsOf('cke-client', blocks))('cke-client %s', async (_, words) => {
    await parsedLine(words);
  });

  /** A sentence may mention a command without its required arguments. */
  test.each(callsOf('cke-client', mentions).filter(([line]) => line !== ''))('`cke-client %s`', async (_, words) => {
    const outcome = await parsedLine(words).then(() => 'understood', String);
    expect(outcome).toMatch(/^understood$|required|argument missing|\(outputHelp\)|: \d+\.\d+\.\d+$/u);
  });

  const all = [...blocks, ...mentions];

  test.each(callsOf('npm', all).filter(([line]) => /^(run|test)\b/u.test(line)))('npm %s', (line) => {
    expect(Object.keys(scripts)).toContain(line.replace(/^run /u, '').split(' ')[0]);
  });

  test.each(callsOf('node', all).filter(([line]) => /^\S+\.[mt]s\b/u.test(line)))('node %s', (_, [file = '']) => {
    expect(existsSync(new URL(file, root))).toBe(true);
  });
});

describe('documented commands are run by a test, or the page says why not', () => {
  const all = pages.flatMap(codeBlocksOfPage);
  const commandBlocks = all.filter(({ language }) => ['sh', 'bash', 'crontab'].includes(language));

  const isRunByTest = ({ page, chapter }: Block) =>
    Object.values(chaptersByTestFile).some((chapters) =>
      chapters[basename(page)]?.some((titlePrefix) => chapter.startsWith(titlePrefix)),
    );

  test('a file name is enough to name a page', () => {
    const names = pages.filter((page) => page !== 'docs/README.md').map((page) => basename(page));
    expect(names.filter((name, index) => names.indexOf(name) !== index)).toEqual([]);
  });

  test('each block of commands is assigned to a test or marked as not run', () => {
    const forgotten = commandBlocks.filter((block) => block.notRun === undefined && !isRunByTest(block));
    const help =
      'run this block from a scenario and list its chapter in chaptersByTestFile (test/scenarios/docs/guide.ts); or put above it: <!-- not run: needs … -->';
    expect(forgotten.map(({ page, line }) => `${page}:${line}: ${help}`)).toEqual([]);
  });

  test.each(Object.entries(chaptersByTestFile))('%s runs the chapters assigned to it', (name, chapters) => {
    const source = globSync(`test/scenarios/*/${name}`, { cwd: root }).map(read).join('\n');
    for (const [page, titlePrefixes] of Object.entries(chapters))
      for (const titlePrefix of titlePrefixes) {
        expect(
          commandBlocks.some((block) => basename(block.page) === page && block.chapter.startsWith(titlePrefix)),
          `${page}: ${titlePrefix}`,
        ).toBe(true);
        expect(source).toContain(`'${page}'`);
        expect(source).toContain(`'${titlePrefix}'`);
      }
  });

  test('each command listed in inlineCommands appears inline on its page', () => {
    for (const { page, command } of inlineCommands) expect(textOfPage(page)).toContain(`\`${command}\``);
  });
});
