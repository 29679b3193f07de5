import {
  ActivityFailure,
  ApplicationFailure,
  CancelledFailure,
  ChildWorkflowFailure,
  isGrpcServiceError,
  QueryNotRegisteredError,
  ServerFailure,
  ServiceError,
  TerminatedFailure,
  TimeoutFailure,
  WorkflowFailedError,
  WorkflowNotFoundError,
  WorkflowUpdateFailedError,
  WorkflowUpdateRPCTimeoutOrCancelledError,
} from '@temporalio/client';
import { type Complaint, CkeError, describeComplaint } from '../../cluster/errors.ts';
import { describeFileError } from '../../cluster/file-errors.ts';
import { noWorker } from '../session/temporal.ts';
import { complaintWithManagerAddresses } from '../session/tunnel.ts';

/** Formats any error for a terminal: what happened, why, and how to fix it. Never includes a stack trace. */
export function explainFailure(error: unknown): string {
  return describeComplaint(complaintOf(error));
}

/**
 * Converts any error to a Complaint (error code, message and fix). Finds a CkeError however deeply Temporal has wrapped it. Local
 * addresses of SSH tunnels are replaced with the servers' addresses from the settings.
 */
export const complaintOf = (error: unknown): Complaint => complaintWithManagerAddresses(innermostComplaint(error));

function innermostComplaint(error: unknown): Complaint {
  if (error instanceof CkeError) return error.complaint;
  if (error instanceof ApplicationFailure) return applicationComplaint(error);
  if (error instanceof WorkflowUpdateRPCTimeoutOrCancelledError) return noWorker().complaint;
  if (isWrapper(error) && error.cause !== undefined) return innermostComplaint(error.cause);
  if (error instanceof WorkflowNotFoundError) return neverReconciled();
  if (error instanceof QueryNotRegisteredError) return versionMismatchComplaint(error);
  if (error instanceof TimeoutFailure) return timedOut();
  if (error instanceof CancelledFailure || error instanceof TerminatedFailure) return cancelledOrTerminated(error);
  if (error instanceof ServerFailure) return unexpected(`Temporal's server: ${error.message}`);
  return (
    grpcComplaint(error) ??
    fileWriteComplaint(error) ??
    unexpected(error instanceof Error ? error.message : String(error))
  );
}

function isWrapper(error: unknown): error is Error {
  return (
    error instanceof WorkflowFailedError ||
    error instanceof WorkflowUpdateFailedError ||
    error instanceof ActivityFailure ||
    error instanceof ChildWorkflowFailure
  );
}

/** A Temporal worker puts a complaint's message into `failure.message`, and all its other fields into `failure.details`. */
function applicationComplaint(failure: ApplicationFailure): Complaint {
  const [details] = failure.details ?? [];
  if (isComplaintDetails(details)) return { ...details, message: failure.message };
  return unexpected(failure.message);
}

function isComplaintDetails(value: unknown): value is Omit<Complaint, 'message'> {
  return typeof value === 'object' && value !== null && 'code' in value && 'remedy' in value;
}

function neverReconciled(): Complaint {
  return {
    code: 'NotInitialised',
    message: 'Temporal knows no such cluster: nothing has been reconciled under this name yet',
    fix: 'check the cluster’s name; if the cluster is new, run: cke-client apply cluster.yaml',
    remedy: 'never',
  };
}

function versionMismatchComplaint(error: Error): Complaint {
  return {
    code: 'InvalidRequest',
    message: 'the Temporal worker does not support this query: its version differs from this cke-client’s',
    got: firstLine(error.message),
    fix: 'run the same version of cke-client and worker',
    remedy: 'never',
  };
}

function timedOut(): Complaint {
  return {
    code: 'TemporalUnavailable',
    message: 'the request to Temporal timed out',
    got: 'a Temporal worker started the request and did not finish it, or none is running',
    fix: 'cke-client doctor',
    remedy: 'retry',
  };
}

