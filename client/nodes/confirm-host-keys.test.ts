import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { parseDeclaration } from '../../cluster/declaration/parse/parse.ts';
import { confirmHostKeys } from './confirm-host-keys.ts';
import { askPlan } from '../session/ask-worker.ts';
import type { Session } from '../session/session.ts';
import { askPerson, canAsk } from '../terminal/terminal.ts';

vi.mock('../session/ask-worker.ts');
vi.mock('../terminal/terminal.ts');

const hostKey = 'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA';

function declared(nodes: string[], extraYaml = '') {
  const parsing = parseDeclaration(`${extraYaml}
name: demo
kubernetes_version: 1.36.0
service_subnet: 10.96.0.0/16
nodes: [${nodes.join(', ')}]
`);
  if (parsing.outcome === 'refused') throw new Error(parsing.problems.map(({ hint }) => hint).join());
  return parsing.declaration;
}
const controlPlane = (number: number, extraFields = '') =>
  `{ address: 10.0.0.${number}, hostname: cp-${number}, user: cke, control_plane: true${extraFields} }`;
const nodes = [controlPlane(1), controlPlane(2), controlPlane(3), '{ address: 10.0.0.9, user: cke }'];
const threeControlPlanes = declared(nodes);
const requiringHostKeys = declared(nodes, 'ssh: { require_host_keys: true }');

/** The host key of cp-1 is already pinned. Running a plan pins the key of cp-2; cp-3 is unreachable. */
const pinned = new Set<string>();
const session = {
  temporal: async () => ({}),
  store: () => ({
    hostKeys: { get: async (_: string, address: string) => (pinned.has(address) ? hostKey : undefined) },
  }),
} as unknown as Session;

beforeEach(() => {
  pinned.clear();
  pinned.add('10.0.0.1');
  vi.mocked(canAsk).mockReturnValue(true);
  vi.mocked(askPlan).mockImplementation(async () => {
    pinned.add('10.0.0.2');
    throw new Error('cp-3 is unreachable');
  });
});
afterEach(() => vi.resetAllMocks());

const confirm = (proposed = threeControlPlanes, accepted?: typeof threeControlPlanes) =>
  confirmHostKeys(session, { text: '', proposed, accepted });

test('the user is asked to confirm the fingerprint of each new control plane that answers', async () => {
  vi.mocked(askPerson).mockResolvedValue('yes');
  await confirm();
  const [[question] = ['']] = vi.mocked(askPerson).mock.calls;
  expect(question).toMatch(/cp-1 \(10\.0\.0\.1\) {2}SHA256:\S{43}\n {2}cp-2 \(10\.0\.0\.2\) {2}SHA256:/u);
  expect(question).toMatch(/cp-3 \(10\.0\.0\.3\) {2}not reached yet/u);
  expect(question).not.toContain('10.0.0.9');
});

test.each(['no', ''])('the answer %j stops the apply', async (answer) => {
  vi.mocked(askPerson).mockResolvedValue(answer);
  await expect(confirm()).rejects.toThrow('nothing was changed');
});

test.each([
  ['there is no terminal', async () => vi.mocked(canAsk).mockReturnValue(false), confirm],
  ['no control plane is new', async () => undefined, () => confirm(threeControlPlanes, threeControlPlanes)],
  [
    'the key is declared',
    async () => undefined,
    () => confirm(declared([controlPlane(1, `, ssh: { host_key: ${hostKey} }`)])),
  ],
])('there is no prompt if %s', async (_, prepare, act) => {
  await prepare();
  await act();
  expect(askPlan).not.toHaveBeenCalled();
  expect(askPerson).not.toHaveBeenCalled();
});

describe('ssh.require_host_keys', () => {
  const confirmWithYes = (proposed: typeof threeControlPlanes, accepted?: typeof threeControlPlanes) =>
    confirmHostKeys(session, { text: '', proposed, accepted, answer: 'yes' });

  test.each([
    ['with --yes', () => confirmWithYes(requiringHostKeys)],
    ['without a terminal', () => (vi.mocked(canAsk).mockReturnValue(false), confirm(requiringHostKeys))],
  ])('%s: new control planes are refused, and the error shows the host_key lines to add', async (_, act) => {
    await expect(act()).rejects.toMatchObject({
      complaint: {
        message: expect.stringMatching(
          /cp-1, cp-2, cp-3\n {4}ssh: \{ host_key: "SHA256:\S{43}" \} # cp-1\n.* # cp-2$/u,
        ),
        got: 'no answer by SSH from cp-3',
      },
    });
    expect(askPerson).not.toHaveBeenCalled();
  });

  test('on a terminal, the user can confirm host keys instead of declaring them', async () => {
    vi.mocked(askPerson).mockResolvedValue('yes');
    const known = controlPlane(3, `, ssh: { host_key: ${hostKey} }`);
    await confirm(declared([controlPlane(1), controlPlane(2), known], 'ssh: { require_host_keys: true }'));
    expect(askPerson).toHaveBeenCalledOnce();
  });

  test('the key of an unreachable node cannot be confirmed', async () => {
    vi.mocked(askPerson).mockResolvedValue('yes');
    await expect(confirm(requiringHostKeys)).rejects.toThrow('nobody has seen the SSH host keys of cp-3');
    expect(askPerson).not.toHaveBeenCalled();
  });

  test('without this setting, --yes trusts host keys on first use, so they are not fetched in advance', async () => {
    await confirmWithYes(threeControlPlanes);
    expect(askPlan).not.toHaveBeenCalled();
  });

  test('existing control planes need no declared host key', async () => {
    await expect(confirmWithYes(requiringHostKeys, threeControlPlanes)).resolves.toBeUndefined();
    expect(askPlan).not.toHaveBeenCalled();
  });
});
