import { expect, test } from 'vitest';
import { decide } from '../reconcile/decide.ts';
import { converged, declare } from '../reconcile/testing/fleet.ts';
import { patchContainers, stopped } from '../reconcile/testing/situations.ts';

const options = '  kubelet: {boot_taints: [{key: booting, effect: NoExecute}]}';

test.each([
  [
    'boot taints are applied before a stopped kubelet is started',
    options,
    stopped('kubelet', 'worker-1'),
    'boot taints',
  ],
  [
    'boot taints are not applied when a running kubelet is replaced',
    options,
    patchContainers('kubelet', ['worker-1'], { spec: '{}' }),
    undefined,
  ],
  [
    'a stopped kubelet is started without taints if no boot taints are declared',
    '',
    stopped('kubelet', 'worker-1'),
    undefined,
  ],
])('%s', (_title, declaredOptions, change, expectedFirstAction) => {
  const { steps } = decide(change(converged(declare(declaredOptions === '' ? {} : { options: declaredOptions }))));
  const targets = steps.flatMap((step) => ('component' in step && step.component === 'kubelet' ? step.targets : []));
  expect(targets.map((target) => ('first' in target ? target.first : undefined))).toEqual([expectedFirstAction]);
});