function cancelledOrTerminated(error: Error): Complaint {
  return {
    code: 'TemporalUnavailable',
    message: 'someone cancelled or terminated the workflow in Temporal',
    got: firstLine(error.message),
    fix: 'cke-client reconcile --wait',
    remedy: 'retry',
  };
}

const UNAVAILABLE = 14;
/** The complaint for each gRPC status code. 1 is CANCELLED, 4 is DEADLINE_EXCEEDED, 5 is NOT_FOUND, and 7 is PERMISSION_DENIED. */
const grpcComplaints: Record<number, (details: string) => Complaint> = {
  1: () => timedOut(),
  4: () => timedOut(),
  5: (details) => ({
    code: 'TemporalUnavailable',
    message: `Temporal did not find the requested resource`,
    got: details,
    fix: 'cke-client doctor (it checks the namespace and the search attributes)',
    remedy: 'never',
  }),
  7: (details) => ({
    code: 'TemporalUnavailable',
    message: 'Temporal refused this request',
    got: details,
    fix: 'ask for a login with a role that allows it (docs/manager/client.md, "Roles")',
    remedy: 'never',
  }),
  /** 9 is FAILED_PRECONDITION, which Temporal returns for a query while no worker polls the task queue. */
  9: (details) => (details.includes('no poller') ? noWorker().complaint : unexpected(`Temporal: ${details}`)),
  [UNAVAILABLE]: (details) => ({
    code: 'TemporalUnavailable',
    message: 'Temporal cannot be reached',
    got: details,
    fix: 'start Temporal; running operations resume when it is back. Then: cke-client status',
    remedy: 'retry',
  }),
};

function grpcComplaint(error: unknown): Complaint | undefined {
  const inner = error instanceof ServiceError ? error.cause : error;
  if (!isGrpcServiceError(inner)) return undefined;
  const toComplaint = grpcComplaints[inner.code];
  return toComplaint === undefined ? unexpected(`Temporal: ${inner.details}`) : toComplaint(firstLine(inner.details));
}

const fileWriteSyscalls = /^(?:open|write|mkdir|rename|symlink|unlink|rm|rmdir|copyfile)$/u;

/**
 * Describes a failed write to a file. Failed reads are reported elsewhere. The message says "a file" if the error has no path, as when a
 * write fails midway.
 */
function fileWriteComplaint(error: unknown): Complaint | undefined {
  if (!(error instanceof Error && 'syscall' in error && fileWriteSyscalls.test(String(error.syscall))))
    return undefined;
  return {
    code: 'InvalidRequest',
    message: `${'path' in error ? String(error.path) : 'a file'} cannot be written`,
    got: describeFileError(error, 'written'),
    fix: 'fix the cause, and repeat the command',
    remedy: 'never',
  };
}

/** Whether the same request may succeed a moment later, because Temporal's server or worker is restarting. */
export function isTransientTemporalError(error: unknown): boolean {
  const inner = error instanceof ServiceError ? error.cause : error;
  // 1 is CANCELLED, 4 is DEADLINE_EXCEEDED, 8 is RESOURCE_EXHAUSTED, and 9 is FAILED_PRECONDITION.
  return isGrpcServiceError(inner) && [1, 4, 8, 9, UNAVAILABLE].includes(inner.code);
}

function unexpected(message: string): Complaint {
  return {
    code: 'InvalidRequest',
    message: `unexpected: ${firstLine(message)}`,
    fix: 'cke-client doctor; if everything is ok there, this is a bug: please report the line above',
    remedy: 'never',
  };
}

const MAX_LINE_LENGTH = 300;

/** The first line of a text, cut to 300 characters. */
export function firstLine(text: string): string {
  const [line = ''] = text.split('\n');
  return line.length <= MAX_LINE_LENGTH ? line : `${line.slice(0, MAX_LINE_LENGTH - 1)}…`;
}
