import { defaultPayloadConverter, type Headers } from '@temporalio/common';

/** Names the person who sent a request. Set by the gateway in front of Temporal (`worker/temporal-gateway.ts`), from the certificate. */
const senderHeader = 'cke-sender';

/** Fields of inputs that name a person. */
const nameFields = ['by', 'requestedBy'];

/** The headers of a request with the name of its sender, which replaces any name that the client has written. */
export function headersWithSender(headers: Headers, person: string): Headers {
  return { ...headers, [senderHeader]: defaultPayloadConverter.toPayload(person) };
}

/**
 * Writes the sender's name into `by` of each input, and into the `nameFields` that the input or its direct parts have. This overwrites
 * what the client wrote. `carried` is dropped, because only a run may pass it to its next run. Without a gateway no header names the
 * sender, so the client's value is kept.
 */
export function argsOfSender(headers: Headers, args: unknown[]): unknown[] {
  const payload = headers[senderHeader];
  if (payload === undefined) return args;
  const person = defaultPayloadConverter.fromPayload<string>(payload);
  return args.map((input) => {
    if (!isRecord(input)) return input;
    const { carried: _carried, ...sent } = input;
    const parts = Object.entries(sent).map(([key, part]) => [key, isRecord(part) ? named(part, person) : part]);
    return { ...named(Object.fromEntries(parts), person), by: person };
  });
}

function named(part: Record<string, unknown>, person: string): Record<string, unknown> {
  const names = nameFields.filter((field) => field in part).map((field) => [field, person]);
  return { ...part, ...Object.fromEntries(names) };
}

const isRecord = (value: unknown): value is Record<string, unknown> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);
