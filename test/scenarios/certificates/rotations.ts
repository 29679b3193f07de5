import { expect } from 'vitest';
import { tokenSigner, type Rotatable } from '../../../cluster/certificates/trust.ts';
import type { RotationProgress } from '../../../workflows/contracts.ts';
import { newIdentity, type Identity } from '../support/api-client.ts';
import { fromJson } from '../support/json.ts';
import { prepareKubectl } from '../support/cluster-setup.ts';
import { cke, cluster, kubectl, run } from '../support/harness.ts';

/** Rotates a CA from the command line, including the restart of pods that hold the old CA, and waits until it is done. */
export async function rotate(authority: Rotatable): Promise<RotationProgress> {
  const options = ['--restart-pods', '--cluster', cluster, '--output', 'json'];
  const { code, stdout, stderr } = await cke('certificates', 'rotate-ca', authority, ...options);
  if (code !== 0) throw new Error(`rotate-ca ${authority} ended with ${code}: ${stderr.slice(-2000)}`);
  return fromJson<RotationProgress>(stdout);
}

/** The names of a CA's issuers in Vault. For the service account token signer, the name comes from the stored declaration. */
export async function issuersOf(authority: Rotatable): Promise<(string | undefined)[]> {
  if (authority === tokenSigner) return (await recordedIssuers(authority)) ?? [];
  const path = `cke/${cluster}/ca-${authority}`;
  const ids = fromJson<string[]>(await run('vault', 'list', '-format=json', `${path}/issuers`));
  return Promise.all(
    ids.map(async (id) => (await run('vault', 'read', '-field=issuer_name', `${path}/issuer/${id}`)).trim()),
  );
}

async function recordedIssuers(authority: Rotatable): Promise<string[] | undefined> {
  const stored = fromJson<{ trust?: Partial<Record<Rotatable, { issuer?: string }>> }>(await latestDeclarationJson());
  const issuer = stored.trust?.[authority]?.issuer;
  return issuer === undefined ? undefined : [issuer];
}

async function latestDeclarationJson(): Promise<string> {
  const range = ['--prefix', '--print-value-only', '--order=DESCEND', '--limit=1'];
  return run('etcdctl', 'get', `cke/${cluster}/declarations/`, ...range);
}

/** Expects that pods were restarted to read the new CA, and that the CA bundles published in ConfigMaps no longer contain the old CA. */
export async function expectOnlyNewCaPublished(old: Identity): Promise<void> {
  await prepareKubectl();
  const { ca } = await newIdentity();
  const published = await kubectl('get', 'configmap', 'kube-root-ca.crt', '-o', 'jsonpath={.data.ca\\.crt}');
  expect(published.trim()).toBe(ca.trim());
  const deployment = await kubectl('get', 'deployment', 'ca-reader', '-o', 'json');
  expect(deployment).toContain('cke.cybozu.com/restarted-for');
  const configMapArgs = ['-n', 'kube-system', 'extension-apiserver-authentication'];
  const clientCaBundle = await kubectl('get', 'configmap', ...configMapArgs, '-o', 'jsonpath={.data.client-ca-file}');
  expect(clientCaBundle).not.toContain(old.ca.trim());
  expect(clientCaBundle.trim()).toBe(ca.trim());
}
