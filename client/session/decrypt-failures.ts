import { type Client, defaultPayloadConverter } from '@temporalio/client';
import type { Payload, PayloadCodec } from '@temporalio/common';

type RawWorkflowDescription = Awaited<ReturnType<ReturnType<Client['workflow']['getHandle']>['describe']>>['raw'];
export type PendingActivity = NonNullable<RawWorkflowDescription['pendingActivities']>[number];
type Failure = NonNullable<PendingActivity['lastFailure']>;

/** Decrypts the failures of the pending activities in a workflow description. The Temporal SDK does not decrypt these failures itself. */
export function decryptActivityFailures(client: Client, activities: PendingActivity[]): Promise<PendingActivity[]> {
  const codecs = client.options.dataConverter?.payloadCodecs ?? [];
  return Promise.all(
    activities.map(async (activity) =>
      activity.lastFailure
        ? { ...activity, lastFailure: await decryptFailure(codecs, activity.lastFailure) }
        : activity,
    ),
  );
}

async function decryptFailure(codecs: PayloadCodec[], failure: Failure): Promise<Failure> {
  const application = failure.applicationFailureInfo;
  const payloads = application?.details?.payloads;
  const message = await messageOf(codecs, failure);
  return {
    ...failure,
    ...(message !== undefined && { message }),
    ...(application &&
      payloads && {
        applicationFailureInfo: { ...application, details: { payloads: await decodePayloads(codecs, payloads) } },
      }),
  };
}

async function messageOf(codecs: PayloadCodec[], { encodedAttributes }: Failure): Promise<string | undefined> {
  if (!encodedAttributes) return undefined;
  const [payload] = await decodePayloads(codecs, [encodedAttributes]);
  const attributes: unknown = payload && defaultPayloadConverter.fromPayload(payload);
  return typeof attributes === 'object' && attributes !== null && 'message' in attributes
    ? String(attributes.message)
    : undefined;
}

async function decodePayloads(codecs: PayloadCodec[], payloads: Payload[]): Promise<Payload[]> {
  let result = payloads;
  for (const codec of codecs) result = await codec.decode(result);
  return result;
}
