import { CkeError, type ErrorCode, type Remedy } from '../../cluster/errors.ts';
import { fieldOf, UnreadableAnswer } from '../answer.ts';
import { ApiRefusal } from './request.ts';

/**
 * A classified request failure. `unavailable` means that this API server did not answer, so another API server is worth trying. `missing`,
 * `conflict`, `refused` and `unreadable` are answers that every API server would give.
 */
export interface KubernetesFailure {
  kind: 'unavailable' | 'missing' | 'conflict' | 'refused' | 'unreadable';
  /** The HTTP status, if an API server answered with an error. */
  status?: number;
  because: string;
  remedy: Remedy;
}

/** Classifies the error of a request. */
export function classifyKubernetesError(error: unknown): KubernetesFailure {
  if (error instanceof UnreadableAnswer) return { kind: 'unreadable', because: error.message, remedy: 'retry' };
  // Objects of the built-in kinds are read without a schema, so an unexpected form shows as a TypeError. Node.js's own errors have a code.
  if (error instanceof TypeError && !('code' in error))
    return {
      kind: 'unreadable',
      because: `an object has an unexpected form (${oneLine(error.message)})`,
      remedy: 'retry',
    };
  if (!(error instanceof ApiRefusal)) return { kind: 'unavailable', because: transportText(error), remedy: 'retry' };
  const answer = { status: error.code, because: `${error.code} ${statusMessage(error.body)}`.trim() };
  if (error.code === 429 || error.code >= 500) return { kind: 'unavailable', ...answer, remedy: 'retry' };
  if (error.code === 404) return { kind: 'missing', ...answer, remedy: 'retry' };
  if (error.code === 409) return { kind: 'conflict', ...answer, remedy: 'retry' };
  return { kind: 'refused', ...answer, remedy: [400, 401, 422].includes(error.code) ? 'never' : 'retry' };
}

/** Builds the error that operators and Temporal see. `what` is the failed action, e.g. `applying ClusterRole/x`. */
export function kubernetesError(what: string, { kind, because, remedy }: KubernetesFailure): CkeError {
  const code: ErrorCode = kind === 'unavailable' ? 'KubernetesUnavailable' : 'KubernetesRefused';
  return new CkeError({
    code,
    message: `${what}: ${summaries[kind] ?? 'the API server refuses'}`,
    got: because,
    remedy,
  });
}

const summaries: Partial<Record<KubernetesFailure['kind'], string>> = {
  unavailable: 'no API server answers',
  unreadable: "the API server's answer can't be read",
};

/** Why the API server at `address` failed a request about one object or kind, as a sentence for a blocker. */
export const describeFailure = (address: string, { kind, because }: KubernetesFailure): string =>
  kind === 'unreadable' ? `the answer of the API server at ${address} can't be read: ${because}` : because;

/** Whether the requested object does not exist. */
export function isMissing(error: unknown): boolean {
  return classifyKubernetesError(error).kind === 'missing';
}

/** A `catch` handler that returns undefined if the object does not exist, and rethrows any other error. */
export function ignoreNotFound(error: unknown): undefined {
  if (!isMissing(error)) throw error;
}

/** Whether the error means that the API server does not serve the path at all. This happens if the CRD of a declared kind is missing. */
export const isPathNotServed = (error: unknown): boolean =>
  error instanceof ApiRefusal && error.code === 404 && typeof statusOf(error.body) === 'string';

function statusMessage(body: string): string {
  const status = statusOf(body);
  const message = budgetMessage(status) ?? (typeof status === 'string' ? status : fieldOf(status, 'message'));
  return typeof message === 'string' ? oneLine(message) : '';
}

/** The body parsed as a Kubernetes Status object, or the body itself if it is not JSON. */
function statusOf(body: string): unknown {
  try {
    return JSON.parse(body);
  } catch {
    return body;
  }
}

/** The PodDisruptionBudget's message in a refused eviction. Only `details.causes` names the budget and gives its pod counts. */
function budgetMessage(status: unknown): unknown {
  const causes = fieldOf(fieldOf(status, 'details'), 'causes');
  if (!Array.isArray(causes)) return undefined;
  return fieldOf(
    causes.find((cause) => fieldOf(cause, 'reason') === 'DisruptionBudget'),
    'message',
  );
}

function transportText(error: unknown): string {
  if (!(error instanceof Error)) return 'unknown error';
  if (error.name === 'TimeoutError' || error.name === 'AbortError') return 'no answer in time';
  const code: unknown = Reflect.get(error, 'code');
  return typeof code === 'string' && !error.message.includes(code)
    ? `${code} ${oneLine(error.message)}`
    : oneLine(error.message);
}

function oneLine(text: string): string {
  const line = text.replaceAll(/\s+/g, ' ').trim();
  return line.length > 300 ? `${line.slice(0, 299)}…` : line;
}
