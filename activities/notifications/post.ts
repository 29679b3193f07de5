import { createHmac } from 'node:crypto';
import { CkeError } from '../../cluster/errors.ts';
import { isTimeout, openResponse } from '../http.ts';
import { readStreamWithLimit } from '../read-stream.ts';
import { webhookTarget } from './target.ts';

/** Deadline for the whole request, including the response. */
const deadlineMilliseconds = 5_000;
const maxBytes = 64 * 1024;
const tooLong = () => new Error(`its answer is longer than ${maxBytes / 1024} KiB`);

export interface Delivery {
  /** Name of the webhook, used in error messages. */
  name: string;
  url: string;
  /** Key for the signature. If absent, the call is not signed. */
  signingKey?: string;
  /** Id of the notification. All attempts use the same id, so that receivers can detect duplicates. */
  id: string;
  event: string;
  body: string;
  /** The current time in milliseconds since 1970. The signature covers this time. */
  now: number;
  /** A CA certificate to trust, in PEM. If set, it replaces the system's CAs. */
  ca?: string;
}

/**
 * Posts JSON to a webhook: follows no redirects, and times out after 5 s. The request is signed as
 * `CKE-Signature: t=<unix seconds>,v1=<hex HMAC-SHA256 of "<t>.<body>">`.
 * @throws CkeError NotificationFailed; the message omits the address, which may contain a token
 */
export async function postWebhook(delivery: Delivery): Promise<void> {
  const { name, body, ca } = delivery;
  const { url, lookup } = await webhookTarget(name, delivery.url);
  const response = await openResponse(url, {
    method: 'POST',
    headers: headersOf(delivery),
    body,
    lookup,
    ...(ca && { tls: { ca } }),
    timeoutMilliseconds: deadlineMilliseconds,
  }).catch((error: NodeJS.ErrnoException) => {
    throw webhookCallError(name, isTimeout(error) ? timeoutMessage : (error.code ?? 'the connection broke'));
  });
  await readStreamWithLimit(response, { maxBytes, tooLong }).catch((error: Error) => {
    throw webhookCallError(name, isTimeout(error) ? timeoutMessage : error.message);
  });
  const { statusCode = 0 } = response;
  if (statusCode < 200 || statusCode >= 300) throw statusError(name, statusCode);
}

const timeoutMessage = `no answer within ${deadlineMilliseconds / 1000} s`;

function headersOf({ body, id, event, signingKey, now }: Delivery): Record<string, string> {
  const at = Math.floor(now / 1000);
  return {
    'content-type': 'application/json',
    'user-agent': 'cke',
    'cke-event': event,
    'cke-delivery': id,
    ...(signingKey !== undefined && { 'cke-signature': `t=${at},v1=${signatureOf({ signingKey, at, body })}` }),
  };
}

/** Computes the signature of a request. Receivers do the same to verify the request. */
export function signatureOf({ signingKey, at, body }: { signingKey: string; at: number; body: string }): string {
  return createHmac('sha256', signingKey).update(`${at}.${body}`).digest('hex');
}

/** The call is retried only after status 408, 429 or 5xx. */
function statusError(name: string, status: number): CkeError {
  const isRedirect = status >= 300 && status < 400;
  const isTransient = status >= 500 || status === 429 || status === 408;
  return new CkeError({
    code: 'NotificationFailed',
    message: `the webhook ${name} answered ${status}${isRedirect ? ', a redirect, which is not followed' : ''}`,
    want: 'a status from 200 to 299',
    fix: isRedirect
      ? 'configure the target of the redirect as the address of the webhook'
      : `check the log of the server that receives the webhook ${name}`,
    remedy: isTransient ? 'retry' : 'never',
  });
}

function webhookCallError(name: string, because: string): CkeError {
  return new CkeError({
    code: 'NotificationFailed',
    message: `the webhook ${name} could not be called: ${because}`,
    fix: `check that the receiving server is running and can be reached from the Temporal worker's machine`,
    remedy: 'retry',
  });
}
