import { describe, expect, test } from 'vitest';
import { declare } from '../../cluster/reconcile/testing/fleet.ts';
import { CkeError } from '../../cluster/errors.ts';
import { tryCniPrograms } from './cni-programs.ts';

const bridge = `  kubelet:
    cni_conf_file: {name: 10-a.conf, content: '{"name": "a", "type": "bridge", "ipam": {"type": "host-local"}}'}`;
const cilium = `  kubelet:
    cni_conf_file: {name: 10-a.conf, content: '{"name": "a", "type": "cilium-cni"}'}`;

interface NodeSetup {
  options?: string;
  /** The programs that already exist in /opt/cni/bin. */
  programs: string[];
  registry?: 'unreachable';
}

/** The actions taken on a node before its kubelet starts. */
async function actionsOn({ options = '', programs, registry }: NodeSetup): Promise<string[]> {
  const declaration = declare({ workers: 1, options });
  const actions: string[] = [];
  const nodeAccess = {
    declaration,
    node: declaration.nodes[0]!,
    docker: { hasImage: async () => false },
    pull: async (image: string) => {
      if (registry === 'unreachable')
        throw new CkeError({ code: 'ImageMissing', message: `there is no ${image}`, remedy: 'retry' });
      actions.push('pull');
    },
    files: {
      stat: async (path: string) => ({
        state: path === '/opt/cni/bin' || programs.includes(path.replace('/opt/cni/bin/', '')) ? 'file' : 'absent',
      }),
      installCniPrograms: async (image: string) => void actions.push(image),
    },
  };
  const fence = { mayAct: async () => undefined };
  const mandate = { cluster: 'test', revision: 1, epoch: 1, node: 'cp-1' };
  const outcome = await tryCniPrograms({ nodeAccess, fence, mandate } as never);
  return outcome === undefined ? actions : [...actions, outcome];
}

const pullAndInstall = ['pull', declare().images['cni-plugins']];
const bridgePrograms = ['loopback', 'bridge', 'host-local'];

describe('installing CNI programs on a node', () => {
  test.each<[string, NodeSetup, unknown[]]>([
    ['installed on a fresh node', { programs: [] }, pullAndInstall],
    ['not installed on a node that has loopback, the program that the runtime needs', { programs: ['loopback'] }, []],
    [
      'installed on a node that lacks a declared program',
      { options: bridge, programs: ['loopback', 'bridge'] },
      pullAndInstall,
    ],
    ['not installed on a node that has all declared programs', { options: bridge, programs: bridgePrograms }, []],
    [
      'not installed for a missing program that the network plug-in installs itself',
      { options: cilium, programs: ['loopback'] },
      [],
    ],
    [
      'an unreachable registry does not hold back the kubelet if no program is declared, because a network plug-in may bring its own',
      { programs: [], registry: 'unreachable' },
      ['missing'],
    ],
    [
      'an unreachable registry is no error if all programs exist',
      { options: bridge, programs: bridgePrograms, registry: 'unreachable' },
      [],
    ],
  ])('%s', async (_, node, expected) => {
    expect(await actionsOn(node)).toEqual(expected);
  });

  test('if the registry is unreachable and a declared program is missing, the error names the program and the fix', async () => {
    const refusal = await actionsOn({ options: bridge, programs: ['loopback'], registry: 'unreachable' }).catch(
      (error: unknown) => error,
    );
    expect(refusal).toMatchObject({
      complaint: {
        code: 'ImageMissing',
        message: expect.stringContaining('cp-1 has no bridge, host-local in /opt/cni/bin'),
        fix: expect.stringContaining('images.cni-plugins'),
      },
    });
  });
});
