import * as wf from '@temporalio/workflow';
import type { Notification, Subscription } from '../../cluster/notifications/notification.ts';
import { notifyWorkflowId, searchAttributes } from '../contracts.ts';
import { notify } from './notify.workflow.ts';
import { inMarkdown, escapedLine } from '../../cluster/foreign-text.ts';

interface NotificationInput {
  cluster: string;
  stories: Notification[];
  webhooks: Subscription[];
}

/** Sends notifications (`stories`) to the webhooks that subscribe to their events. Starts a child workflow, and does not wait for it. */
export async function sendNotifications({ cluster, stories, webhooks }: NotificationInput): Promise<void> {
  if (!stories.some(({ event }) => webhooks.some(({ events }) => events.includes(event)))) return;
  await wf.startChild(notify, {
    workflowId: notifyWorkflowId(cluster, wf.uuid4().slice(0, 8)),
    args: [{ cluster, stories, webhooks, at: new Date().toISOString() }],
    parentClosePolicy: 'ABANDON',
    staticSummary: inMarkdown`${escapedLine(`notify webhooks: ${stories.map(({ title }) => title).join('; ')}`)}`,
    typedSearchAttributes: [{ key: searchAttributes.cluster, value: cluster }],
  });
}
