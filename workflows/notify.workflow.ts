import * as wf from '@temporalio/workflow';
import type { NotifyActivities } from '../activities/contracts/operations.ts';
import type { Story, Subscription } from '../cluster/notification.ts';
import { showDetails } from './show-details.ts';
import { joinMarkdown, inMarkdown, visibleLine, type Markdown } from '../cluster/foreign-text.ts';

/** Retries end after a day: an older notification is useless. */
const { tellWebhook } = wf.proxyActivities<NotifyActivities>({
  startToCloseTimeout: '30 seconds',
  scheduleToCloseTimeout: '24 hours',
  retry: { initialInterval: '2 seconds', backoffCoefficient: 3, maximumInterval: '10 minutes' },
});

export interface NotifyInput {
  cluster: string;
  stories: Story[];
  webhooks: Subscription[];
  /** RFC 3339. */
  at: string;
}

/**
 * Sends notifications to each webhook that wants them, with separate retries. Started by the cluster's entity as an abandoned child
 * workflow, since nothing waits for the result. Id `cluster/<name>/notify/…`.
 */
export async function notify({ cluster, stories, webhooks, at }: NotifyInput): Promise<void> {
  showDetails(joinMarkdown(stories.map(describeStory), '\n\n'));
  const calls = webhooks.flatMap(({ name, events }) =>
    stories.filter(({ event }) => events.includes(event)).map((story) => ({ cluster, webhook: name, story, at })),
  );
  const results = await Promise.allSettled(
    calls.map((call) =>
      tellWebhook.executeWithOptions({ summary: visibleLine(`tell ${call.webhook}: ${call.story.title}`) }, [call]),
    ),
  );
  for (const result of results) if (result.status === 'rejected') throw result.reason;
}

function describeStory({ title, lines }: Story): Markdown {
  return joinMarkdown([inMarkdown`**${title}**`, ...lines.map((line) => inMarkdown`- ${line}`)], '\n');
}
