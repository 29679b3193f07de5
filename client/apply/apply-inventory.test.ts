import { afterEach, expect, test, vi } from 'vitest';
import { generatedDeclaration } from '../../activities/inventory/generated-declaration.ts';
import { accepted, document, fleet } from '../../cluster/declaration/testing/minimal.ts';
import { changeProblems } from './change-rules.ts';
import { validateDeclarationFile, readGivenDeclaration } from '../declaration/validated-file.ts';
import { program } from '../program.ts';
import { prepareAddons } from '../resources/addon-changes.ts';
import { inSession, type Session } from '../session/session.ts';

vi.mock('../session/session.ts');
vi.mock('./change-rules.ts');
vi.mock('../declaration/validated-file.ts');
vi.mock('../resources/addon-changes.ts');

afterEach(() => void vi.restoreAllMocks());

const before = document(fleet(1, 2));
const after = document(fleet(1, 1));

/** What `apply` prints before it asks for confirmation to remove a node. */
async function stderrOfApply(text: string, template: object | undefined): Promise<string> {
  const session = { store: () => ({ inventory: { template: async () => template } }) } as unknown as Session;
  let stderr = '';
  vi.spyOn(process.stderr, 'write').mockImplementation((part) => Boolean((stderr += String(part))));
  vi.mocked(inSession).mockImplementation(async (_, command) => command(session));
  vi.mocked(readGivenDeclaration).mockResolvedValue({ file: 'cluster.yaml', text });
  const latest = { revision: 1, text: before, by: 'inventory', at: '2026-01-01T00:00:00Z' };
  vi.mocked(validateDeclarationFile).mockResolvedValue({ declaration: accepted(text), latest });
  vi.mocked(changeProblems).mockResolvedValue([]);
  vi.mocked(prepareAddons).mockResolvedValue({ changes: [], store: async () => undefined });
  const run = program().parseAsync(['apply', 'cluster.yaml'], { from: 'user' });
  await expect(run).rejects.toThrow('no terminal to ask for confirmation');
  return stderr;
}

test('before changing anything, apply warns that a hand-written declaration stops the updates from the inventory', async () => {
  const warning = 'warning: demo follows an inventory, and this declaration stops the updates from the inventory';
  expect(await stderrOfApply(after, {})).toContain(warning);
  expect(await stderrOfApply(after, undefined)).not.toContain('inventory');
  const nodes = [{ address: '10.0.0.1', user: 'cke', control_plane: true }];
  expect(await stderrOfApply(generatedDeclaration(after, nodes), {}), 'generated from the inventory').not.toContain(
    warning,
  );
});
