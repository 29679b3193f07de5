import { describe, expect, test } from 'vitest';
import { canonicalJson } from '../canonical.ts';
import { componentSpec } from '../components/component-spec.ts';
import { nodeNamed } from '../declaration/nodes.ts';
import type { Cipher } from './cipher.ts';
import { apiServerCiphers, type EncryptionRecord, type KeyChangeStage } from './key-change.ts';
import { decide } from '../reconcile/decide.ts';
import type { Facts } from '../reconcile/facts.ts';
import { planReasons, steps } from '../reconcile/testing/decided.ts';
import { vaultKmsEncryption, converged, declare, requireObservedNode } from '../reconcile/testing/fleet.ts';
import {
  all,
  crashLooping,
  endpoints,
  missingContainer,
  patchContainers,
  outdated,
  stopped,
  unhealthy,
} from '../reconcile/testing/situations.ts';

const controlPlanes = ['cp-1', 'cp-2', 'cp-3'];

const keyChange = (to: Cipher, stage: KeyChangeStage) => ({ stage, to, by: 'ann', since: '2026-01-01T00:00:00Z' });
const onKms: EncryptionRecord = { generation: 1, settled: ['kms v1'] };
const onSecretbox: EncryptionRecord = { generation: 1, settled: ['secretbox key-1'] };
const addingKms: EncryptionRecord = { ...onSecretbox, change: keyChange('kms v1', 'adding') };
const droppingKms: EncryptionRecord = { ...onKms, change: keyChange('secretbox key-2', 'dropping') };

/**
 * The facts of a cluster whose stored encryption record is `record`. The API servers run with the ciphers of the record `deployed`.
 * `encryption` is the declared encryption setting, as YAML.
 */
function cluster(record: EncryptionRecord, { deployed = record, encryption = vaultKmsEncryption } = {}): Facts {
  const facts = converged(declare({ encryption: vaultKmsEncryption }));
  facts.observation.records.encryption = record;
  for (const name of controlPlanes) {
    const [server, node] = [
      requireObservedNode(facts, name).containers['kube-apiserver'],
      nodeNamed(facts.declaration, name),
    ];
    if (server === undefined || node === undefined) throw new Error(name);
    const wanted = {
      declaration: facts.declaration,
      node,
      component: 'kube-apiserver',
      ciphers: apiServerCiphers(deployed),
    } as const;
    server.spec = canonicalJson(componentSpec(wanted));
  }
  return encryption === vaultKmsEncryption ? facts : { ...facts, declaration: declare({ encryption }) };
}

const secretboxEncryption = '{provider: secretbox}';

describe('the KMS plugin', () => {
  test('needs no step when everything is as declared', () => {
    expect(decide(cluster(onKms))).toMatchObject({ steps: [], blockers: [], waits: [] });
  });

  test('once declared, is started on every control plane before the encryption changes', () => {
    const facts = missingContainer('vault-kms', ...controlPlanes)(cluster(onSecretbox));
    expect(steps(facts)).toEqual(['run vault-kms on cp-1 cp-2 cp-3']);
  });

  test('gets a new spec on one control plane first', () => {
    expect(steps(outdated('vault-kms', ...controlPlanes)(cluster(onKms)))).toEqual(['run vault-kms on cp-1 (restart)']);
  });

  test('causes a wait, but no blocker and no change to an API server, when it can’t log in to Vault', () => {
    const facts = crashLooping('vault-kms', 'cp-1')(cluster(onKms));
    const plan = decide(facts);
    expect(plan).toMatchObject({ steps: [], blockers: [] });
    expect(plan.waits.map(({ on }) => on)).toEqual(['vault-kms on cp-1']);
  });

  test('is started when it has stopped', () => {
    expect(steps(stopped('vault-kms', 'cp-2')(cluster(onKms)))).toEqual(['start vault-kms on cp-2']);
  });
});

