import { expect, test } from 'vitest';
import { converged } from '../../reconcile/testing/fleet.ts';
import { isOldRuntime, deprecatedRuntimes, oldRuntimes, oldRuntimeTexts } from './old-runtimes.ts';

test.each([
  ['containerd://1.6.20~ds1', true],
  ['containerd://v1.7.27', true],
  ['containerd://2.1.5', false],
  ['containerd://10.0.0', false],
  ['cri-o://1.27.9', true],
  ['cri-o://1.28.0', false],
  ['cri-o://1.37.1', false],
  ['docker://28.5.0', false],
  ['', false],
])('%s is old: %s', (runtime, old) => {
  expect(isOldRuntime(runtime)).toBe(old);
});

const trixie = 'Debian GNU/Linux 13 (trixie)';

test('1,000 nodes are summarised in a few lines: similar nodes are grouped, and only the first few are named', () => {
  const many = Array.from({ length: 1_000 }, (_, index) => ({
    name: `w-${index + 1}`,
    runtime: `containerd://${index < 500 ? '1.7.24' : index < 900 ? 'v1.7.27' : '2.1.5'}`,
    system: trixie,
  }));
  const texts = oldRuntimeTexts(oldRuntimes([...many, { name: 'cp-1', runtime: 'cri-o://1.27.1', system: 'Flatcar' }]));
  expect(texts.map((text) => text.split('\n')[0])).toEqual([
    `900 nodes have containerd 1.7.24, 1.7.27 on ${trixie}: w-1, w-2, w-3 and 897 more`,
    'cp-1 has cri-o 1.27.1 on Flatcar',
    'to drain and upgrade the nodes one at a time: cke-client nodes prepare cluster.yaml --upgrade-runtime',
  ]);
});

const dnf = 'dnf upgrade --refresh --assumeyes docker-ce docker-ce-cli containerd.io';

test.each([
  [trixie, /download\.docker\.com\/linux\/debian .*apt-get install .* docker-ce docker-ce-cli containerd\.io$/s],
  ['Ubuntu 24.04.3 LTS', /download\.docker\.com\/linux\/ubuntu .* containerd\.io$/s],
  ['Rocky Linux 9.6 (Blue Onyx)', new RegExp(`# ${dnf}$`)],
  ['Red Hat Enterprise Linux 9.6 (Plow)', new RegExp(`# ${dnf}$`)],
  ['Amazon Linux 2023.6.20250115', /install containerd 2, or a release of the system that has it$/],
  ['Flatcar Container Linux by Kinvolk 4230.2.1', /install containerd 2, or a release/],
])('%s: an upgrade command is suggested only if it would help', (system, expected) => {
  const [text] = oldRuntimeTexts(oldRuntimes([{ name: 'w-1', runtime: 'containerd://1.7.24', system }]));
  expect(text).toMatch(expected);
});

test.each([
  ['1.35.12', []],
  ['1.36.8', ['worker-1']],
  ['1.37.3', ['worker-1']],
])('with Kubernetes %s, the nodes whose runtime is losing support are %j', (version, names) => {
  const { declaration, observation } = converged();
  const { kubernetes } = observation;
  if (kubernetes.state !== 'observed') throw new Error('Kubernetes is not observed');
  const old = { runtime: 'containerd://1.7.24', system: trixie };
  const nodes = kubernetes.nodes.flatMap((node) =>
    node.name === 'worker-1'
      ? [
          { ...node, ...old },
          { ...node, ...old, name: 'not-declared' },
        ]
      : [node],
  );
  const cluster = {
    declaration: { ...declaration, kubernetes_version: version },
    observation: { kubernetes: { ...kubernetes, nodes } },
  };
  expect(deprecatedRuntimes(cluster).flatMap((one) => one.nodes)).toEqual(names);
});
