import { describeSubject } from '../approvals/approval.ts';
import type { Declaration } from '../declaration/declaration.ts';
import type { NotificationEvent, Webhook } from '../declaration/maintenance.ts';
import type { FailedStep, OperationReport } from '../plan.ts';

/** A webhook notification, sent only once. Fields named `story` or `stories` elsewhere hold this type. */
export interface Notification {
  event: NotificationEvent;
  /**
   * Each key identifies one reported problem. A notification is not sent again if all its keys were sent before, so a key must not
   * contain a number that changes over time.
   */
  keys: string[];
  /** The first line. */
  title: string;
  /** The body: at most 20 reasons, each with its fix. */
  lines: string[];
}

/** A notification that may have been sent already. */
interface Candidate extends Notification {
  /** For some of the `keys`, the key under which releases up to 0.2.0 remembered the same problem. */
  formerKeys?: Record<string, string>;
}

/** A webhook, and the events that it is notified of. */
export type Subscription = Pick<Webhook, 'name' | 'events'>;

/** The webhooks of a declaration, without their addresses. */
export function subscriptionsOf({ notifications }: Pick<Declaration, 'notifications'>): Subscription[] {
  return notifications.webhooks.map(({ name, events }) => ({ name, events }));
}

/** Keys of the notifications that were already sent, by event. The cluster's long-running entity workflow stores these keys. */
export type SentNotificationKeys = Partial<Record<NotificationEvent, string[]>>;

const maxBodyLines = 20;

/** All notifications for an operation's report, including those that were already sent. Pure. */
export function notificationsOf(cluster: string, report: OperationReport): Candidate[] {
  const { outcome, blockers, failed, pending = [], expiring = [], revision } = report;
  const crashLoops = blockers.filter(({ code }) => code === 'CrashLoop');
  const otherBlockers = blockers.filter(({ code, gate }) => code !== 'CrashLoop' && gate !== 'step-failed');
  const isBlocked = outcome === 'blocked' || outcome === 'failed' || outcome === 'waiting';
  return [
    buildNotification(
      'blocked',
      `${cluster}: nothing more can be done safely`,
      isBlocked ? otherBlockers.map(blockerEntry) : [],
    ),
    buildNotification('crash-loop', `${cluster}: a component is in a crash loop`, crashLoops.map(blockerEntry)),
    buildNotification(
      'approval-needed',
      `${cluster}: ${pending.length === 1 ? '1 step needs' : `${pending.length} steps need`} approval`,
      pending.map((one) => ({
        key: one.fingerprint,
        line: `${describeSubject(one)} (${one.risk}): ${one.because} — cke-client approve ${one.fingerprint} --cluster ${cluster}`,
      })),
    ),
    buildNotification(
      'failed',
      `${cluster}: ${failed.length === 1 ? '1 step' : `${failed.length} steps`} failed`,
      failed.map(failureEntry),
    ),
    buildNotification(
      'certificate-expiry',
      `${cluster}: certificates are not renewed in time`,
      expiring.map(({ node, component, because }) => ({
        key: `${node} ${component}`,
        line: `${component} on ${node}: ${because}`,
      })),
    ),
    buildNotification(
      'converged',
      `${cluster}: the cluster matches its declaration again`,
      outcome === 'converged' ? [{ key: 'converged', line: `declaration revision ${revision}` }] : [],
    ),
  ].filter(({ keys }) => keys.length > 0);
}

/**
 * Returns the notifications to send (`news`) and the keys to remember (`told`). A `converged` notification is sent only after a
 * problem, that is, if `sentKeys` has keys of another event. Pure.
 */
export function unsentNotifications(
  notifications: Candidate[],
  sentKeys: SentNotificationKeys,
): { news: Notification[]; told: SentNotificationKeys } {
  const hadProblem = Object.entries(sentKeys).some(([event, keys]) => event !== 'converged' && keys.length > 0);
  const unsent = notifications.flatMap(({ formerKeys = {}, ...notification }) => {
    const { event, keys } = notification;
    const sent = sentKeys[event] ?? [];
    const isNew = (key: string) => !sent.includes(key) && !sent.includes(formerKeys[key] ?? key);
    return (event === 'converged' ? hadProblem : keys.some(isNew)) ? [notification] : [];
  });
  return { news: unsent, told: Object.fromEntries(notifications.map(({ event, keys }) => [event, keys])) };
}

function blockerEntry({ gate, node, component, because, fix }: OperationReport['blockers'][number]) {
  const key = [gate, node, component].filter((part) => part !== undefined).join(' ');
  return { key, line: fix === undefined ? because : `${because} — ${fix}` };
}

function failureEntry({ step, code, message, kind, component, nodes = [] }: FailedStep) {
  const formerKey = `${step.split(':')[0]} ${code}`;
  const line = `${step}: ${message}`;
  if (kind === undefined) return { key: formerKey, line };
  return { key: [kind, component, ...nodes, code].filter((part) => part !== undefined).join(' '), formerKey, line };
}

function buildNotification(
  event: NotificationEvent,
  title: string,
  entries: { key: string; formerKey?: string; line: string }[],
): Candidate {
  const formerKeys = entries.flatMap(({ key, formerKey }) =>
    formerKey === undefined ? [] : [[key, formerKey] as const],
  );
  return {
    event,
    keys: [...new Set(entries.map(({ key }) => key))].sort(),
    title,
    lines: entries.slice(0, maxBodyLines).map(({ line }) => line),
    ...(formerKeys.length > 0 && { formerKeys: Object.fromEntries(formerKeys) }),
  };
}
