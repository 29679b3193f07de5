import { ApplicationFailure } from '@temporalio/common';
import type { Complaint } from '../cluster/errors.ts';

/** Creates the error with which a validator rejects a Temporal update. The error is not retried, and reaches the client in full. */
export function refusal(complaint: Complaint): ApplicationFailure {
  const { code: type, message } = complaint;
  return ApplicationFailure.create({ message, type, nonRetryable: true, details: [complaint] });
}
