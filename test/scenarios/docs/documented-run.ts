import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import process from 'node:process';
import { expect } from 'vitest';
import { type Document, parseDocument } from 'yaml';
import { lab, until } from '../support/harness.ts';
import { shellBlocksOfChapter, applySubstitutions, type GuideSubstitution } from './guide.ts';
import { type Answers, typeAtTerminal } from './terminal.ts';

/** The working directory of a user who follows the documentation. It holds the cluster.yaml of the lab's cluster. */
export const directory = mkdtempSync(join(tmpdir(), 'cke-pages-'));
export const inUserDirectory = (file: string): string => join(directory, file);

export interface DocumentedRunOptions {
  /** Substitutions to apply to the commands before they run. */
  readonly substitutions?: readonly GuideSubstitution[];
  readonly answers?: Answers;
  /** The exit code that the page promises. */
  readonly code?: number;
}

/** Types documented commands at a terminal, and returns the terminal's output. */
export async function runDocumentedCommands(
  commands: string,
  { substitutions: instead = [], answers = {}, code = 0 }: DocumentedRunOptions = {},
): Promise<string> {
  const environment = { ...process.env, ...lab.environment(), KUBECONFIG: inUserDirectory('admin.kubeconfig') };
  const substitutedCommands = applySubstitutions(commands, instead);
  const result = await typeAtTerminal({ directory, environment, commands: substitutedCommands, answers });
  expect(result.code, `${substitutedCommands}\n${result.shown.slice(-4000)}`).toBe(code);
  return result.shown;
}

/** Returns the command lines of a chapter that has exactly one shell block. */
export function chapterCommandLines(page: string, chapter: string): string[] {
  const [block = ''] = shellBlocksOfChapter(page, chapter, 1);
  return block.split('\n').filter(Boolean);
}

/** Repeats a command until its output matches `wanted`. */
export const untilShown = (command: string, wanted: RegExp, seconds = 300): Promise<string> =>
  until(
    `${String(wanted)} from ${command}`,
    async () => {
      const shown = await runDocumentedCommands(`${command} || true`);
      return wanted.test(shown) ? shown : undefined;
    },
    { seconds, everyMilliseconds: 2000 },
  );

export function editDeclaration(change: (document: Document) => void, file = 'cluster.yaml'): void {
  const document = parseDocument(readFileSync(inUserDirectory(file), 'utf8'));
  change(document);
  writeFileSync(inUserDirectory(file), document.toString());
}

export interface NodeEntry {
  address: string;
  hostname: string;
  control_plane?: boolean;
}

export const declaredNodes = (): NodeEntry[] =>
  (parseDocument(readFileSync(inUserDirectory('cluster.yaml'), 'utf8')).toJS() as { nodes: NodeEntry[] }).nodes;

/** Changes one node in cluster.yaml. */
export const editNode = (name: string, fields: Readonly<Record<string, unknown>>): void =>
  editDeclaration((document) =>
    document.set(
      'nodes',
      declaredNodes().map((node) => (node.hostname === name ? { ...node, ...fields } : node)),
    ),
  );
