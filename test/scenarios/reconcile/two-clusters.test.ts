import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { OperationReport } from '../../../cluster/plan.ts';
import { allContainers } from '../support/containers.ts';
import { nodeEntry, spare, withOwnNetwork, writeDeclaration } from '../support/declaration.ts';
import { fromJson } from '../support/json.ts';
import { freshSpare, ensureCluster } from '../support/cluster-setup.ts';
import { cke, cluster, lab, reconcile, run } from '../support/harness.ts';

const other = 'neighbour';

describe('two clusters managed by one Temporal worker', () => {
  beforeAll(async () => {
    await ensureCluster();
    await run('cke-client', 'init', other, '--ssh-key', lab.paths.sshKey);
  });
  afterAll(async () => {
    await run('cke-client', 'destroy', '--cluster', other, '--confirm', other);
    await freshSpare();
    await run('etcdctl', 'del', '--prefix', `cke/${other}/host-keys/`);
  });

  test('a second cluster is built alongside the first, and both converge', async () => {
    const file = writeDeclaration((document) => {
      document.set('name', other);
      document.set('nodes', document.createNode([{ ...nodeEntry(spare), control_plane: true }]));
      // The second cluster converges only if CoreDNS gets an address from its own CNI configuration.
      withOwnNetwork(document);
    });
    const { stdout, stderr } = await cke('apply', file, '--output', 'json');
    const report = fromJson<OperationReport>(stdout === '' ? JSON.stringify({ stderr }) : stdout);
    expect(report).toMatchObject({ outcome: 'converged', failed: [], blockers: [] });
    expect(await reconcile()).toMatchObject({ outcome: 'converged', done: [] });
    const owners = (await allContainers()).flatMap(({ node, labels }) => {
      const owner = labels['cke.cluster'];
      return owner === undefined ? [] : [{ owner, node }];
    });
    expect(new Set(owners.filter(({ node }) => node === spare).map(({ owner }) => owner))).toEqual(new Set([other]));
    expect(new Set(owners.filter(({ node }) => node !== spare).map(({ owner }) => owner))).toEqual(new Set([cluster]));
  });

  test.each([
    [cluster, other],
    [other, cluster],
  ])('the AppRole of %s reads its own secrets and none of %s', async (own, foreign) => {
    const token = await login(own);
    for (const secret of ['ssh', 'encryption', 'service-account']) {
      expect(await mayRead(token, `cke/${own}/secrets/${secret}`), `its own ${secret}`).toBe('yes');
      expect(await mayRead(token, `cke/${foreign}/secrets/${secret}`), `the other's ${secret}`).toBe(
        'permission denied',
      );
    }
    const issue = await lab.run('sh', [
      '-c',
      `VAULT_TOKEN=${token} vault write cke/${foreign}/ca-kubernetes/issue/admin common_name=x`,
    ]);
    expect(issue.code).not.toBe(0);
    expect(issue.stderr).toContain('permission denied');
  });
});

/** Logs in to Vault as the Temporal worker does, with the role-id and secret-id from the files that `init` wrote. */
async function login(name: string): Promise<string> {
  const readCredential = (file: string) => readFileSync(join(lab.paths.credentials, name, file), 'utf8').trim();
  const args = [
    '-field=token',
    'auth/approle/login',
    `role_id=${readCredential('role-id')}`,
    `secret_id=${readCredential('secret-id')}`,
  ];
  return (await run('vault', 'write', ...args)).trim();
}

async function mayRead(token: string, path: string): Promise<string> {
  const mount = path.split('/').slice(0, -1).join('/');
  const name = path.split('/').at(-1) ?? '';
  const result = await lab.run('sh', ['-c', `VAULT_TOKEN=${token} vault read ${mount}/data/${name}`]);
  if (result.code === 0) return 'yes';
  return result.stderr.includes('permission denied') ? 'permission denied' : result.stderr;
}
