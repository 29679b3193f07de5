import { expect } from 'vitest';
import { until } from '../story.ts';
import type { Check } from './check.ts';
import { patience } from './check-namespace.ts';
import type { CheckNamespace } from './check-namespace.ts';
import { pod, startPod, sleepContainer } from './pods.ts';

const deniedMap = { data: { colour: 'red' } };

/** A selector that matches only objects in the check's namespace. */
export const inCheckNamespace = (place: CheckNamespace) => ({
  namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': place.namespace } },
});

export const configMapCreateRule = {
  apiGroups: [''],
  apiVersions: ['v1'],
  operations: ['CREATE'],
  resources: ['configmaps'],
};

export const admission: Check[] = [
  {
    what: 'a namespace that enforces the restricted standard admits only restricted pods',
    labels: { 'pod-security.kubernetes.io/enforce': 'restricted' },
    run: async (place) => {
      const refused = await place.refusal('Pod', 'plain', { spec: pod([sleepContainer()]) });
      expect(refused.message).toContain('violates PodSecurity "restricted:latest"');
      const securityContext = { runAsNonRoot: true, runAsUser: 1000, seccompProfile: { type: 'RuntimeDefault' } };
      const strict = sleepContainer({
        securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ['ALL'] } },
      });
      await startPod(place, 'strict', pod([strict], { securityContext }));
    },
  },
  {
    what: 'the baseline standard refuses hostNetwork and privileged pods; a standard in warn mode only warns',
    labels: { 'pod-security.kubernetes.io/enforce': 'baseline', 'pod-security.kubernetes.io/warn': 'restricted' },
    run: async (place) => {
      for (const spec of [
        pod([sleepContainer()], { hostNetwork: true }),
        pod([sleepContainer({ securityContext: { privileged: true } })]),
      ])
        expect((await place.refusal('Pod', 'near', { spec })).message).toContain(
          'violates PodSecurity "baseline:latest"',
        );
      const body = { metadata: { name: 'plain' }, spec: pod([sleepContainer()]) };
      const answer = await place.api.ask({ method: 'POST', path: `/api/v1/namespaces/${place.namespace}/pods`, body });
      expect(answer.status).toBe(201);
      expect(String(answer.headers['warning'])).toContain('would violate PodSecurity');
    },
  },
  {
    what: 'a ValidatingAdmissionPolicy refuses objects according to its expression and its binding’s parameters',
    run: async (place) => {
      const name = place.named('colours');
      // Use a parameter kind that API servers watch anyway. For ConfigMaps, an API server would start a shared informer, and stop it when
      // the policy is deleted. If that informer has not synced by then, /readyz fails with informer-sync until the server is restarted.
      const paramKind = { apiVersion: 'v1', kind: 'ServiceAccount' };
      const validation = {
        expression:
          '!has(object.data) || !has(object.data.colour) || object.data.colour != params.metadata.labels.forbidden',
        messageExpression: "'not ' + object.data.colour",
      };
      const resourceRules = [configMapCreateRule];
      await place.create('ValidatingAdmissionPolicy', name, {
        spec: { failurePolicy: 'Fail', paramKind, matchConstraints: { resourceRules }, validations: [validation] },
      });
      await place.create('ServiceAccount', 'forbidden', { metadata: { labels: { forbidden: 'red' } } });
      const paramRef = { name: 'forbidden', namespace: place.namespace, parameterNotFoundAction: 'Deny' };
      await place.create('ValidatingAdmissionPolicyBinding', name, {
        spec: { policyName: name, validationActions: ['Deny'], paramRef, matchResources: inCheckNamespace(place) },
      });
      await place.untilRefused('ConfigMap', 'red', deniedMap, 'not red');
      await place.create('ConfigMap', 'fine', { data: { colour: 'blue' } });
    },
  },
  {
    what: 'an unreachable webhook blocks requests with failurePolicy Fail, but not with Ignore',
    run: async (place) => {
      const webhook = (failurePolicy: string) => ({
        name: 'nobody.example.com',
        clientConfig: { service: { name: 'nobody', namespace: place.namespace } },
        rules: [configMapCreateRule],
        ...inCheckNamespace(place),
        failurePolicy,
        sideEffects: 'None',
        timeoutSeconds: 2,
        admissionReviewVersions: ['v1'],
      });
      const name = place.named('hook');
      await place.create('ValidatingWebhookConfiguration', name, { webhooks: [webhook('Fail')] });
      await place.untilRefused('ConfigMap', 'red', deniedMap, 'failed calling webhook');
      await place.patch('ValidatingWebhookConfiguration', name, { webhooks: [webhook('Ignore')] });
      await until('accepted', () => place.create('ConfigMap', 'red', deniedMap), patience);
    },
  },
  {
    what: 'system namespaces cannot be deleted, and nothing can be created in a missing or terminating namespace',
    run: async (place) => {
      for (const name of ['default', 'kube-system'])
        expect((await place.api.ask({ method: 'DELETE', path: `/api/v1/namespaces/${name}` })).status).toBe(403);
      const inside = (name: string) =>
        place.api.ask({
          method: 'POST',
          path: `/api/v1/namespaces/${name}/configmaps`,
          body: { metadata: { name: 'a' } },
        });
      expect((await inside(place.named('no'))).status).toBe(404);
      const ending = place.named('ending');
      await place.create('Namespace', ending, {});
      const held = { metadata: { name: 'held', finalizers: ['example.com/hold'] } };
      const path = `/api/v1/namespaces/${ending}/configmaps`;
      await place.api.json({ method: 'POST', path, body: held });
      await place.remove('Namespace', ending);
      const refused = await inside(ending);
      expect([refused.status, refused.text.includes('being terminated')]).toEqual([403, true]);
      const free = { metadata: { finalizers: null } };
      await place.api.json({
        method: 'PATCH',
        path: `${path}/held`,
        body: free,
        contentType: 'application/merge-patch+json',
      });
      await until('it has ended', () => place.gone('Namespace', ending), patience);
    },
  },
  {
    what: 'a Service with externalIPs is refused',
    run: async (place) => {
      const refused = await place.refusal('Service', 'greedy', {
        spec: { externalIPs: ['192.0.2.1'], ports: [{ port: 80 }] },
      });
      expect(refused.message).toContain('Use of external IPs is denied');
    },
  },
];
