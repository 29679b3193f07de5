import { describe, expect, test } from 'vitest';
import { decide } from './decide.ts';
import { converged } from './testing/fleet.ts';
import { declareVersion, factsForUpgrade, newer, older, rounds } from './testing/upgrades.ts';
import { resized } from './testing/membership.ts';
import { all, missingContainer, summarizeSteps, outdated, stopped, type Change } from './testing/situations.ts';

const paused =
  (...names: string[]): Change =>
  (facts) => {
    const lease = { holder: 'alice', because: 'a new disk', at: '2026-01-01T00:00:00Z' };
    facts.observation.records.leases = Object.fromEntries(names.map((name) => [name, lease]));
    return facts;
  };

describe('a node that an operator has paused', () => {
  test('is left alone, and the plan says who paused it; the other nodes are still reconciled', () => {
    const facts = all(stopped('kubelet', 'worker-1', 'worker-2'), paused('worker-1'))(converged());
    const { waits } = decide(facts);
    expect(summarizeSteps(decide(facts), facts)).toEqual(['start kubelet on worker-2']);
    expect(waits.map(({ because }) => because).join()).toMatch(
      /worker-1 is paused by alice.*a new disk.*resume --node/,
    );
    expect(
      waits.every(({ until }) => until === 'approval'),
      'every wait is for a person, so the operation does not poll',
    ).toBe(true);
  });

  test('does not prevent convergence if it needs no change, and is mentioned in a note', () => {
    const { phase, waits, notes } = decide(paused('worker-1')(converged()));
    expect({ phase, waits }).toEqual({ phase: 'converged', waits: [] });
    expect(notes?.join()).toMatch(/worker-1 is paused by alice/);
  });

  test.each<[state: string, change: Change]>([
    ['runs', (facts) => facts],
    ['is missing', missingContainer('kube-proxy', 'cp-1')],
  ])('is not the canary of a rollout when its container %s', (_, change) => {
    const names = converged().declaration.nodes.map(({ name }) => name);
    const facts = all(outdated('kube-proxy', ...names), change, paused('cp-1'))(converged());
    expect(summarizeSteps(decide(facts), facts)).toEqual(['run kube-proxy on cp-2 (restart)']);
  });

  test('does not delay the drain and upgrade of the other nodes', () => {
    const facts = paused('worker-1')(factsForUpgrade(declareVersion(older), declareVersion(newer, 'v3.6.16', 1)));
    const steps = rounds(facts).flat();
    expect(steps).toContain('run kubelet on worker-3 (restart)');
    expect(steps.join()).not.toContain('worker-1');
  });

  test('no etcd member is added while a control plane is paused', () => {
    const facts = resized({ from: 3, to: 5 });
    expect(summarizeSteps(decide(facts), facts).join()).toContain('add-etcd-member');
    const withPause = paused('cp-1')(resized({ from: 3, to: 5 }));
    expect(summarizeSteps(decide(withPause), withPause).join()).not.toContain('etcd-member');
  });

  test('no other API server is taken out of the endpoints while a control plane is paused, because that node may stop at any time', () => {
    const upgrade = outdated('kube-apiserver', 'cp-1', 'cp-2', 'cp-3');
    const withoutPause = upgrade(converged());
    expect(summarizeSteps(decide(withoutPause), withoutPause).join()).toMatch(/^endpoints ready/);
    const facts = all(upgrade, paused('cp-1'))(converged());
    expect(summarizeSteps(decide(facts), facts)).toEqual([]);
    expect(
      decide(facts)
        .waits.map(({ because }) => because)
        .join(),
    ).toContain('cp-1 is paused by alice');
  });
});
