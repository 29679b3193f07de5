import * as wf from '@temporalio/workflow';
import type { NotifyActivities } from '../../activities/contracts/operations.ts';
import type { Notification, Subscription } from '../../cluster/notifications/notification.ts';
import { showDetails } from '../show-details.ts';
import { joinMarkdown, inMarkdown, escapedLine, type Markdown } from '../../cluster/foreign-text.ts';

/** Retries stop after a day, because an older notification is useless. */
const { tellWebhook } = wf.proxyActivities<NotifyActivities>({
  startToCloseTimeout: '30 seconds',
  scheduleToCloseTimeout: '24 hours',
  retry: { initialInterval: '2 seconds', backoffCoefficient: 3, maximumInterval: '10 minutes' },
});

export interface NotifyInput {
  cluster: string;
  /** The notifications to send. */
  stories: Notification[];
  webhooks: Subscription[];
  /** Time of the notification, in RFC 3339 format. */
  at: string;
}

/**
 * Sends each notification to the webhooks that subscribe to its event. Each delivery is retried separately. `sendNotifications`
 * starts this workflow as a child that may outlive its parent, because nothing waits for the result. The workflow id is
 * `cluster/<name>/notify/…`.
 */
export async function notify({ cluster, stories: notifications, webhooks, at }: NotifyInput): Promise<void> {
  showDetails(joinMarkdown(notifications.map(describeNotification), '\n\n'));
  const calls = webhooks.flatMap(({ name, events }) =>
    notifications
      .filter(({ event }) => events.includes(event))
      .map((notification) => ({ cluster, webhook: name, story: notification, at })),
  );
  const results = await Promise.allSettled(
    calls.map((call) =>
      tellWebhook.executeWithOptions({ summary: escapedLine(`notify ${call.webhook}: ${call.story.title}`) }, [call]),
    ),
  );
  for (const result of results) if (result.status === 'rejected') throw result.reason;
}

function describeNotification({ title, lines }: Notification): Markdown {
  return joinMarkdown([inMarkdown`**${title}**`, ...lines.map((line) => inMarkdown`- ${line}`)], '\n');
}
