import { describe, expect, test } from 'vitest';
import type { OperationProgress } from '../../workflows/contracts.ts';
import { applySample, initialPhaseState, type ProgressSample, timeLeft } from './phases.ts';
import { progressLine, ProgressView } from './progress.ts';
import { outputTo } from '../terminal/terminal.ts';

const prepare: OperationProgress = {
  round: 1,
  phase: 'prepare',
  running: [{ step: 'prepare cp-1, cp-2, cp-3', done: 1, of: 3 }],
  done: [],
  blockers: [],
  waits: [],
};
const proxies: OperationProgress = {
  ...prepare,
  round: 2,
  phase: 'proxies',
  running: [{ step: 'run rivers on cp-1', done: 0, of: 1 }],
  done: ['prepare cp-1, cp-2, cp-3'],
};
const unreachable = {
  gate: 'node-unreachable',
  code: 'NodeUnreachable' as const,
  node: 'w-1',
  because: 'w-1 does not answer',
};

/** Shows each `[seconds, sample]` pair on a fake screen at the given time, and returns the output. */
function renderSamples(samples: [number, ProgressSample][], terminal: 'terminal' | 'pipe'): string {
  let now = 0;
  let text = '';
  const screen = { write: (chunk: string) => (text += chunk), isTTY: terminal === 'terminal', columns: 60 };
  const view = new ProgressView(outputTo(screen), () => now);
  for (const [seconds, sample] of samples) {
    now = seconds * 1000;
    view.show(sample);
  }
  view.end();
  return text;
}

function progressSample(one: OperationProgress) {
  return { seen: 'progress' as const, progress: one };
}

describe('without a terminal', () => {
  test('each phase prints one line when it begins and another when it ends, with its duration and step count', () => {
    const text = renderSamples(
      [
        [0, { seen: 'queued' }],
        [1, progressSample(prepare)],
        [2, progressSample(prepare)],
        [4, progressSample(proxies)],
        [5, progressSample({ ...proxies, done: [...proxies.done, 'run rivers on cp-1'] })],
      ],
      'pipe',
    );
    expect(text).toBe(
      [
        '[   1.0 s] prepare: prepare cp-1, cp-2, cp-3',
        '[   4.0 s] ✓ prepare               3.0 s  1 step',
        '[   4.0 s] proxies: run rivers on cp-1',
        '[   5.0 s] ✓ proxies               1.0 s  1 step',
        '',
      ].join('\n'),
    );
  });

  test('a blocker and a lost connection are each printed once, and the reconnection is reported', () => {
    const blocked = progressSample({ ...prepare, blockers: [unreachable] });
    const silent: ProgressSample = { seen: 'silence', because: 'Temporal cannot be reached' };
    const text = renderSamples(
      [
        [1, blocked],
        [2, blocked],
        [3, silent],
        [4, silent],
        [8, blocked],
      ],
      'pipe',
    );
    expect(text.match(/w-1 does not answer/gu)).toHaveLength(1);
    expect(text.match(/Temporal cannot be reached; the work goes on/gu)).toHaveLength(1);
    expect(text).toContain('connection restored after 5.0 s');
  });

  test('the step count and the duration start from zero when a new operation begins', () => {
    const before = progressSample({ ...proxies, done: ['a', 'b', 'c'] });
    const text = renderSamples(
      [
        [1, before],
        [2, before],
        [3, progressSample(prepare)],
        [4, progressSample({ ...prepare, done: ['d'] })],
      ],
      'pipe',
    );
    expect(text).toContain('✓ proxies               2.0 s  0 steps');
    expect(text).toContain('✓ prepare               1.0 s  1 step');
  });

  test('a phase without steps is not printed', () => {
    const idle = progressSample({ ...prepare, running: [] });
    expect(
      renderSamples(
        [
          [1, idle],
          [2, progressSample({ ...proxies, done: [] })],
          [3, progressSample({ ...idle.progress, phase: 'converged' })],
        ],
        'pipe',
      ),
    ).toBe('[   2.0 s] proxies: run rivers on cp-1\n[   3.0 s] ✓ proxies               1.0 s  0 steps\n');
  });

  test('the reason for retrying a step is printed once', () => {
    const retry = { because: 'Vault is sealed', code: 'VaultSealed', attempts: 2, steps: 1 };
    const retrying = { ...progressSample(prepare), retries: [retry] };
    const text = renderSamples(
      [
        [1, retrying],
        [2, { ...retrying, retries: [{ ...retry, attempts: 3 }] }],
      ],
      'pipe',
    );
    expect(text.match(/trying again: Vault is sealed \(VaultSealed; tried 2 times\)/gu)).toHaveLength(1);
    expect(text.match(/Vault is sealed/gu)).toHaveLength(1);
  });

  test('a long-running step prints its progress every 15 s', () => {
    const text = renderSamples(
      [1, 10, 17, 20, 33].map((at) => [at, progressSample(prepare)]),
      'pipe',
    );
    expect(text.match(/1 of 3: prepare/gu)).toHaveLength(2);
  });
});

test('on a terminal, the current phase is redrawn in a single line that is never wider than the screen', () => {
  const text = renderSamples(
    [
      [1, progressSample(prepare)],
      [2, progressSample(prepare)],
    ],
    'terminal',
  );
  const drawn = text.split('\r\u001b[2K');
  expect(drawn.filter((line) => line.includes('prepare  '))).not.toHaveLength(0);
  expect(drawn.every((line) => line.includes('✓') || line.length < 60)).toBe(true);
  expect(text).toMatch(/✓.* prepare/u);
});

test('when many steps are running, only the first two are shown, and long titles are truncated', () => {
  const running = ['run rivers on cp-1', 'x'.repeat(200), 'c', 'd'].map((step) => ({ step, done: 0, of: 1 }));
  const track = applySample(initialPhaseState, progressSample({ ...prepare, running }), 0).track;
  expect(progressLine(track, 1000)).toBe(`prepare  1.0 s  run rivers on cp-1 | ${'x'.repeat(99)}… and 2 more steps`);
});

test.each(['…', '…, ', '… → '])('a title that is truncated right after "%s" ends in one ellipsis', (end) => {
  const start = 'x'.repeat(99 - end.length);
  const running = [{ step: `${start}${end}and the rest`, done: 0, of: 1 }];
  const track = applySample(initialPhaseState, progressSample({ ...prepare, running }), 0).track;
  expect(progressLine(track, 1000)).toBe(`prepare  1.0 s  ${start}…`);
});

test('between steps, the progress line shows what is being observed or waited for', () => {
  const observing = applySample(initialPhaseState, progressSample({ ...prepare, running: [] }), 1000).track;
  expect(progressLine(observing, 3000)).toBe('looking at the cluster  2.0 s');
  const waits = [{ on: 'w-1', because: 'its pods are being evicted' }];
  const waiting = applySample(observing, progressSample({ ...prepare, running: [], waits }), 3000).track;
  expect(progressLine(waiting, 3000)).toBe('waiting for w-1  2.0 s  its pods are being evicted');
});

test('the time left is shown when it can be estimated from the finished nodes', () => {
  const first = applySample(initialPhaseState, progressSample(prepare), 1000).track;
  const later = applySample(first, progressSample(prepare), 5000).track;
  expect(timeLeft(later, 5000)).toBe(8000);
  expect(progressLine(later, 5000)).toBe('prepare  4.0 s  about 8.0 s left  1 of 3: prepare cp-1, cp-2, cp-3');
  expect(timeLeft(applySample(later, progressSample(proxies), 6000).track, 6500)).toBeUndefined();
});
