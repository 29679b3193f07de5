import { expect, test } from 'vitest';
import { accepted, document } from '../../../cluster/declaration/testing/minimal.ts';
import type { NodeDeclaration } from '../../../cluster/declaration/declaration.ts';
import { reachability } from '../../../cluster/nodes/decide-nodes.ts';
import type { Facts } from '../../../cluster/reconcile/facts.ts';
import { CkeError } from '../../../cluster/errors.ts';
import {
  authenticationRefused,
  dockerDenied,
  dockerMissing,
  dockerForwardingOff,
  unreachable,
} from '../../nodes/node-errors.ts';
import { bastionTarget, nodeTarget } from '../../nodes/target.ts';
import { vaultError } from '../../vault/failures.ts';
import { observeNode, type NodeToObserve } from './observe-node.ts';

const declaration = accepted(document());
const [node] = declaration.nodes as [NodeDeclaration];
const target = nodeTarget(declaration, node);
const { name } = node;
const bastion = bastionTarget(target, { address: '192.0.2.1', port: 22, user: 'jump' });
const vaultRequest = { address: 'https://vault:8200', path: '/v1/cke/demo/secrets/data/ssh' };
const sealedError = vaultError({ failed: 'refusal', status: 503, errorMessages: ['Vault is sealed'] }, vaultRequest);

/** Returns the plan's blocker for a node whose containers could not be listed because of `error`. */
async function blockerAfter(error: Error) {
  const input: Partial<NodeToObserve> = { declaration, node, docker: { list: () => Promise.reject(error) } as never };
  const seen = await observeNode(input as NodeToObserve);
  const facts = {
    declaration: { ...declaration, nodes: [node] },
    observation: { nodes: { [name]: seen }, records: {} },
    setAside: [],
  };
  const [blocker] = reachability(facts as unknown as Facts).blockers;
  return blocker;
}

test.each([
  ['Docker is stopped', dockerMissing(target, 'nothing listens'), 'systemctl enable --now docker'],
  ['the user may not use Docker', dockerDenied(target, 'permission denied'), 'usermod -aG docker cke'],
  ['sshd has forwarding disabled', dockerForwardingOff(target), '/etc/ssh/sshd_config'],
  ['the key is refused', authenticationRefused(target, 'permission denied'), 'cke-client reconcile'],
  ['Vault is sealed', sealedError, 'vault operator unseal'],
  ['the bastion is off', unreachable(bastion, 'EHOSTUNREACH'), 'jump@192.0.2.1'],
  ['a bug', new TypeError('x is undefined'), 'cke-client doctor'],
])(
  '%s: the blocker gives the fix for that error, and does not suggest removing the node',
  async (_what, error, expectedFix) => {
    const blocker = await blockerAfter(error);
    expect(blocker?.fix).toContain(expectedFix);
    expect(blocker?.fix).not.toContain('out of the declaration');
    expect(blocker?.because).not.toContain(expectedFix);
    if (error instanceof CkeError) expect(blocker?.code).toBe(error.complaint.code);
  },
);

test('removing the node is suggested only when the node itself does not answer', async () => {
  const { fix } = (await blockerAfter(unreachable(target, 'ETIMEDOUT'))) ?? {};
  expect(fix).toMatch(/check power.*if cp-1 is gone for good, take it out of the declaration/);
});
