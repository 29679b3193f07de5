import { globSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { expect } from 'vitest';
import { repository } from '../../../lab/state.ts';

/** A substitution in a documented command, needed because the lab has no Internet, uses other addresses, or runs unattended. */
export interface GuideSubstitution {
  /** The text to find in the documented command. */
  readonly find: string | RegExp;
  /** The text to run in its place. */
  readonly replaceWith: string;
}

/** For each test file: the pages and headings whose commands it runs. A heading is matched by its beginning. */
export const chaptersByTestFile: Readonly<Record<string, Readonly<Record<string, readonly string[]>>>> = {
  'cis-benchmark.test.ts': { 'cis-benchmark.md': ['CIS benchmark'] },
  'documented-commands.test.ts': {
    'README.md': ['CKE on Temporal'],
    'approvals.md': ['Save a plan', 'Steps that wait'],
    'backups.md': [
      'Backups',
      'Where the snapshots are',
      'Recover from the member',
      'Go on without',
      'Restore a snapshot',
      'Restore onto new machines',
    ],
    'certificates.md': ['Certificates', 'CertificateSigningRequests'],
    'daily.md': ['Build another cluster', 'Destroy a cluster'],
    'dns.md': ['Something does not resolve'],
    'errors.md': ['NodeHostKeyChanged'],
    'getting-started.md': ['Getting started'],
    'images.md': ['Private registries'],
    'inventory.md': ['Machines from an inventory'],
    'keys.md': ['Rotate a CA', 'Take kubeconfigs back', 'Rotate the SSH key', 'Rotate the worker', 'End copied logins'],
    'nodes.md': ['Nodes', 'Replace a node', 'Work on a node', 'Fields that need a stopped kubelet'],
    'notifications.md': ['Notifications'],
    'operations.md': ['Something is wrong'],
    'reboots.md': ['Reboots'],
    'repairs.md': ['Repairs'],
    'resources.md': ['Kubernetes objects'],
    'secrets-encryption.md': ['Rotate the key, or', 'Keys that never leave Vault'],
    'servers.md': ['Create the key', 'Prepare servers with', 'Servers behind a proxy', 'Container runtimes'],
    'upgrades.md': ['Upgrade Kubernetes', 'Go back to an older etcd'],
  },
  'kms.test.ts': { 'security.md': ['Close the port of'] },
  'getting-started.test.ts': {
    'getting-started.md': ['1.', '2.', '3.', '4.', '5.', '6.', '7.', 'What next'],
  },
  'manager.test.ts': {
    'README.md': ['CKE on Temporal'],
    'client.md': ['On the manager', 'On another machine', 'Roles'],
    'install-manager.md': ['Install the manager', 'Initialise Vault'],
    'keys.md': ['An operator'],
    'manager-care.md': [
      'Unseal Vault',
      'Backups',
      'Restore the manager',
      'Certificates of the manager',
      'Upgrade the manager',
      'Go back to',
      'Who used which key',
      'Read what Temporal stores',
    ],
  },
  'three-machines.ts': { 'three-managers.md': ['2.', '3.', '4.'] },
  'three-managers-settings.test.ts': { 'three-managers.md': ['Your own PostgreSQL', 'Keys that never leave Vault'] },
  'three-managers.test.ts': {
    'three-managers.md': ['People', 'When something dies', 'Backups', 'Upgrade', 'Replace a machine', 'Certificates'],
  },
};

interface InlineCommand {
  readonly page: string;
  readonly command: string;
  /** The exit code that the documentation promises. */
  readonly code?: number;
}

/** Commands that appear in prose, with flags that no code block shows. documented-commands.test.ts runs them. */
export const inlineCommands: readonly InlineCommand[] = [
  { page: 'daily.md', command: 'cke-client reconcile --wait' },
  { page: 'daily.md', command: 'cke-client kubeconfig --user alice --group viewers' },
  { page: 'daily.md', command: 'cke-client init NAME --import-cke FILE', code: 1 },
  { page: 'errors.md', command: 'cke-client status --cluster NAME' },
  { page: 'operations.md', command: 'cke-client history --limit 5 --steps' },
];

export interface Block {
  readonly page: string;
  readonly line: number;
  /** The heading above the block. */
  readonly chapter: string;
  readonly language: string;
  readonly text: string;
  /** Why no test runs this block: the REASON from a `<!-- not run: REASON -->` line above the block, if any. */
  readonly notRun: string | undefined;
}

/** The pages at the root and in docs/, as paths from the root. */
export const pages: readonly string[] = ['*.md', 'docs/**/*.md'].flatMap((pattern) =>
  globSync(pattern, { cwd: repository }).toSorted(),
);

/** Returns the text of a page, named by its path or by its file name alone. `README.md` is the one at the root. */
export function textOfPage(page: string): string {
  const path = pages.find((one) => one === page || basename(one) === page);
  if (path === undefined) throw new Error(`no page is named ${page}`);
  return readFileSync(join(repository, path), 'utf8');
}

/** Returns every code block of a page. */
export function codeBlocksOfPage(page: string): Block[] {
  const lines = textOfPage(page).split('\n');
  const blocks: Block[] = [];
  let chapter = '';
  for (let at = 0; at < lines.length; at++) {
    const line = lines[at] ?? '';
    chapter = /^#+ (.*)/u.exec(line)?.[1] ?? chapter;
    const [fence, indent = '', language = ''] = /^( *)```(\w*)/u.exec(line) ?? [];
    if (fence === undefined) continue;
    const end = lines.indexOf(`${indent}\`\`\``, at + 1);
    const text = lines.slice(at + 1, end).map((one) => `${one.slice(indent.length)}\n`);
    const above = lines.slice(0, at).findLast((one) => one.trim() !== '') ?? '';
    const notRun = /<!-- not run: (.+) -->/u.exec(above)?.[1];
    blocks.push({ page, line: at + 1, chapter, language, text: text.join(''), notRun });
    at = end;
  }
  return blocks;
}

/** Returns the shell blocks below the heading that begins with `chapter`. If `count` is given, there must be exactly that many. */
export function shellBlocksOfChapter(page: string, chapter: string, count?: number): string[] {
  const blocks = codeBlocksOfPage(page).filter((one) => one.chapter.startsWith(chapter) && one.language === 'sh');
  if (count !== undefined) expect(blocks, `blocks below ${chapter} in ${page}`).toHaveLength(count);
  return blocks.map(({ text }) => text);
}

/** Applies the substitutions to the commands. Fails if a substitution matches nothing. */
export function applySubstitutions(commands: string, substitutions: readonly GuideSubstitution[]): string {
  return substitutions.reduce((script, { find, replaceWith }) => {
    const changed = script.replaceAll(find, () => replaceWith);
    expect(changed, `the documented commands must contain ${String(find)}`).not.toBe(script);
    return changed;
  }, commands);
}
