import { ApplicationFailure } from '@temporalio/common';
import type { Complaint } from '../cluster/errors.ts';

/** Creates the error that an update's validator throws. The error reaches the client with all its details, and is not retried. */
export function refusal(complaint: Complaint): ApplicationFailure {
  const { code: type, message } = complaint;
  return ApplicationFailure.create({ message, type, nonRetryable: true, details: [complaint] });
}
