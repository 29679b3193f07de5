import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect } from 'vitest';
import { fromJson } from '../../support/json.ts';
import { labHostAddress, startServerOnLabHost } from '../../support/outside-server.ts';
import { until } from '../../support/harness.ts';
import { configMapCreateRule, inCheckNamespace } from './admission.ts';
import type { Check } from './check.ts';
import { createWidgetCrd } from './definitions.ts';
import { waitOptions } from './check-namespace.ts';
import type { CheckNamespace } from './check-namespace.ts';

interface Review {
  apiVersion: string;
  kind: string;
  request: WebhookRequest;
}

interface WebhookRequest {
  uid: string;
  object: { data?: Record<string, string> };
  desiredAPIVersion: string;
  objects: { apiVersion: string }[];
}

type WebhookHandler = (request: WebhookRequest) => object;

/** Serves webhooks over TLS while `use` runs. `handlers` has the handler for each path; `use` gets the clientConfig of a path. */
async function withWebhooks(
  handlers: Readonly<Record<string, WebhookHandler>>,
  use: (clientConfigOf: (path: string) => { url: string; caBundle: string }) => Promise<void>,
): Promise<void> {
  const tls = selfSignedCertificate();
  const server = await startServerOnLabHost(({ url = '' }, body) => {
    const { apiVersion, kind, request } = fromJson<Review>(JSON.stringify(body));
    const [path = ''] = url.split('?');
    const response = { uid: request.uid, ...handlers[path]?.(request) };
    return { status: 200, body: { apiVersion, kind, response } };
  }, tls);
  const address = `https://${labHostAddress()}:${server.port}`;
  try {
    await use((path) => ({ url: `${address}${path}`, caBundle: Buffer.from(tls.cert).toString('base64') }));
  } finally {
    await server.stop();
  }
}

function selfSignedCertificate(): { cert: string; key: string } {
  const directory = mkdtempSync(join(tmpdir(), 'webhook-'));
  const [key, cert] = [join(directory, 'key.pem'), join(directory, 'cert.pem')];
  const keyFlags = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:P-256', '-nodes', '-keyout', key, '-out', cert];
  const subjectFlags = ['-subj', '/CN=webhook', '-addext', `subjectAltName=IP:${labHostAddress()}`];
  try {
    execFileSync('openssl', ['req', '-x509', ...keyFlags, '-days', '1', ...subjectFlags], { stdio: 'ignore' });
    return { cert: readFileSync(cert, 'utf8'), key: readFileSync(key, 'utf8') };
  } finally {
    rmSync(directory, { recursive: true });
  }
}

/** Adds a colour to every ConfigMap that has none. */
const addDefaultColour: WebhookHandler = ({ object }) => {
  const patch = [{ op: 'add', path: '/data', value: { ...object.data, colour: object.data?.['colour'] ?? 'red' } }];
  return { allowed: true, patchType: 'JSONPatch', patch: Buffer.from(JSON.stringify(patch)).toString('base64') };
};

const refuseRed: WebhookHandler = ({ object }) =>
  object.data?.['colour'] === 'red'
    ? { allowed: false, status: { code: 418, message: 'no more red' } }
    : { allowed: true, warnings: ['the colour is not the default'] };

const webhookConfig = (ns: CheckNamespace, clientConfig: { url: string; caBundle: string }) => ({
  name: 'colours.example.com',
  clientConfig,
  rules: [configMapCreateRule],
  ...inCheckNamespace(ns),
  matchConditions: [{ name: 'not-kube-root-ca', expression: "object.metadata.name != 'kube-root-ca.crt'" }],
  failurePolicy: 'Fail',
  sideEffects: 'None',
  timeoutSeconds: 30,
  admissionReviewVersions: ['v1'],
});

const dryRunCreateConfigMap = (ns: CheckNamespace, data: Record<string, string>) =>
  ns.api.request({
    method: 'POST',
    path: `/api/v1/namespaces/${ns.namespace}/configmaps?dryRun=All`,
    body: { metadata: { name: 'map' }, data },
  });

export const webhooks: Check[] = [
  {
    what: 'a mutating webhook changes a new object, and a validating webhook refuses the result with its own message',
    run: (ns) =>
      withWebhooks({ '/colour': addDefaultColour, '/validate': refuseRed }, async (clientConfigOf) => {
        const name = ns.uniqueName('colours');
        await ns.create('MutatingWebhookConfiguration', name, {
          webhooks: [webhookConfig(ns, clientConfigOf('/colour'))],
        });
        await until(
          'the mutating webhook adds a colour',
          async () => (await dryRunCreateConfigMap(ns, { size: '1' })).text.includes('"colour":"red"') || undefined,
          waitOptions,
        );
        await ns.create('ValidatingWebhookConfiguration', name, {
          webhooks: [webhookConfig(ns, clientConfigOf('/validate'))],
        });
        const refused = async () => {
          const { status, text } = await dryRunCreateConfigMap(ns, { size: '1' });
          return (status === 418 && text.includes('no more red')) || undefined;
        };
        await until('the validating webhook refuses the added colour', refused, waitOptions);
        const blue = await dryRunCreateConfigMap(ns, { colour: 'blue' });
        expect(blue.status).toBe(201);
        expect(String(blue.headers['warning'])).toContain('not the default');
      }),
  },
  {
    what: 'a conversion webhook converts custom resources between versions',
    run: (ns) =>
      withWebhooks({ '/convert': convertWidgets }, async (clientConfigOf) => {
        const path = await createWidgetCrd(ns, ['v1', 'v2']);
        const [, , group = ''] = path.split('/');
        const body = { apiVersion: `${group}/v1`, kind: 'Widget', metadata: { name: 'one' }, spec: { size: 2 } };
        expect((await ns.api.request({ method: 'POST', path, body })).status).toBe(201);
        const webhook = { clientConfig: clientConfigOf('/convert'), conversionReviewVersions: ['v1'] };
        await ns.patch('CustomResourceDefinition', `widgets.${group}`, {
          spec: { conversion: { strategy: 'Webhook', webhook } },
        });
        const v2Path = `${path.replace('/v1/', '/v2/')}/one`;
        await until(
          'the webhook converts the object to v2',
          async () => (await ns.api.request({ path: v2Path })).text.includes('"most":7') || undefined,
          waitOptions,
        );
        expect((await ns.api.request({ path: `${path}/one` })).text).toContain('"most":10');
      }),
  },
];

/** Conversion to v2 sets the Widget's field `spec.most` to 7, so the test can see that the webhook was called. */
const convertWidgets: WebhookHandler = ({ desiredAPIVersion, objects }) => ({
  result: { status: 'Success' },
  convertedObjects: objects.map((object) => ({
    ...object,
    apiVersion: desiredAPIVersion,
    ...(desiredAPIVersion.endsWith('/v2') && { spec: { size: 2, most: 7 } }),
  })),
});
