import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { ClusterView } from '../../cluster/view.ts';
import { askPlan, askView } from '../session/ask-worker.ts';
import { inSession, type Session } from '../session/session.ts';
import { checkNodes } from '../manager/doctor.ts';
import { planCommand } from '../apply/usage.ts';
import { statusCommand } from '../reconcile/usage.ts';

vi.mock('../session/ask-worker.ts');
vi.mock('../session/session.ts');

const text = `
name: demo
kubernetes_version: 1.34.4
service_subnet: 10.96.0.0/16
nodes: [{ address: 10.0.0.11, hostname: cp-1, user: cke, control_plane: true }]
`;
const endedSupport = { version: '1.34.4', supportedUntil: '2026-10-27', daysLeft: -52 };

const emptyRecords = { get: async () => undefined };
const session = {
  settings: { temporal: { address: '', namespace: '' } },
  temporal: async () => ({}),
  store: () => ({
    declarations: { get: async () => ({ revision: 1, text }), clusters: async () => ['demo'] },
    pauses: emptyRecords,
    destructions: emptyRecords,
    backups: emptyRecords,
    inventory: { lastRun: async () => undefined },
  }),
} as unknown as Session;

const view: ClusterView = {
  at: '2026-12-18T17:00:00Z',
  cluster: 'demo',
  revision: 1,
  nodes: [
    {
      name: 'cp-1',
      address: '10.0.0.11',
      role: 'control-plane',
      reachable: 'yes',
      ready: 'true',
      components: [
        { component: 'kube-apiserver', state: 'running', upSeconds: 9, health: 'healthy', version: 'v1.34.4' },
      ],
    },
  ],
  etcd: { state: 'observed', members: [] },
  kubernetes: 'observed',
};

let printed = '';

beforeEach(() => {
  printed = '';
  vi.useFakeTimers({ now: Date.parse('2026-12-18T17:00:00Z'), toFake: ['Date'] });
  vi.spyOn(process.stdout, 'write').mockImplementation((part) => Boolean((printed += String(part))));
  vi.mocked(inSession).mockImplementation(async (_, command) => command(session));
  vi.mocked(askView).mockResolvedValue(view);
  vi.mocked(askPlan).mockResolvedValue({
    phase: 'converged',
    steps: [],
    blockers: [],
    waits: [],
    revision: 1,
    forecast: { rounds: [], ends: '' },
    identity: { text: '', steps: [], observed: {} },
  });
});

afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
  process.exitCode = 0;
});

test('plan reports that support for the declared version has ended, and still exits with 0', async () => {
  await planCommand().parseAsync(['--cluster', 'demo', '--output', 'json'], { from: 'user' });
  expect(JSON.parse(printed)).toMatchObject({ support: { ...endedSupport, newer: ['1.35.12', '1.36.8', '1.37.3'] } });
  expect(process.exitCode).toBe(0);
});

test('status reports that support for the running version has ended', async () => {
  await statusCommand().parseAsync(['--cluster', 'demo', '--output', 'json'], { from: 'user' });
  expect(JSON.parse(printed)).toMatchObject({ support: endedSupport });
});

test('doctor checks for the end of support', async () => {
  expect(await checkNodes(session, 'demo')).toContainEqual(
    expect.objectContaining({ check: 'kubernetes', state: 'ok', detail: '1.34.4: support ended 52 days ago' }),
  );
});
