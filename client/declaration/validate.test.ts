import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { defaultKubernetesVersion } from '../../cluster/declaration/versions/minors.ts';
import { document } from '../../cluster/declaration/testing/minimal.ts';
import { validateCommand } from './usage.ts';

const example = new URL('../../examples/demo.yaml', import.meta.url).pathname;

const validate = (...args: string[]) => validateCommand().parseAsync(args, { from: 'user' });

describe('cke-client validate', () => {
  let directory: string;
  let printed: string;

  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), 'cke-validate-'));
    printed = '';
    vi.spyOn(process.stdout, 'write').mockImplementation((text) => {
      printed += String(text);
      return true;
    });
    process.exitCode = 0;
  });

  afterEach(() => {
    vi.restoreAllMocks();
    rmSync(directory, { recursive: true });
    process.exitCode = 0;
  });

  const writeDeclaration = (content: string) => {
    const file = join(directory, 'cluster.yaml');
    writeFileSync(file, content);
    return file;
  };

  test('says what a valid file declares, and what to do next', async () => {
    await validate(example);
    expect(printed).toMatch(/valid: cluster demo, 3 control planes, 2 workers, Kubernetes 1\.\d+\.\d+\.\n/);
    expect(printed).toMatch(/Next: cke-client /);
    expect(process.exitCode).toBe(0);
  });

  test('a file name with a space is quoted in the suggested next command', async () => {
    const file = join(directory, 'my cluster.yaml');
    writeFileSync(file, document());
    await validate(file);
    expect(printed).toContain(`Next: cke-client plan '${file}'\n`);
    writeFileSync(file, 'name: a\n');
    await validate(file);
    expect(printed).toContain(`then: cke-client validate '${file}'\n`);
  });

  test('a file without kubernetes_version is accepted if it is valid for the default version or for an older one', async () => {
    await validate(writeDeclaration(document()));
    expect(printed).toContain(
      `Kubernetes ${defaultKubernetesVersion} (the file sets no version: an existing cluster keeps its version)`,
    );
    const pinned = document({ images: 'images: {kubelet: "ghcr.io/siderolabs/kubelet:v1.34.7"}' });
    await validate(writeDeclaration(pinned));
    expect(printed).toContain('keeps its version; a new cluster needs the line kubernetes_version: 1.34.4)');
    expect(process.exitCode).toBe(0);
    await validate(writeDeclaration(`${pinned}kubernetes_version: 1.37.3\n`));
    expect(process.exitCode).toBe(1);
  });

  test('prints every problem with line, field, got, want and fix, and exits with 1', async () => {
    const file = writeDeclaration('name: A_B\nservice_subnet: 10.96.0.0/16\nnodes: []\n');
    await validate(file);
    expect(printed).toContain(`${file}:1: /name: invalid-name\n  got    "A_B"\n  want   `);
    expect(printed).toContain(`${file}:3: /nodes: too-few`);
    expect(printed).toContain('refused, 2 problems');
    expect(process.exitCode).toBe(1);
  });

  test('prints JSON with --output json', async () => {
    await validate(writeDeclaration('name: a\n'), '--output', 'json');
    expect(JSON.parse(printed)).toMatchObject({
      outcome: 'refused',
      problems: [{ code: 'required' }, { code: 'required' }],
    });
    expect(process.exitCode).toBe(1);
  });

  test.each(['utf-16le', 'utf-16be'])('accepts a file in %s, as PowerShell writes it', async (encoding) => {
    const bytes = Buffer.from(`\u{feff}${readFileSync(example, 'utf8')}`, 'utf16le');
    const file = join(directory, 'cluster.yaml');
    writeFileSync(file, encoding === 'utf-16le' ? bytes : bytes.swap16());
    await validate(file);
    expect(printed).toContain('valid: cluster demo');
  });

  test('fails for a file that does not exist', async () => {
    await expect(validate(join(directory, 'none.yaml'))).rejects.toMatchObject({ name: 'DeclarationMissing' });
  });
});
