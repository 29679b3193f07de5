import { describe, expect, test } from 'vitest';
import type { ApprovalFacts } from '../approvals/approval.ts';
import { canonicalJson } from '../canonical.ts';
import { componentSpec } from '../components/component-spec.ts';
import { nodeNamed } from '../declaration/nodes.ts';
import { excludedNodes } from './exclusion.ts';
import { apiServerCiphers, type EncryptionRecord, type KeyChangeStage } from './key-change.ts';
import { cipherRolloutState } from './cipher-rollout.ts';
import { subjectText } from '../approvals/approval.ts';
import { decide } from '../reconcile/decide.ts';
import type { Facts } from '../reconcile/facts.ts';
import { converged } from '../reconcile/testing/fleet.ts';
import { summarizeSteps, endpoints, unhealthy, unreachable } from '../reconcile/testing/situations.ts';

const controlPlanes = ['cp-1', 'cp-2', 'cp-3'];

const recordAt = (stage?: KeyChangeStage): EncryptionRecord => ({
  generation: 2,
  settled: ['secretbox key-1'],
  ...(stage && { change: { stage, to: 'secretbox key-2', by: 'ann', since: '2026-01-01T00:00:00Z' } }),
});

/** A cluster with this encryption record. The API servers on cp-1, cp-2 and cp-3 run with the keys of the records in `configured`. */
function clusterWithEncryption(
  record: EncryptionRecord,
  configured: EncryptionRecord[] = [record, record, record],
): Facts {
  const facts = converged();
  facts.observation.records.encryption = record;
  controlPlanes.forEach((name, index) => configureApiServer(facts, name, configured[index] ?? record));
  return facts;
}

function configureApiServer({ declaration, observation }: Facts, name: string, record: EncryptionRecord): void {
  const [seen, node] = [observation.nodes[name], nodeNamed(declaration, name)];
  const container = seen?.state === 'observed' ? seen.containers['kube-apiserver'] : undefined;
  if (container === undefined || node === undefined) throw new Error(name);
  const ciphers = apiServerCiphers(record);
  container.spec = canonicalJson(componentSpec({ declaration, node, component: 'kube-apiserver', ciphers }));
}

const approved: ApprovalFacts = {
  revision: 1,
  fingerprintOf: subjectText,
  stateOf: () => ({ state: 'approved' }),
};

function rolloutState({ declaration, observation }: Facts, excluded: string[] = []) {
  const record = observation.records.encryption;
  if (record === undefined) throw new Error('no record');
  return cipherRolloutState({ declaration, observation, ciphers: apiServerCiphers(record), without: excluded });
}

describe('reconciliation follows the encryption record', () => {
  test('nothing is done when no key change is in progress', () => {
    expect(decide(clusterWithEncryption(recordAt()))).toMatchObject({ steps: [], blockers: [], waits: [] });
  });

  test('a new key is added: one API server is marked not ready, then replaced, and the step names the keys', () => {
    const facts = clusterWithEncryption(recordAt('adding'), [recordAt(), recordAt(), recordAt()]);
    expect(summarizeSteps(decide(facts), facts)).toEqual(['endpoints ready cp-2 cp-3 | not ready cp-1']);
    const withdrawn = endpoints(['cp-2', 'cp-3'], ['cp-1'], ['cp-1'])(facts);
    expect(summarizeSteps(decide(withdrawn), withdrawn)).toEqual(['run kube-apiserver on cp-1 (restart)']);
    expect(JSON.stringify(decide(withdrawn).steps)).toContain('secretbox key-1,secretbox key-2,identity');
  });

  test('the stages "leading" and "rewriting" need the same configuration, so no API server is replaced between them', () => {
    expect(
      decide(
        clusterWithEncryption(recordAt('rewriting'), [recordAt('leading'), recordAt('leading'), recordAt('leading')]),
      ).steps,
    ).toEqual([]);
  });

  test.each<[declared: 'aescbc' | 'none' | 'secretbox' | undefined, reasons: string[]]>([
    [undefined, []],
    ['secretbox', []],
    ['aescbc', ['Secrets are still written with secretbox, and aescbc is declared']],
    ['none', ['Secrets are still written with secretbox, and none is declared']],
  ])(
    'provider %s is declared: a blocker asks for a key rotation only if Secrets are written with a different provider',
    (declared, reasons) => {
      const facts = clusterWithEncryption(recordAt());
      if (declared !== undefined)
        facts.declaration = { ...facts.declaration, secrets_encryption: { provider: declared } };
      const { blockers } = decide(facts);
      expect(blockers.map(({ because }) => because)).toEqual(reasons);
      for (const { fix } of blockers) expect(fix).toBe('cke-client secrets rotate-key');
    },
  );

  test('provider none is declared while Secrets are encrypted: API servers keep the key until the key change is complete', () => {
    const facts = clusterWithEncryption(recordAt());
    facts.declaration = { ...facts.declaration, secrets_encryption: { provider: 'none' } };
    const { steps, blockers } = decide(facts);
    expect(steps).toEqual([]);
    expect(blockers.map(({ gate, fix }) => [gate, fix])).toEqual([
      ['secrets-encryption', 'cke-client secrets rotate-key'],
    ]);
  });
});

