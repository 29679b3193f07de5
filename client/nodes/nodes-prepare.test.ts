import { drainLease } from './drained-node.ts';
import { afterEach, expect, test, vi } from 'vitest';
import { declare } from '../../cluster/reconcile/testing/fleet.ts';
import { accepted, document } from '../../cluster/declaration/testing/minimal.ts';
import { offerHostKeys } from './host-keys-in-file.ts';
import { validateDeclarationFile, readGivenDeclaration } from '../declaration/validated-file.ts';
import type { PrerequisiteCheck, PreparedNode } from './prepare-nodes.ts';
import { program } from '../program.ts';
import { sshPrepareDeps } from './ssh-prepare-deps.ts';
import { inSession, type Session } from '../session/session.ts';
import { preparedText, requireAppliedDriver, withUnfinishedDrains } from './nodes-prepare.ts';

vi.mock('./host-keys-in-file.ts');
vi.mock('../declaration/validated-file.ts');
vi.mock('./ssh-prepare-deps.ts');
vi.mock('../session/session.ts');

afterEach(() => {
  vi.restoreAllMocks();
  process.exitCode = 0;
});

const ready: PreparedNode = { node: 'server-1', ran: [], state: 'ready' };
const lacking: PreparedNode = { node: 'server-2', ran: [], state: 'lacking', lacks: [] };
const defaultOptions = { file: 'cluster.yaml', cluster: 'first' };

test.each([
  ['all nodes are ready', [ready], {}, 'cke-client apply cluster.yaml'],
  [
    'all nodes are ready, and init may not have run yet',
    [ready],
    { sshKey: 'key' },
    'cke-client init first --ssh-key key (if not yet run), then cke-client apply cluster.yaml',
  ],
  [
    'a node lacks something, and init may not have run yet',
    [ready, lacking],
    { sshKey: 'key' },
    'fix the remaining problems, then rerun: cke-client nodes prepare cluster.yaml --ssh-key key',
  ],
  [
    'file names contain spaces',
    [ready],
    { file: 'my cluster.yaml', sshKey: 'my key' },
    "cke-client init first --ssh-key 'my key' (if not yet run), then cke-client apply 'my cluster.yaml'",
  ],
  [
    'a container runtime is still too old after --upgrade-runtime',
    [lacking],
    { upgradeRuntime: true } as const,
    'fix the remaining problems, then rerun: cke-client nodes prepare cluster.yaml --upgrade-runtime',
  ],
])('the suggested next command when %s', (_, nodes, options, next) => {
  expect(preparedText(nodes, { ...defaultOptions, ...options }).split('\n')[1]).toBe(`Next: ${next}`);
});

test('host keys that are missing from the file are printed in the file’s syntax', () => {
  const text = preparedText([{ ...ready, hostKey: 'SHA256:abc' }, lacking], defaultOptions);
  expect(text).toMatch(
    /^Add these host keys to cluster.yaml, once .*ssh-keygen -lf .*\n {4}ssh: \{ host_key: "SHA256:abc" \} # server-1\n1 of 2/u,
  );
});

const fingerprint = `SHA256:${'A'.repeat(43)}`;

/** Runs `nodes prepare` for cp-1, whose host key is stored but not declared. Returns the printed text. */
async function runPrepare(check: PrerequisiteCheck, flags: string[] = []): Promise<string> {
  const session = {
    store: () => ({ hostKeys: { get: async () => fingerprint }, records: { all: async () => ({}) } }),
  } as unknown as Session;
  vi.mocked(inSession).mockImplementation(async (_options, command) => command(session));
  vi.mocked(readGivenDeclaration).mockResolvedValue({ file: 'cluster.yaml', text: document() });
  vi.mocked(validateDeclarationFile).mockResolvedValue({ declaration: accepted(document()), latest: undefined });
  vi.mocked(sshPrepareDeps).mockReturnValue({ check: async () => check, run: async () => undefined });
  let printed = '';
  vi.spyOn(process.stdout, 'write').mockImplementation((part) => Boolean((printed += String(part))));
  await program().parseAsync(['nodes', 'prepare', 'cluster.yaml', 'cp-1', ...flags], { from: 'user' });
  return printed;
}

test.each<[string, string[], 'written' | 'not written', boolean]>([
  ['are written into the file if the user answers yes', [], 'written', false],
  ['are printed if the user answers no', [], 'not written', true],
  ['are printed, not written, with --yes: the flag does not confirm host keys', ['--yes'], 'written', true],
])('host keys that are missing from the file %s', async (_, flags, answer, arePrinted) => {
  vi.mocked(offerHostKeys).mockResolvedValue(answer);
  const printed = await runPrepare({ state: 'ready' }, flags);
  expect(printed).toContain('1 of 1 node ready');
  expect(printed.includes(`host_key: "${fingerprint}"`)).toBe(arePrinted);
});

test('the stored host key is not offered for a server that presents a different key', async () => {
  vi.mocked(offerHostKeys).mockResolvedValue('not written');
  const error = { code: 'NodeHostKeyChanged', message: 'another host key', remedy: 'never' } as const;
  const printed = await runPrepare({ state: 'unknown', error });
  expect(printed).toContain('0 of 1 node ready');
  expect(printed).not.toContain(fingerprint);
  expect(vi.mocked(offerHostKeys).mock.lastCall?.[1]).toEqual(new Map());
});

test('no node is drained for a cgroup driver that the accepted declaration contradicts', () => {
  const declaring = (driver: string) => declare({ options: `  kubelet: {extra_args: [--cgroup-driver=${driver}]}` });
  const given = declaring('systemd');
  expect(() => requireAppliedDriver({ given, accepted: declaring('cgroupfs') }, 'cp-1')).toThrow('cp-1');
  for (const one of [given, declare()]) requireAppliedDriver({ given, accepted: one }, 'cp-1');
});

test.each([
  ['this release', drainLease],
  ['a release that words it differently', { ...drainLease, because: 'other words' }],
  ['release 0.2.0', { because: 'a new container runtime' }],
])(
  'a node that an interrupted drain of %s has left paused is not ready; one that a person has paused is',
  (_, left) => {
    const nodes = ['a', 'b'].map((node) => ({ node, ran: [], state: 'ready' as const }));
    const lease = (because: string) => ({ holder: 'alice', at: '', because });
    const leases = { a: { ...lease(''), ...left }, b: lease('a new disk') };
    expect(withUnfinishedDrains(nodes, { leases }, 'prod').map(({ state }) => state)).toEqual(['lacking', 'ready']);
  },
);
