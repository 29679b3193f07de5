import { expect, test } from 'vitest';
import { CkeError } from '../cluster/errors.ts';
import { type DrainPorts, type ServingNode, drainAndUpgrade } from './drained-node.ts';

const old: ServingNode = { ready: 'true', runtime: 'containerd://1.7.24', pods: [] };
const fresh: ServingNode = { ready: 'true', runtime: 'containerd://2.1.5', pods: [] };

interface Story {
  /** The results of successive observations of the node. The last result repeats. */
  looks: (ServingNode | CkeError)[];
  /** Successive reasons why the node may not be drained yet. */
  needed?: (string | undefined)[];
  fails?: string;
  uncordon?: () => Promise<void>;
}

async function played({ looks, needed = [], fails, uncordon }: Story) {
  const did: string[] = [];
  const act = (what: string) => async () => void did.push(what);
  const ports: DrainPorts = {
    hold: act('hold'),
    giveBack: act('give back'),
    whyNeeded: async () => (did.push('may it stop?'), needed.shift()),
    evict: async () => (did.push('evict'), [{ pod: 'default/web', because: 'its budget allows no disruption' }]),
    observe: async () => {
      const seen = (looks.length > 1 ? looks.shift() : looks[0]) ?? old;
      if (seen instanceof CkeError) throw seen;
      return seen;
    },
    uncordon: uncordon ?? act('uncordon'),
    tell: () => undefined,
    drainSeconds: 0,
    pauseMilliseconds: 0,
  };
  const upgrade = async () => {
    did.push('upgrade');
    if (fails !== undefined) throw new Error(fails);
  };
  const error = await drainAndUpgrade('w-1', upgrade, ports).catch((reason: unknown) => reason);
  return { did, error, last: looks };
}

const silent = new CkeError({ code: 'KubernetesUnavailable', message: 'no API server answers', remedy: 'retry' });

test('a node is paused, drained, upgraded, Ready with the new runtime, uncordoned and resumed, in this order', async () => {
  const restarting: ServingNode = { ...fresh, ready: 'false' };
  const { did, error, last } = await played({
    looks: [old, old, silent, restarting, fresh],
    needed: ['cp-2 is behind'],
  });
  expect(error).toBeUndefined();
  const asked = 'may it stop?';
  expect(did).toEqual(['hold', asked, asked, 'evict', asked, 'upgrade', 'uncordon', 'give back']);
  expect(last, 'it has waited for the new runtime').toEqual([fresh]);
});

test('if a pod can’t be evicted, the runtime is not changed and the node is uncordoned', async () => {
  const { did, error } = await played({ looks: [{ ...old, pods: ['default/web'] }] });
  expect(did).toEqual(['hold', 'may it stop?', 'evict', 'uncordon', 'give back']);
  expect(error).toMatchObject({
    message: 'w-1: 1 pod is left on it: default/web (its budget allows no disruption)',
  });
});

test('a failed upgrade leaves the node drained and paused, so no pod is scheduled onto a broken runtime', async () => {
  const { did } = await played({ looks: [old], fails: 'no network' });
  expect(did.slice(-2)).toEqual(['may it stop?', 'upgrade']);
});

test('if no API server answers after a failed drain, the node is resumed and the drain’s error is shown', async () => {
  const uncordon = () => Promise.reject(silent);
  const { did, error } = await played({ looks: [{ ...old, pods: ['default/web'] }], uncordon });
  expect(did.at(-1)).toBe('give back');
  expect(error).toMatchObject({ message: expect.stringContaining('1 pod is left on it') });
});