describe('a stage of a key change', () => {
  test('is complete when all API servers have the keys of that stage', () => {
    expect(rolloutState(clusterWithEncryption(recordAt('leading')))).toEqual({ state: 'complete' });
  });

  test.each<[question: string, facts: () => Facts, because: string]>([
    [
      'an API server has the keys of the previous stage',
      () => clusterWithEncryption(recordAt('leading'), [recordAt('leading'), recordAt('adding'), recordAt('leading')]),
      'the API server on cp-2 needs other keys',
    ],
    [
      'an API server is unhealthy',
      () => unhealthy('kube-apiserver', 'cp-3')(clusterWithEncryption(recordAt('leading'))),
      'the API server on cp-3 is not healthy yet',
    ],
    [
      'a control plane can’t be observed',
      () => unreachable('cp-2')(clusterWithEncryption(recordAt('leading'))),
      "cp-2 can't be observed",
    ],
  ])('is not complete when %s', (_, facts, because) => {
    expect(rolloutState(facts())).toEqual({ state: 'open', because });
  });

  test('is complete even if a worker node is off', () => {
    expect(rolloutState(unreachable('worker-2')(clusterWithEncryption(recordAt('leading'))))).toEqual({
      state: 'complete',
    });
  });
});

describe('a control plane is off while the key is changed', () => {
  const controlPlaneOff = (stage: KeyChangeStage, before: KeyChangeStage) =>
    unreachable('cp-2')(
      endpoints(
        ['cp-1', 'cp-3'],
        ['cp-2'],
      )(clusterWithEncryption(recordAt(stage), [recordAt(before), recordAt(before), recordAt(before)])),
    );

  test('no API server is stopped, and an approval request names the unreachable node', () => {
    const { steps, pending = [] } = decide(controlPlaneOff('leading', 'adding'));
    expect(steps).toEqual([]);
    expect(pending.map(({ kind, target, from, to, risk }) => [kind, target, from, to, risk])).toEqual([
      ['change-encryption-key-without', 'cp-2', 'secretbox key-1', 'secretbox key-2', 'outage'],
    ]);
  });

  test('after approval, the key change continues on the other control planes', () => {
    const facts = { ...controlPlaneOff('leading', 'adding'), approvals: approved };
    expect(decide(facts).pending).toBeUndefined();
    expect(summarizeSteps(decide(facts), facts)).toEqual(['endpoints ready cp-3 | not ready cp-1 cp-2']);
    expect(excludedNodes({ ...facts, approvals: approved })).toEqual(['cp-2']);
  });

  test('the old key is not dropped while the control plane is off, even with approval', () => {
    const facts = controlPlaneOff('rewriting', 'leading');
    expect(excludedNodes({ ...facts, approvals: approved })).toEqual([]);
    expect(decide(facts).pending).toBeUndefined();
    expect(rolloutState(facts)).toEqual({ state: 'open', because: "cp-2 can't be observed" });
  });
});
