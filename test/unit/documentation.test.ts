import { existsSync, globSync, readFileSync } from 'node:fs';
import { posix } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { exitCodes } from '../../client/cli/exit-codes.ts';
import { parseDeclaration } from '../../cluster/declaration/parse/parse.ts';

const root = fileURLToPath(new URL('../../', import.meta.url));
const read = (file: string) => readFileSync(posix.join(root, file), 'utf8');
const docs = globSync('docs/**/*.md', { cwd: root }).toSorted();
const pages = new Map([...globSync('*.md', { cwd: root }), ...docs].map((file) => [file, read(file)]));
const allPagesText = [...pages.values()].join('\n');

describe('an operator looks up an error code at 3 a.m.', () => {
  const codes = [
    ...(/export type ErrorCode =([^;]+);/u.exec(read('cluster/errors.ts'))?.[1] ?? '').matchAll(/'(\w+)'/gu),
  ].map(([, code]) => code ?? '');
  const guide = read('docs/reference/errors.md');

  test('the list of codes is found in the source', () => {
    expect(codes.length).toBeGreaterThan(20);
  });

  test.each(codes)('%s has a section with an explanation', (code) => {
    expect(guide).toMatch(new RegExp(`\n### ${code}\n+[^#\n]{20}`, 'u'));
  });

  test('no section describes a code that no longer exists', () => {
    const described = [...guide.matchAll(/\n### (\w+)/gu)].map(([, code]) => code);
    expect(new Set(described)).toEqual(new Set(codes));
  });

  test.each(codes)('%s is in the table of codes', (code) => {
    expect(guide).toContain(`[${code}](#${code.toLowerCase()})`);
  });
});

describe('the content of the documentation', () => {
  test('every exit code is explained', () => {
    for (const code of Object.values(exitCodes))
      expect(allPagesText).toMatch(new RegExp(`\n\\| ${code} +\\| \\S`, 'u'));
  });

  test.each([...pages.keys()])('%s: no Vault token appears in a command line', (file) => {
    expect(pages.get(file)).not.toMatch(/VAULT_TOKEN=(…|\S+ +\S)/u);
  });

  test('no Vault token appears in a command that a help text or an error recommends', () => {
    const sources = globSync('{activities,client}/**/*.ts', { cwd: root }).filter((file) => !file.endsWith('.test.ts'));
    expect(sources.filter((file) => /VAULT_TOKEN=…|-e VAULT_TOKEN/u.test(read(file)))).toEqual([]);
  });

  test('the example settings are valid YAML with the expected sections', () => {
    const [settings = ''] = yamlBlocksOf('docs/manager/settings.md');
    expect(Object.keys(parse(settings))).toEqual(['temporal', 'etcd', 'vault', 'credentials_directory', 'metrics']);
  });

  const declarations = [...pages.keys()]
    .filter((file) => file !== 'docs/manager/settings.md')
    .flatMap((file) => yamlBlocksOf(file).map((yaml): [string, string] => [file, yaml]));

  test.each(declarations)('%s: this part of a cluster.yaml is accepted\n%s', (_, yaml) => {
    const part = parse(expandAbbreviations(yaml));
    const merged = { ...minimalDeclaration, ...part, nodes: [...minimalDeclaration.nodes, ...(part.nodes ?? [])] };
    expect(parseDeclaration(stringify(merged))).toHaveProperty('outcome', 'accepted');
  });

  test('the index links to every page, and the README to the index', () => {
    const index = 'docs/README.md';
    const targets = linksOf(index).map(({ path }) => path);
    expect([...pages.keys()].filter((page) => !page.endsWith('README.md') && !targets.includes(page))).toEqual([]);
    expect(linksOf('README.md').map(({ path }) => path)).toContain(index);
  });
});

describe('links lead to a file, and to a heading in it', () => {
  test.each([...pages.keys()])('%s', (file) => {
    const broken = linksOf(file).filter(({ path, anchor }) => {
      if (!existsSync(posix.join(root, path))) return true;
      return anchor !== undefined && !anchorsOf(pages.get(path) ?? '').has(anchor);
    });
    expect(broken.map(({ link }) => link)).toEqual([]);
  });

  test('every page that the source code mentions exists', () => {
    const code = globSync(['*.yml', '{activities,client,cluster,examples,lab,test,worker,workflows}/**/*.{ts,yaml}'], {
      cwd: root,
    });
    const missing = code.flatMap((file) =>
      [...read(file).matchAll(/docs\/[\w/-]+\.md/gu)]
        .filter(([page]) => !pages.has(page))
        .map(([page]) => `${file}: ${page}`),
    );
    expect(missing).toEqual([]);
  });

  test.each([...pages.keys()])('%s names source files by their paths from the root', (file) => {
    const named = [...read(file).matchAll(/`([\w/.-]+\.ts)`/gu)].map(([, path = '']) => path);
    expect(named.filter((path) => !existsSync(posix.join(root, path)))).toEqual([]);
  });

  test('anchors are derived from headings as on GitHub, ignoring code blocks', () => {
    expect(anchorsOf('# A\n## The `b` of c\n## A\n```sh\n# d\n```\n')).toEqual(new Set(['a', 'the-b-of-c', 'a-1']));
  });
});

const minimalDeclaration = {
  name: 'prod',
  service_subnet: '10.96.0.0/16',
  nodes: [{ address: '10.0.0.11', hostname: 'cp-1', user: 'cke', control_plane: true }],
};

const yamlBlocksOf = (file: string): string[] =>
  [...(pages.get(file) ?? '').matchAll(/^ *```yaml\n([^]*?)^ *```/gmu)].map(([, yaml = '']) => yaml);

/** Replaces a page's abbreviated digests and certificates with complete dummy values. */
const expandAbbreviations = (yaml: string): string =>
  yaml.replaceAll(/\d{4}…/gu, 'a'.repeat(64)).replaceAll(/^( *)…$/gmu, '$1AAAA\n$1-----END CERTIFICATE-----');

interface Link {
  /** The link as written in the page. */
  link: string;
  /** Relative to the root of the repository. */
  path: string;
  anchor?: string;
}

/** Links to files and headings in the repository. External URLs are skipped. */
function linksOf(file: string): Link[] {
  const text = withoutBlocks(pages.get(file) ?? '').replaceAll(/`[^`]*`/gu, '');
  const links = [...text.matchAll(/\]\(([^)\s]+)\)/gu)].map(([, link = '']) => link);
  return links
    .filter((link) => !/^[a-z]+:/u.test(link))
    .map((link) => {
      const [target = '', anchor] = link.split('#');
      const path = target === '' ? file : posix.join(posix.dirname(file), target);
      return { link, path, ...(anchor !== undefined && { anchor }) };
    });
}

/** The anchors that GitHub gives to the headings of a page. */
function anchorsOf(text: string): Set<string> {
  const seen = new Map<string, number>();
  const titles = [...withoutBlocks(text).matchAll(/^#+ (.+)$/gmu)].map(([, title = '']) => slug(title));
  return new Set(
    titles.map((title) => {
      const before = seen.get(title) ?? 0;
      seen.set(title, before + 1);
      return before === 0 ? title : `${title}-${before}`;
    }),
  );
}

const withoutBlocks = (text: string): string => text.replaceAll(/^ *```[^]*?^ *```$/gmu, '');

function slug(title: string): string {
  return title
    .replaceAll(/\[([^\]]*)\]\([^)]*\)/gu, '$1')
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N}\s_-]/gu, '')
    .replaceAll(' ', '-');
}
