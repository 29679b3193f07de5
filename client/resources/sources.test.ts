import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { readSources } from './sources.ts';

const directory = mkdtempSync(join(tmpdir(), 'cke-sources-'));
afterAll(() => rmSync(directory, { recursive: true }));

test.each(['utf8', 'utf16le'] as const)(
  'manifests can be read in %s with a byte order mark, as PowerShell writes them',
  async (encoding) => {
    const file = join(directory, 'web.yaml');
    const text = 'apiVersion: v1\nkind: ConfigMap\nmetadata: {name: web, namespace: default}\n';
    writeFileSync(file, Buffer.from(`\u{feff}${text}`, encoding));
    const { objects } = await readSources([file]);
    expect([...objects.values()]).toMatchObject([{ kind: 'ConfigMap', metadata: { name: 'web' } }]);
  },
);
