import { afterEach, expect, test, vi } from 'vitest';
import { problemAt } from '../../cluster/declaration/problems/problem.ts';
import { accepted, document } from '../../cluster/declaration/testing/minimal.ts';
import { changeProblems } from './change-rules.ts';
import { validateDeclarationFile, readGivenDeclaration } from '../declaration/validated-file.ts';
import { askPlan } from '../session/ask-worker.ts';
import { program } from '../program.ts';
import { inSession, type Session } from '../session/session.ts';

vi.mock('../session/session.ts');
vi.mock('../session/ask-worker.ts');
vi.mock('./change-rules.ts');
vi.mock('../declaration/validated-file.ts');
vi.mock('../resources/addon-changes.ts');

afterEach(() => {
  vi.restoreAllMocks();
  process.exitCode = 0;
});

test('plan --lost validates a file the same way as apply --lost', async () => {
  const session = { temporal: async () => ({}) } as unknown as Session;
  vi.mocked(inSession).mockImplementation(async (_, command) => command(session));
  let printed = '';
  vi.spyOn(process.stdout, 'write').mockImplementation((part) => Boolean((printed += String(part))));
  const declaration = accepted(document());
  vi.mocked(readGivenDeclaration).mockResolvedValue({ file: 'cluster.yaml', text: document() });
  vi.mocked(validateDeclarationFile).mockResolvedValue({ declaration, latest: undefined });
  vi.mocked(changeProblems).mockResolvedValue([]);
  const steps = [{ kind: 'enable-etcd-authentication', because: 'it is off', disruption: 'none' }];
  vi.mocked(askPlan).mockResolvedValue({ phase: 'components', steps, blockers: [], waits: [] } as never);
  await program().parseAsync(['plan', '-f', 'cluster.yaml', '--lost', 'cp-2', 'cp-3'], { from: 'user' });
  expect(changeProblems).toHaveBeenCalledWith(session, expect.objectContaining({ lost: ['cp-2', 'cp-3'] }));
  expect(printed).toContain('Next: cke-client apply cluster.yaml --lost cp-2 cp-3');

  vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  vi.mocked(changeProblems).mockResolvedValue([
    problemAt(['nodes'], 1, { code: 'immutable-field', want: '3', hint: '' }),
  ]);
  await program().parseAsync(['plan', '-f', 'cluster.yaml'], { from: 'user' });
  expect(printed, 'plan does not suggest applying a file that apply would refuse').toContain('Next: correct the file');
  expect(printed, 'plan says that the reasons are on stderr, because piped stdout does not contain them').toContain(
    'the reasons are on stderr',
  );
});
