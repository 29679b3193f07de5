import { ApplicationFailure, ServiceError, WorkflowNotFoundError, WorkflowUpdateFailedError } from '@temporalio/client';
import { WorkflowFailedError, WorkflowUpdateRPCTimeoutOrCancelledError } from '@temporalio/client';
import { ActivityFailure, TerminatedFailure, TimeoutFailure } from '@temporalio/common';
import { describe, expect, test } from 'vitest';
import { CkeError } from '../../cluster/errors.ts';
import { complaintOf, explainFailure, isTransientTemporalError } from './failure.ts';

const dockerDenied = ApplicationFailure.create({
  message: 'cp-2 (10.0.0.12): Docker refused the connection',
  type: 'DockerDenied',
  nonRetryable: true,
  details: [{ code: 'DockerDenied', remedy: 'never', got: 'permission denied', fix: 'usermod -aG docker cke on cp-2' }],
});
const failedActivity = new ActivityFailure(
  'Activity task failed',
  'view',
  '1',
  'MAXIMUM_ATTEMPTS_REACHED',
  'w',
  dockerDenied,
);

function grpcError(code: number, details: string): ServiceError {
  const cause = Object.assign(new Error(`${code} ${details}`), {
    code,
    details,
    metadata: { internalRepr: new Map() },
  });
  return new ServiceError('Failed to do it', { cause });
}

describe('the error that a user sees when …', () => {
  test.each<[string, unknown, string, RegExp]>([
    [
      'one of this program’s own checks fails',
      ckeError(),
      'VaultSealed',
      /^Vault is sealed \(VaultSealed\)\n {2}got {4}sealed\n {2}fix {4}vault operator unseal$/u,
    ],
    [
      'an activity failed, and its error is wrapped in other errors',
      wrapped(failedActivity),
      'DockerDenied',
      /^cp-2 .*refused.*\n {2}got .*\n {2}fix {4}usermod/u,
    ],
    [
      'a workflow update was refused',
      new WorkflowUpdateFailedError('failed', dockerDenied),
      'DockerDenied',
      /Docker refused/u,
    ],
    [
      'no Temporal worker answers',
      new WorkflowUpdateRPCTimeoutOrCancelledError('late'),
      'TemporalUnavailable',
      /no Temporal worker is responding/u,
    ],
    [
      'the disk is full',
      Object.assign(new Error('ENOSPC'), { code: 'ENOSPC', syscall: 'write' }),
      'InvalidRequest',
      /^a file cannot be written .*\n {2}got {4}the disk is full/u,
    ],
    [
      'a folder is read-only',
      Object.assign(new Error('EROFS'), { code: 'EROFS', syscall: 'mkdir', path: '/etc/cke' }),
      'InvalidRequest',
      /^\/etc\/cke cannot be written .*\n {2}got {4}the disk is read-only/u,
    ],
    [
      'the cluster’s workflow does not exist',
      new WorkflowNotFoundError('x', 'cluster/a', undefined),
      'NotInitialised',
      /knows no such cluster/u,
    ],
    [
      'a workflow ran out of time',
      wrapped(new TimeoutFailure('t', undefined, 'START_TO_CLOSE')),
      'TemporalUnavailable',
      /request to Temporal timed out/u,
    ],
    [
      'someone terminated the workflow',
      wrapped(new TerminatedFailure('by hand')),
      'TemporalUnavailable',
      /terminated the workflow in Temporal/u,
    ],
    ['Temporal is down', grpcError(14, 'No connection established'), 'TemporalUnavailable', /cannot be reached/u],
    [
      'a query finds no Temporal worker',
      grpcError(9, 'no poller seen for task queue recently, worker may be down'),
      'TemporalUnavailable',
      /no Temporal worker is responding/u,
    ],
    [
      'the Temporal namespace is missing',
      grpcError(5, 'Namespace x is not found.'),
      'TemporalUnavailable',
      /Namespace x is not found/u,
    ],
    ['a role does not allow a request', grpcError(7, 'denied'), 'TemporalUnavailable', /ask for a login with a role/u],
    [
      'an unexpected error occurs',
      new TypeError('x is not a function\n    at y.ts:3'),
      'InvalidRequest',
      /^unexpected: x is not a function \(InvalidRequest\)\n/u,
    ],
  ])('%s', (_, error, code, text) => {
    expect(complaintOf(error).code).toBe(code);
    expect(explainFailure(error)).toMatch(text);
    expect(explainFailure(error)).not.toMatch(/\n\s+at /u);
  });
});

test('an unavailable server and a timeout count as transient errors; other errors are final', () => {
  expect(
    [grpcError(14, ''), grpcError(4, ''), grpcError(5, ''), grpcError(7, '')].map(isTransientTemporalError),
  ).toEqual([true, true, false, false]);
  expect(isTransientTemporalError(ckeError())).toBe(false);
});

function ckeError(): CkeError {
  return new CkeError({
    code: 'VaultSealed',
    message: 'Vault is sealed',
    got: 'sealed',
    fix: 'vault operator unseal',
    remedy: 'retry',
  });
}

function wrapped(cause: Error): WorkflowFailedError {
  return new WorkflowFailedError('Workflow execution failed', cause, 'RETRY_POLICY_NOT_SET');
}
