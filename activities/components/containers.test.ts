import { expect, test, vi } from 'vitest';
import { componentSpec } from '../../cluster/components/component-spec.ts';
import { declare } from '../../cluster/reconcile/testing/fleet.ts';
import { replaceContainer } from './containers.ts';
import type { NodeAccess } from '../nodes/node-lookup.ts';

test('an API server is not stopped if the files on its node were rendered for another spec', async () => {
  const declaration = declare();
  const spec = componentSpec({ declaration, node: declaration.nodes[0]!, component: 'kube-apiserver' });
  const docker = {
    inspect: async () => ({ id: 'old', labels: { 'cke.cluster': declaration.name } }),
    hasImage: async () => true,
    stop: vi.fn(),
    remove: vi.fn(),
  };
  const files = { readManifest: async () => ({ digest: 'of another spec', certificates: [] }) };
  const replacing = replaceContainer({
    nodeAccess: { docker, files, wanted: async () => spec } as unknown as NodeAccess,
    fence: { mayAct: async () => undefined },
    mandate: {
      cluster: declaration.name,
      revision: 1,
      epoch: 1,
      node: 'cp-1',
      component: 'kube-apiserver',
      containerId: 'old',
    },
  });
  await expect(replacing).rejects.toThrow('rendered for a different spec');
  expect(docker.stop).not.toHaveBeenCalled();
});
