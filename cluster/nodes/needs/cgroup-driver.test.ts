import { expect, test } from 'vitest';
import { accepted, document, options } from '../../declaration/testing/minimal.ts';
import type { CgroupDriver, NodeFacts } from './facts.ts';
import { requirementsOf, requirementsToPrepareFor } from './requirements.ts';
import { unmetRuntimeRequirements } from './runtime-requirements.ts';
import { readyNode, runtimeWith } from './testing/ready-node.ts';

interface Case {
  command: 'apply' | 'prepare' | 'prepare --drain';
  declared?: CgroupDriver;
  has?: CgroupDriver;
  containerd?: string;
  defaults?: number;
  node?: Partial<NodeFacts>;
  init?: 'other';
}

const inService = { running: ['rivers', 'kubelet'] };
const drained = 'commands on a drained node';

test.each<[string, Case, string | undefined]>([
  ['apply accepts any driver if none is declared', { command: 'apply' }, undefined],
  ['apply refuses systemd on cgroupfs', { command: 'apply', declared: 'systemd', defaults: 2 }, 'commands'],
  ['apply refuses cgroupfs on systemd', { command: 'apply', declared: 'cgroupfs', has: 'systemd' }, 'commands'],
  ['apply refuses systemd without systemd', { command: 'apply', declared: 'systemd', init: 'other' }, 'person'],
  [
    'apply refuses what containerd 2 would override',
    { command: 'apply', declared: 'systemd', containerd: '2.1.5' },
    'commands',
  ],
  [
    '…but not with older defaults, where it worked',
    { command: 'apply', declared: 'systemd', containerd: '2.1.5', defaults: 2 },
    undefined,
  ],
  ['a new node gets systemd', { command: 'prepare' }, 'commands'],
  ['…unless it has no systemd', { command: 'prepare', init: 'other' }, undefined],
  ['…or cgroupfs is declared', { command: 'prepare', declared: 'cgroupfs' }, undefined],
  ['…or the defaults are older', { command: 'prepare', defaults: 2 }, undefined],
  ['a node without systemd gets cgroupfs', { command: 'prepare', has: 'systemd', init: 'other' }, 'commands'],
  ['a node in service is ready with cgroupfs', { command: 'prepare', node: inService }, undefined],
  ['…until a drain is allowed', { command: 'prepare --drain', node: inService }, drained],
  [
    'a node in service gets a declared driver by a drain',
    { command: 'prepare', declared: 'systemd', node: inService },
    drained,
  ],
  [
    'a node whose Docker is down may be in service',
    { command: 'prepare', node: { docker: { state: 'silent' } } },
    undefined,
  ],
])('%s', (_title, { command, declared, has = 'cgroupfs', containerd = '1.7.24', defaults = 3, node, init }, by) => {
  const declaration = accepted(
    document({
      defaults: `defaults: ${defaults}`,
      ...(declared && options('kubelet', `extra_args: [--cgroup-driver=${declared}]`)),
    }),
  );
  const first = declaration.nodes[0]!;
  const requirements =
    command === 'apply'
      ? requirementsOf(declaration, first)
      : requirementsToPrepareFor(declaration, first, { drain: command === 'prepare --drain' });
  const runtime = { ...runtimeWith(has), ...(init && { init }) };
  const facts = { ...readyNode, docker: { ...readyNode.docker, containerd }, runtime, ...node };
  expect(unmetRuntimeRequirements(facts, requirements).map(({ cure }) => cure.by)).toEqual(by ? [by] : []);
});