describe('an API server that needs the KMS plugin', () => {
  test('is replaced when the plugin on its node has logged in to Vault', () => {
    const drainingCp1 = endpoints(['cp-2', 'cp-3'], ['cp-1'], ['cp-1']);
    expect(steps(drainingCp1(cluster(addingKms, { deployed: onSecretbox })))).toEqual([
      'run kube-apiserver on cp-1 (restart)',
    ]);
  });

  test('stays in the endpoints until the plugin is logged in, and the plan names the plugin', () => {
    const facts = crashLooping('vault-kms', ...controlPlanes)(cluster(addingKms, { deployed: onSecretbox }));
    expect(steps(facts)).toEqual([]);
    expect(planReasons(facts)).toContain(
      'waiting for vault-kms on cp-1: it is restarting; its last log line: Error: unknown flag',
    );
  });

  test('is not replaced until the plugin is logged in, even if the API server is unhealthy', () => {
    const broken = all(unhealthy('kube-apiserver', ...controlPlanes), crashLooping('vault-kms', ...controlPlanes));
    const facts = broken(cluster(addingKms, { deployed: onSecretbox }));
    expect(steps(facts).filter((line) => line.includes('run kube-apiserver'))).toEqual([]);
  });

  test('is not created until the plugin is logged in', () => {
    const facts = all(missingContainer('kube-apiserver', 'cp-2'), crashLooping('vault-kms', 'cp-2'))(cluster(onKms));
    expect(steps(facts).filter((line) => line.includes('run kube-apiserver'))).toEqual([]);
    expect(planReasons(facts)).toContain('waiting for vault-kms on cp-2');
  });

  test('is started after the plugins in a new cluster, together with the other API servers', () => {
    const newCluster = all(
      missingContainer('kube-apiserver', ...controlPlanes),
      missingContainer('vault-kms', ...controlPlanes),
    )(cluster(onKms));
    expect(steps(newCluster)).toEqual(['run vault-kms on cp-1 cp-2 cp-3']);
    const withPlugins = missingContainer('kube-apiserver', ...controlPlanes)(cluster(onKms));
    expect(steps(withPlugins)).toContain('run kube-apiserver on cp-1 cp-2 cp-3');
  });

  test('keeps running while the plugin is down, because the API server already has its keys', () => {
    expect(steps(missingContainer('vault-kms', 'cp-2')(cluster(onKms)))).toEqual(['run vault-kms on cp-2']);
  });
});

describe('switching away from the kms provider', () => {
  test('the plugin stays while Secrets are written through it, even though it is no longer declared', () => {
    const facts = cluster(onKms, { encryption: secretboxEncryption });
    expect(steps(facts)).toEqual([]);
    expect(planReasons(facts)).toContain('Secrets are still written with kms, and secretbox is declared');
  });

  test('if Vault is no longer declared but still in use, missing containers can’t be recreated, and the plan says what to declare', () => {
    const facts = all(
      missingContainer('vault-kms', 'cp-1'),
      missingContainer('kube-apiserver', 'cp-1'),
    )(cluster(onKms, { encryption: secretboxEncryption }));
    expect(steps(facts).join()).not.toContain('run kube-apiserver on cp-1');
    expect(planReasons(facts)).toContain('declare it again with provider kms, and wait until');
  });

  test('the plugin stays while an API server is still configured to use it', () => {
    const drainingCp1 = endpoints(['cp-2', 'cp-3'], ['cp-1'], ['cp-1']);
    const facts = drainingCp1(
      cluster(droppingKms, {
        deployed: { ...droppingKms, change: keyChange('secretbox key-2', 'rewriting') },
        encryption: secretboxEncryption,
      }),
    );
    expect(steps(facts)).toEqual(['run kube-apiserver on cp-1 (restart)']);
  });

  test('the plugin is removed everywhere once no API server uses it', () => {
    const facts = cluster(droppingKms, { encryption: secretboxEncryption });
    expect(steps(facts)).toEqual(['stop vault-kms on cp-1 cp-2 cp-3 (restart)']);
  });

  test('a plugin that is no longer declared is not recreated, even if its spec is outdated', () => {
    const facts = patchContainers('vault-kms', ['cp-1'], { spec: '{}' })(
      cluster(onKms, { encryption: secretboxEncryption }),
    );
    expect(steps(facts)).toEqual([]);
  });
});
