import { expect } from 'vitest';
import { until } from '../../support/harness.ts';
import type { Check } from './check.ts';
import { waitOptions } from './check-namespace.ts';
import type { CheckNamespace } from './check-namespace.ts';
import { pod, startPod, sleepContainer } from './pods.ts';

const deniedConfigMap = { data: { colour: 'red' } };

/** A selector that matches only objects in the check's namespace. */
export const inCheckNamespace = (ns: CheckNamespace) => ({
  namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': ns.namespace } },
});

export const configMapCreateRule = {
  apiGroups: [''],
  apiVersions: ['v1'],
  operations: ['CREATE'],
  resources: ['configmaps'],
};

export const admission: Check[] = [
  {
    what: 'a namespace that enforces the restricted Pod Security Standard admits only restricted pods',
    labels: { 'pod-security.kubernetes.io/enforce': 'restricted' },
    run: async (ns) => {
      const refused = await ns.createExpectingRefusal('Pod', 'plain', { spec: pod([sleepContainer()]) });
      expect(refused.message).toContain('violates PodSecurity "restricted:latest"');
      const securityContext = { runAsNonRoot: true, runAsUser: 1000, seccompProfile: { type: 'RuntimeDefault' } };
      const strict = sleepContainer({
        securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
      });
      await startPod(ns, 'strict', pod([strict], { securityContext }));
    },
  },
  {
    what: 'the baseline standard refuses hostNetwork and privileged pods; a standard in warn mode only warns',
    labels: { 'pod-security.kubernetes.io/enforce': 'baseline', 'pod-security.kubernetes.io/warn': 'restricted' },
    run: async (ns) => {
      for (const spec of [
        pod([sleepContainer()], { hostNetwork: true }),
        pod([sleepContainer({ securityContext: { privileged: true } })]),
      ])
        expect((await ns.createExpectingRefusal('Pod', 'host-access', { spec })).message).toContain(
          'violates PodSecurity "baseline:latest"',
        );
      const body = { metadata: { name: 'plain' }, spec: pod([sleepContainer()]) };
      const answer = await ns.api.request({ method: 'POST', path: `/api/v1/namespaces/${ns.namespace}/pods`, body });
      expect(answer.status).toBe(201);
      expect(String(answer.headers['warning'])).toContain('would violate PodSecurity');
    },
  },
  {
    what: 'a ValidatingAdmissionPolicy refuses objects according to its expression and its binding’s parameters',
    run: async (ns) => {
      const name = ns.uniqueName('colours');
      // Use a parameter kind that API servers watch anyway. For ConfigMaps, an API server would start a shared informer, and stop it when
      // the policy is deleted. If that informer has not synced by then, /readyz fails with informer-sync until the server is restarted.
      const paramKind = { apiVersion: 'v1', kind: 'ServiceAccount' };
      const validation = {
        expression:
          '!has(object.data) || !has(object.data.colour) || object.data.colour != params.metadata.labels.forbidden',
        messageExpression: "'not ' + object.data.colour",
      };
      const resourceRules = [configMapCreateRule];
      await ns.create('ValidatingAdmissionPolicy', name, {
        spec: { failurePolicy: 'Fail', paramKind, matchConstraints: { resourceRules }, validations: [validation] },
      });
      await ns.create('ServiceAccount', 'forbidden', { metadata: { labels: { forbidden: 'red' } } });
      const paramRef = { name: 'forbidden', namespace: ns.namespace, parameterNotFoundAction: 'Deny' };
      await ns.create('ValidatingAdmissionPolicyBinding', name, {
        spec: { policyName: name, validationActions: ['Deny'], paramRef, matchResources: inCheckNamespace(ns) },
      });
      await ns.untilRefused('ConfigMap', 'red', deniedConfigMap, 'not red');
      await ns.create('ConfigMap', 'fine', { data: { colour: 'blue' } });
    },
  },
  {
    what: 'an unreachable webhook blocks requests with failurePolicy Fail, but not with Ignore',
    run: async (ns) => {
      const webhook = (failurePolicy: string) => ({
        name: 'nobody.example.com',
        clientConfig: { service: { name: 'nobody', namespace: ns.namespace } },
        rules: [configMapCreateRule],
        ...inCheckNamespace(ns),
        failurePolicy,
        sideEffects: 'None',
        timeoutSeconds: 2,
        admissionReviewVersions: ['v1'],
      });
      const name = ns.uniqueName('hook');
      await ns.create('ValidatingWebhookConfiguration', name, { webhooks: [webhook('Fail')] });
      await ns.untilRefused('ConfigMap', 'red', deniedConfigMap, 'failed calling webhook');
      await ns.patch('ValidatingWebhookConfiguration', name, { webhooks: [webhook('Ignore')] });
      await until('accepted', () => ns.create('ConfigMap', 'red', deniedConfigMap), waitOptions);
    },
  },
  {
    what: 'system namespaces cannot be deleted, and nothing can be created in a missing or terminating namespace',
    run: async (ns) => {
      for (const name of ['default', 'kube-system'])
        expect((await ns.api.request({ method: 'DELETE', path: `/api/v1/namespaces/${name}` })).status).toBe(403);
      const createConfigMapIn = (name: string) =>
        ns.api.request({
          method: 'POST',
          path: `/api/v1/namespaces/${name}/configmaps`,
          body: { metadata: { name: 'a' } },
        });
      expect((await createConfigMapIn(ns.uniqueName('no'))).status).toBe(404);
      const terminating = ns.uniqueName('ending');
      await ns.create('Namespace', terminating, {});
      const withFinalizer = { metadata: { name: 'held', finalizers: ['example.com/hold'] } };
      const path = `/api/v1/namespaces/${terminating}/configmaps`;
      await ns.api.json({ method: 'POST', path, body: withFinalizer });
      await ns.remove('Namespace', terminating);
      const refused = await createConfigMapIn(terminating);
      expect([refused.status, refused.text.includes('being terminated')]).toEqual([403, true]);
      const removeFinalizers = { metadata: { finalizers: null } };
      await ns.api.json({
        method: 'PATCH',
        path: `${path}/held`,
        body: removeFinalizers,
        contentType: 'application/merge-patch+json',
      });
      await until('the namespace is gone', () => ns.gone('Namespace', terminating), waitOptions);
    },
  },
  {
    what: 'a Service with externalIPs is refused',
    run: async (ns) => {
      const refused = await ns.createExpectingRefusal('Service', 'external-ips', {
        spec: { externalIPs: ['192.0.2.1'], ports: [{ port: 80 }] },
      });
      expect(refused.message).toContain('Use of external IPs is denied');
    },
  },
];
