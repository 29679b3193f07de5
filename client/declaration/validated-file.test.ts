import { beforeEach, expect, test, vi } from 'vitest';
import { document } from '../../cluster/declaration/testing/minimal.ts';
import { validateDeclarationFile } from './validated-file.ts';

/** A declaration that release 0.1.0 accepted. That release did not store the Kubernetes version with it. */
const stored = { revision: 3, text: document(), by: 'alice', at: '2026-01-01T00:00:00Z' };

const validate = (text: string, latest: object = stored) =>
  validateDeclarationFile(
    { store: () => ({ declarations: { get: async () => latest } }) as never },
    { file: 'cluster.yaml', text },
  );

beforeEach(() => {
  vi.spyOn(process.stderr, 'write').mockReturnValue(true);
});

test('a file without a Kubernetes version keeps the cluster’s current version', async () => {
  const { declaration, latest } = await validate(document({ x: 'dns_exporter: true' }));
  expect(declaration).toMatchObject({ kubernetes_version: '1.34.4', dns_exporter: true });
  expect(latest).toBe(stored);
});

test('an accepted declaration stays valid although it breaks a newer rule, but an edited copy is refused', async () => {
  const text = document({ certificates: 'certificates: {lifetime_hours: 1000000}' });
  const { declaration } = await validate(text, { ...stored, text });
  expect(declaration.certificates.lifetime_hours).toBe(1_000_000);
  await expect(validate(`${text}dns_exporter: true\n`, { ...stored, text })).rejects.toMatchObject({
    name: 'DeclarationRefused',
  });
});

test('problems that were printed before the server was contacted are not printed again', async () => {
  const text = document({ certificates: 'certificates: {lifetime_hours: 1000000}' });
  const errorMessage = async (alreadyPrinted: string[]) => {
    const store = () => ({ declarations: { get: async () => stored } }) as never;
    return validateDeclarationFile({ store }, { file: 'cluster.yaml', text, printedProblems: alreadyPrinted }).catch(
      ({ message }) => message,
    );
  };
  const first = await errorMessage([]);
  expect(first).toContain('lifetime_hours');
  const [title, ...problems] = first.split('\n\n');
  expect(await errorMessage(problems)).toBe(title);
});
