import { describe, expect, test } from 'vitest';
import type { KubernetesObject } from '../kubernetes-object.ts';
import { withCaBundle, wantsCaInjection } from './ca-injection.ts';

const objectOf = (kind: string, rest: Partial<KubernetesObject>, annotations: Record<string, string> = {}) => ({
  apiVersion: 'v1',
  kind,
  metadata: { name: 'it', annotations },
  ...rest,
});

const service = { name: 'server', namespace: 'default' };
const inject = { 'cke.cybozu.com/inject-cacert': 'true' };

test.each([
  ['ValidatingWebhookConfiguration', inject, true],
  ['MutatingWebhookConfiguration', inject, true],
  ['MutatingWebhookConfiguration', {}, false],
  ['APIService', inject, true],
  ['APIService', { 'cke.cybozu.com/inject-cacert': 'false' }, false],
  ['CustomResourceDefinition', inject, true],
  ['ConfigMap', inject, false],
  ['constructor', inject, false],
])('%s with %o wants our CA: %s', (kind, annotations, wanted) => {
  expect(wantsCaInjection(objectOf(kind, {}, annotations))).toBe(wanted);
});

describe('our CA bundle is injected', () => {
  test('into each webhook, keeping the rest of its clientConfig', () => {
    const hook = { name: 'a', clientConfig: { service } };
    const bare = { name: 'b' };
    const { webhooks } = withCaBundle(objectOf('MutatingWebhookConfiguration', { webhooks: [hook, bare] }), 'Q0E=');
    expect(webhooks).toEqual([
      { name: 'a', clientConfig: { service, caBundle: 'Q0E=' } },
      { name: 'b', clientConfig: { caBundle: 'Q0E=' } },
    ]);
  });

  test('into an APIService, replacing any existing bundle', () => {
    const spec = { group: 'shop.example.com', version: 'v1', service, caBundle: 'b2xk' };
    expect(withCaBundle(objectOf('APIService', { spec }), 'Q0E=')['spec']).toEqual({ ...spec, caBundle: 'Q0E=' });
  });

  test('into the conversion webhook of a CustomResourceDefinition, if it has one', () => {
    const conversion = {
      strategy: 'Webhook',
      webhook: { clientConfig: { service }, conversionReviewVersions: ['v1'] },
    };
    const webhook = { clientConfig: { service, caBundle: 'Q0E=' }, conversionReviewVersions: ['v1'] };
    const converted = withCaBundle(objectOf('CustomResourceDefinition', { spec: { group: 'g', conversion } }), 'Q0E=');
    expect(converted['spec']).toEqual({ group: 'g', conversion: { strategy: 'Webhook', webhook } });
    const plain = objectOf('CustomResourceDefinition', { spec: { group: 'g', conversion: { strategy: 'None' } } });
    expect(withCaBundle(plain, 'Q0E=')).toEqual(plain);
  });
});
