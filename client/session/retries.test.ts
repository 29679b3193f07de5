import { defaultPayloadConverter } from '@temporalio/client';
import { expect, test } from 'vitest';
import { retriesOf, retryText } from './retries.ts';

const sealed = {
  message: 'Vault at https://10.0.0.5:8200 is sealed',
  applicationFailureInfo: {
    type: 'VaultSealed',
    details: { payloads: [defaultPayloadConverter.toPayload({ code: 'VaultSealed', fix: 'vault operator unseal' })] },
  },
};

test('when several steps fail because Vault is sealed, the error is printed once, with the address, attempts and fix', () => {
  const retries = retriesOf([
    { activityType: { name: 'installFiles' }, attempt: 4, lastFailure: sealed },
    { activityType: { name: 'installFiles' }, attempt: 5, lastFailure: sealed },
    { activityType: { name: 'awaitHealthy' }, attempt: 1 },
  ]);
  expect(retries).toHaveLength(1);
  expect(retries.map(retryText)).toEqual([
    'Vault at https://10.0.0.5:8200 is sealed (VaultSealed; tried 4 times, in 2 steps)\n    fix  vault operator unseal',
  ]);
});

test('a failure without details, or without a message, is printed, too', () => {
  const [noDetails, noMessage] = retriesOf([
    { activityType: { name: 'pullImages' }, attempt: 2, lastFailure: { message: 'first line\nsecond line' } },
    { activityType: { name: 'checkNode' }, attempt: 2, lastFailure: { message: '' } },
  ]);
  expect(noDetails && retryText(noDetails)).toBe('first line (NotHealthy; tried once)');
  expect(noMessage && retryText(noMessage)).toBe('checkNode did not end in time (NotHealthy; tried once)');
});

test('no retry is reported when nothing has failed', () => {
  expect(retriesOf([{ activityType: { name: 'installFiles' }, attempt: 1 }])).toEqual([]);
});
