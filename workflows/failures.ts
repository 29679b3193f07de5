import { ActivityFailure, ApplicationFailure, ChildWorkflowFailure, TimeoutFailure } from '@temporalio/common';
import type { Complaint, ErrorCode } from '../cluster/errors.ts';

/** Converts the failure of an activity or child workflow into an error for the operator, including the suggested fix. */
export function complaintOfFailure(error: unknown): Complaint {
  const cause = innermostCause(error);
  if (cause instanceof ApplicationFailure) {
    const [details] = (cause.details ?? []) as Partial<Complaint>[];
    return {
      remedy: cause.nonRetryable ? 'never' : 'retry',
      ...details,
      code: (cause.type ?? 'NotHealthy') as ErrorCode,
      message: cause.message,
    };
  }
  if (cause instanceof TimeoutFailure)
    return {
      code: 'NotHealthy',
      message: 'the Temporal worker that ran the task stopped responding, and so did the workers that retried it',
      remedy: 'retry',
    };
  return { code: 'NotHealthy', message: cause instanceof Error ? cause.message : String(cause), remedy: 'retry' };
}

function innermostCause(error: unknown): unknown {
  const wrapped = error instanceof ActivityFailure || error instanceof ChildWorkflowFailure;
  return wrapped && error.cause !== undefined ? innermostCause(error.cause) : error;
}
