import { createHash } from 'node:crypto';
import { expect, test } from 'vitest';
import { vaultKmsEncryption, declare } from '../../cluster/reconcile/testing/fleet.ts';
import type { KmsKeyId } from './kms-key-id.ts';
import { whyKmsVersionNotInUse } from './key-change.ts';

const hashOf = (version: string): KmsKeyId => ({
  state: 'known',
  hash: `sha256:${createHash('sha256').update(version).digest('hex')}`,
});
const noAnswer: KmsKeyId = { state: 'unknown', because: 'no answer' };

const oldVersionMessage = 'the API server on cp-2 does not know of kms v2 yet: it polls its KMS plugin once a minute';
const noAnswerMessage = "can't check whether the API server on cp-3 knows kms v2: no answer";

test.each<[title: string, keyIds: KmsKeyId[], excludedNodes: string[], expected: string | undefined]>([
  ['all API servers know the new version', ['2', '2', '2'].map(hashOf), [], undefined],
  ['one API server knows only the previous version', ['2', '1', '2'].map(hashOf), [], oldVersionMessage],
  ['one API server knows no version', [hashOf('2'), { state: 'known', hash: '' }, hashOf('2')], [], oldVersionMessage],
  ['one API server does not answer', [hashOf('2'), hashOf('2'), noAnswer], [], noAnswerMessage],
  [
    'an API server that a person has excluded does not answer',
    [hashOf('2'), hashOf('2'), noAnswer],
    ['cp-3'],
    undefined,
  ],
])('checking that all API servers write with the new key version: %s', async (_, keyIds, excludedNodes, expected) => {
  const declaration = declare({ encryption: vaultKmsEncryption });
  const emptyCredentials = { ca: '', certificate: '', privateKey: '' };
  const credentials = { etcd: async () => emptyCredentials, kubernetes: async () => emptyCredentials };
  const kubernetes = {
    kmsKeyId: async ({ address }: { address: string }) =>
      keyIds[declaration.nodes.findIndex((node) => node.address === address)] ?? noAnswer,
  };
  expect(await whyKmsVersionNotInUse({ declaration, version: 2, excludedNodes, kubernetes, credentials })).toBe(
    expected,
  );
});
