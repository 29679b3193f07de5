import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { PreparedNode } from '../../../client/nodes/prepare-nodes.ts';
import { nodeEntry, writeDeclaration } from '../support/declaration.ts';
import { fromJson } from '../support/json.ts';
import { ensureCluster, untilReady } from '../support/cluster-setup.ts';
import { apply, cke, lab } from '../support/harness.ts';

const newServer = 'fresh-1';

/** Writes the test cluster's declaration with the new server added as a worker node. */
const declarationWithNewServer = () =>
  writeDeclaration((document) => document.addIn(['nodes'], document.createNode(nodeEntry(newServer))));

async function prepare(...options: string[]): Promise<PreparedNode[]> {
  return fromJson<PreparedNode[]>(
    (await cke('nodes', 'prepare', declarationWithNewServer(), newServer, '--output', 'json', ...options)).stdout,
  );
}

/** What `nodes prepare` reports for the server when there is nothing to do. */
const alreadyPrepared = [{ node: newServer, hostKey: expect.stringMatching(/^SHA256:/), state: 'ready', ran: [] }];

describe('a server set up only by following Docker’s installation guide', () => {
  beforeAll(async () => {
    await ensureCluster();
    await lab.addNode(newServer, { setup: 'as-installed' });
  });
  afterAll(async () => {
    // `ensureCluster` removes the server from the cluster. Do that first: after `lab.removeNode`, the server can no longer be cleaned.
    await ensureCluster();
    await lab.removeNode(newServer);
  });

  test('apply reports what the server lacks and the command that fixes it, and leaves the server unchanged', async () => {
    const { failed } = await apply(declarationWithNewServer());
    expect(failed).toMatchObject([{ code: 'PreflightFailed' }]);
    expect(failed[0]?.message).toMatch(
      /containerd runs without its CRI plugin: sed .* && systemctl restart containerd/,
    );
  });

  test('nodes prepare changes nothing without --yes', async () => {
    expect(await prepare()).toMatchObject([{ node: newServer, state: 'lacking', ran: [] }]);
  });

  test('one command prepares the server, a second run has nothing to do, and the server becomes a Ready node', async () => {
    expect(await prepare('--yes')).toMatchObject([{ node: newServer, state: 'ready' }]);
    expect(await prepare('--yes')).toEqual(alreadyPrepared);
    expect(await apply(declarationWithNewServer())).toMatchObject({ outcome: 'converged', failed: [] });
    await untilReady(newServer, 'True');
  });

  test('after the server has joined, nodes prepare does not complain about ports that the cluster’s own components use', async () => {
    expect(await prepare()).toEqual(alreadyPrepared);
  });
});
