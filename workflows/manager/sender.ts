import { defaultPayloadConverter, type Headers } from '@temporalio/common';

/**
 * The header that names the person who sent a request. The gateway in front of Temporal (`worker/temporal-gateway.ts`) takes the name from
 * the person's certificate.
 */
const senderHeader = 'cke-sender';

/** Fields of inputs that name a person. */
const nameFields = ['by', 'requestedBy'];

/** Returns the headers with the sender's name added. Any name that the client put in that header is overwritten. */
export function headersWithSender(headers: Headers, person: string): Headers {
  return { ...headers, [senderHeader]: defaultPayloadConverter.toPayload(person) };
}

/**
 * Attributes each input to its sender: sets `by`, and overwrites any `nameFields` in the input and in the objects one level down.
 * Drops the `carried` field: it holds the state that a workflow passes on when it continues as new, so a client must not set it.
 * Returns the inputs unchanged if the sender header is missing, which is the case if Temporal has no gateway.
 */
export function argsAttributedToSender(headers: Headers, args: unknown[]): unknown[] {
  const payload = headers[senderHeader];
  if (payload === undefined) return args;
  const person = defaultPayloadConverter.fromPayload<string>(payload);
  return args.map((input) => {
    if (!isRecord(input)) return input;
    const { carried: _carried, ...sent } = input;
    const parts = Object.entries(sent).map(([key, part]) => [
      key,
      isRecord(part) ? withSenderName(part, person) : part,
    ]);
    return { ...withSenderName(Object.fromEntries(parts), person), by: person };
  });
}

function withSenderName(part: Record<string, unknown>, person: string): Record<string, unknown> {
  const names = nameFields.filter((field) => field in part).map((field) => [field, person]);
  return { ...part, ...Object.fromEntries(names) };
}

const isRecord = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);
