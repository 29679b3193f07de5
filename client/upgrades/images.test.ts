import { afterEach, expect, test, vi } from 'vitest';
import { parse } from 'yaml';
import { accepted, document } from '../../cluster/declaration/testing/minimal.ts';
import { startCampaign } from '../session/campaign.ts';
import { withDigests } from './image-digests.ts';
import { abortOnCtrlC } from '../cli/interrupt.ts';
import { validateDeclarationFile, readGivenDeclaration } from '../declaration/validated-file.ts';
import { program } from '../program.ts';
import { inSession, type Session } from '../session/session.ts';

vi.mock('../session/campaign.ts');
vi.mock('./image-digests.ts');
vi.mock('../cli/interrupt.ts');
vi.mock('../declaration/validated-file.ts');
vi.mock('../session/session.ts');
vi.mock('../session/temporal.ts');

afterEach(() => {
  vi.restoreAllMocks();
  process.exitCode = 0;
});

test('images pull --digests prints pinned images that are valid in cluster.yaml, and pulls nothing', async () => {
  vi.mocked(inSession).mockImplementation(async (_, command) => command({} as Session));
  vi.mocked(readGivenDeclaration).mockResolvedValue({ file: 'cluster.yaml', text: document() });
  vi.mocked(validateDeclarationFile).mockResolvedValue({ declaration: accepted(document()), latest: undefined });
  const digest = `sha256:${'0'.repeat(64)}`;
  vi.mocked(withDigests).mockImplementation(async (images) =>
    Object.fromEntries(Object.entries(images).map(([name, image]) => [name, `${image}@${digest}`])),
  );
  let printed = '';
  vi.spyOn(process.stdout, 'write').mockImplementation((part) => Boolean((printed += String(part))));
  await program().parseAsync(['images', 'pull', 'cluster.yaml', '--digests'], { from: 'user' });
  const { images } = parse(printed);
  expect(images.etcd).toContain(`@${digest}`);
  const pinned = accepted(`${document()}images: ${JSON.stringify({ ...images, require_digests: true })}\n`);
  expect(pinned.images).toEqual(images);
  expect(startCampaign).not.toHaveBeenCalled();
});

test('Ctrl-C detaches from images pull with exit code 130, so that `&& cke-client apply` does not run', async () => {
  const declarations = { get: async () => ({ revision: 1, text: document() }) };
  const session = { store: () => ({ declarations }), temporal: async () => ({}) } as unknown as Session;
  vi.mocked(inSession).mockImplementation(async (_, command) => command(session));
  vi.mocked(readGivenDeclaration).mockResolvedValue({ file: 'cluster.yaml', text: document() });
  vi.mocked(validateDeclarationFile).mockResolvedValue({ declaration: accepted(document()), latest: undefined });
  vi.mocked(abortOnCtrlC).mockReturnValue(AbortSignal.abort());
  vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  await program().parseAsync(['images', 'pull', 'cluster.yaml'], { from: 'user' });
  expect(startCampaign).toHaveBeenCalledOnce();
  expect(process.exitCode).toBe(130);
});
