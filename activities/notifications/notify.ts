import { createHash } from 'node:crypto';
import { canonicalJson } from '../../cluster/canonical.ts';
import type { Webhook } from '../../cluster/declaration/maintenance.ts';
import { escapeControlCharacters } from '../../cluster/foreign-text.ts';
import { CkeError } from '../../cluster/errors.ts';
import type { NotifyActivities, WebhookNotification } from '../contracts/operations.ts';
import type { AcceptedDeclarations } from '../reconcile/declarations.ts';
import type { Vault } from '../vault/vault.ts';
import { postWebhook } from './post.ts';

interface NotifyDeps {
  declarations: AcceptedDeclarations;
  vault: Pick<Vault, 'notificationSecrets'>;
}

/** The activities that send notifications. They run in their own workflow, never in an operation. Each webhook is retried separately. */
export function notifyActivities({ declarations, vault }: NotifyDeps): NotifyActivities {
  return {
    async tellWebhook(notification) {
      const { cluster, webhook: name, story: content, at } = notification;
      const { declaration } = await declarations.get(cluster, 'latest');
      const webhook = declaration.notifications.webhooks.find((one) => one.name === name);
      if (webhook === undefined) return;
      const secrets = await vault.notificationSecrets({ cluster });
      const { event, title, lines } = content;
      await postWebhook({
        name,
        url: addressOf(cluster, webhook, secrets),
        ...(secrets['signing_key'] !== undefined && { signingKey: secrets['signing_key'] }),
        id: deliveryId(notification),
        event,
        body: JSON.stringify({
          cluster,
          event,
          title: escapeControlCharacters(title),
          lines: lines.map(escapeControlCharacters),
          at,
        }),
        now: Date.now(),
      });
    },
  };
}

function deliveryId({ cluster, webhook, story, at }: WebhookNotification): string {
  return createHash('sha256').update(canonicalJson({ cluster, webhook, story, at })).digest('hex').slice(0, 32);
}

function addressOf(
  cluster: string,
  { name, url, url_secret: entry }: Webhook,
  secrets: Record<string, string>,
): string {
  const address = url ?? secrets[entry ?? ''];
  if (address !== undefined) return address;
  throw new CkeError({
    code: 'NotificationFailed',
    message: `the webhook ${name} has no address: Vault has no entry ${entry} in the secret "notifications"`,
    fix: `vault kv patch -mount=cke/${cluster}/secrets notifications ${entry}=https://…`,
    remedy: 'retry',
  });
}
