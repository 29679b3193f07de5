import type { V1TokenReview } from '@kubernetes/client-node';
import { expect } from 'vitest';
import { fromJson } from '../../support/json.ts';
import { until } from '../../support/harness.ts';
import type { Check } from './check.ts';
import { waitOptions } from './check-namespace.ts';
import type { CheckNamespace } from './check-namespace.ts';
import { runPodToCompletion, pod, startPod, shellContainer, sleepContainer } from './pods.ts';

const accountDirectory = '/var/run/secrets/kubernetes.io/serviceaccount';
const readPods = { apiGroups: [''], resources: ['pods'], verbs: ['get', 'list'] };
const rbac = 'rbac.authorization.k8s.io';

async function tokenOf(ns: CheckNamespace, account: string, spec: object = {}): Promise<string> {
  const body = { apiVersion: 'authentication.k8s.io/v1', kind: 'TokenRequest', spec };
  const { status } = await ns.post<{ status: { token: string } }>('ServiceAccount', account, 'token', body);
  return status.token;
}

async function review(ns: CheckNamespace, token: string, audiences?: string[]): Promise<V1TokenReview['status']> {
  const spec = { token, ...(audiences && { audiences }) };
  const body = { apiVersion: 'authentication.k8s.io/v1', kind: 'TokenReview', spec };
  const path = '/apis/authentication.k8s.io/v1/tokenreviews';
  return (await ns.api.json<V1TokenReview>({ method: 'POST', path, body })).status;
}

const podsPath = (ns: CheckNamespace) => `/api/v1/namespaces/${ns.namespace}/pods`;

/** The HTTP status of a request made with this token. */
const statusWith = async (ns: CheckNamespace, token: string, path = podsPath(ns)) =>
  (await ns.api.request({ path, token })).status;

/** Binds a ServiceAccount to a Role or ClusterRole within the check's namespace. */
const bind = (ns: CheckNamespace, account: string, kind: 'Role' | 'ClusterRole', name: string) =>
  ns.create('RoleBinding', `${account}-${name}`, {
    roleRef: { apiGroup: rbac, kind, name },
    subjects: [{ kind: 'ServiceAccount', name: account, namespace: ns.namespace }],
  });

/** Headers that impersonate another user. */
const impersonationHeaders = (user: string, ...groups: string[]) => ({
  'Impersonate-User': user,
  ...(groups[0] !== undefined && { 'Impersonate-Group': groups[0] }),
});

export const access: Check[] = [
  {
    what: 'a ServiceAccount may do nothing until a Role is bound to it, and then only what the Role allows',
    run: async (ns) => {
      await ns.create('ServiceAccount', 'reader', {});
      const token = await tokenOf(ns, 'reader');
      expect(await statusWith(ns, token)).toBe(403);
      await ns.create('Role', 'read-pods', { rules: [readPods] });
      await bind(ns, 'reader', 'Role', 'read-pods');
      await until(
        'the account may list pods',
        async () => (await statusWith(ns, token)) === 200 || undefined,
        waitOptions,
      );
      expect(await statusWith(ns, token, '/api/v1/namespaces/kube-system/pods')).toBe(403);
      const deletion = await ns.api.request({ method: 'DELETE', path: `${podsPath(ns)}/any`, token });
      expect(deletion.status).toBe(403);
      await ns.remove('RoleBinding', 'reader-read-pods');
      await until(
        'the account may no longer list pods',
        async () => (await statusWith(ns, token)) === 403 || undefined,
        waitOptions,
      );
    },
  },
  {
    what: 'a ClusterRole aggregates other ClusterRoles by label, and the view role cannot read Secrets',
    run: async (ns) => {
      const name = ns.uniqueName('all');
      const matchLabels = { [`check.example.com/${ns.namespace}`]: 'yes' };
      await ns.create('ClusterRole', name, { aggregationRule: { clusterRoleSelectors: [{ matchLabels }] } });
      await ns.create('ClusterRole', ns.uniqueName('part'), { metadata: { labels: matchLabels }, rules: [readPods] });
      await ns.untilIs('ClusterRole', name, 'aggregated', ({ rules }) => rules?.[0]?.resources?.[0] === 'pods');
      await ns.create('ServiceAccount', 'viewer', {});
      await bind(ns, 'viewer', 'ClusterRole', 'view');
      const token = await tokenOf(ns, 'viewer');
      await until(
        'the account may list pods',
        async () => (await statusWith(ns, token)) === 200 || undefined,
        waitOptions,
      );
      expect(await statusWith(ns, token, `/api/v1/namespaces/${ns.namespace}/secrets`)).toBe(403);
    },
  },
  {
    what: 'an account cannot grant a permission that it does not have',
    run: async (ns) => {
      await ns.create('Role', 'roles', { rules: [{ apiGroups: [rbac], resources: ['roles'], verbs: ['create'] }] });
      await ns.create('ServiceAccount', 'clerk', {});
      await bind(ns, 'clerk', 'Role', 'roles');
      const token = await tokenOf(ns, 'clerk');
      const body = { metadata: { name: 'more' }, rules: [readPods] };
      const path = `/apis/${rbac}/v1/namespaces/${ns.namespace}/roles`;
      const isRefused = async () => {
        const { status, text } = await ns.api.request({ method: 'POST', path, body, token });
        return status === 403 && text.includes('attempting to grant RBAC permissions') ? true : undefined;
      };
      await until('refused as an escalation', isRefused, waitOptions);
    },
  },
  {
    what: 'a SubjectAccessReview reports what a user may do; an administrator may impersonate a user',
    run: async (ns) => {
      const spec = { user: 'alice', resourceAttributes: { namespace: ns.namespace, verb: 'get', resource: 'pods' } };
      const path = '/apis/authorization.k8s.io/v1/subjectaccessreviews';
      const reviewAccess = () =>
        ns.api.json<{ status: { allowed: boolean } }>({ method: 'POST', path, body: { spec } });
      expect((await reviewAccess()).status.allowed).toBe(false);
      await ns.create('Role', 'read-pods', { rules: [readPods] });
      await ns.create('RoleBinding', 'alice', {
        roleRef: { apiGroup: rbac, kind: 'Role', name: 'read-pods' },
        subjects: [{ kind: 'User', name: 'alice', apiGroup: rbac }],
      });
      await until('alice may get pods', async () => (await reviewAccess()).status.allowed || undefined, waitOptions);
      expect((await ns.api.request({ path: podsPath(ns), headers: impersonationHeaders('alice') })).status).toBe(200);
      expect((await ns.api.request({ path: '/api/v1/nodes', headers: impersonationHeaders('alice') })).status).toBe(
        403,
      );
    },
  },
  {
    what: 'a bound token is valid only for its audience, and becomes invalid when its pod is deleted',
    run: async (ns) => {
      await startPod(ns, 'holder', pod([sleepContainer()]));
      const boundObjectRef = { apiVersion: 'v1', kind: 'Pod', name: 'holder' };
      const token = await tokenOf(ns, 'default', { audiences: ['shop'], expirationSeconds: 900, boundObjectRef });
      const claims = Buffer.from(token.split('.')[1] ?? '', 'base64url').toString();
      expect(claims).toContain('"pod":{"name":"holder"');
      const accepted = await review(ns, token, ['shop']);
      expect(accepted?.user?.username).toBe(`system:serviceaccount:${ns.namespace}:default`);
      expect((await review(ns, token))?.authenticated ?? false).toBe(false);
      expect(await statusWith(ns, token), 'the API server is not the token’s audience').toBe(401);
      await ns.remove('Pod', 'holder');
      const invalid = async () => !((await review(ns, token, ['shop']))?.authenticated ?? false) || undefined;
      await until('the deleted pod’s token is invalid', invalid, waitOptions);
    },
  },
  {
    what: 'a pod gets a token that the API server accepts, and the CA certificate that verifies the API server',
    run: async (ns) => {
      await ns.create('Role', 'read-pods', { rules: [readPods] });
      await bind(ns, 'default', 'Role', 'read-pods');
      const script = `cd ${accountDirectory}; ls; cat namespace; echo; cat token; echo; cat ca.crt`;
      const { log } = await runPodToCompletion(ns, 'asks', pod([shellContainer(script)]));
      const [firstFile, , , namespace, token = '', ...caLines] = log.trim().split('\n');
      expect([firstFile, namespace]).toEqual(['ca.crt', ns.namespace]);
      const claims = Buffer.from(token.split('.')[1] ?? '', 'base64url').toString();
      expect(claims).toContain('"iss":"https://kubernetes.default.svc.cluster.local"');
      const published = (await ns.read('ConfigMap', 'kube-root-ca.crt')).data?.['ca.crt'];
      expect(caLines.join('\n')).toBe(published?.trim());
      await until(
        'the account may list pods',
        async () => (await statusWith(ns, token)) === 200 || undefined,
        waitOptions,
      );
    },
  },
  {
    what: 'automountServiceAccountToken false: a pod has no token',
    run: async (ns) => {
      const spec = pod([shellContainer(`ls ${accountDirectory} 2>&1 || true`)], {
        automountServiceAccountToken: false,
      });
      expect((await runPodToCompletion(ns, 'without', spec)).log).toContain('No such file or directory');
      // Use a new account, because an API server may not have seen a change to an existing account yet.
      await ns.create('ServiceAccount', 'tokenless', { automountServiceAccountToken: false });
      await startPod(ns, 'neither', pod([sleepContainer()], { serviceAccountName: 'tokenless' }));
      expect((await ns.read('Pod', 'neither')).spec?.volumes ?? []).toEqual([]);
    },
  },
  {
    what: 'OIDC discovery publishes the token issuer and its keys for external verifiers',
    run: async (ns) => {
      const discovery = await ns.api.json<{ issuer: string; jwks_uri: string }>({
        path: '/.well-known/openid-configuration',
      });
      expect(discovery.issuer).toBe('https://kubernetes.default.svc.cluster.local');
      const { keys } = await ns.api.json<{ keys: { kid: string }[] }>({
        path: new URL(discovery.jwks_uri).pathname,
        headers: { Accept: 'application/jwk-set+json' },
      });
      const [header = ''] = (await tokenOf(ns, 'default')).split('.');
      const { kid } = fromJson<{ kid: string }>(Buffer.from(header, 'base64url').toString());
      expect(keys.map((key) => key.kid)).toContain(kid);
    },
  },
  {
    what: 'an anonymous client can check the health of the API server, and nothing else',
    run: async (ns) => {
      expect(await statusWith(ns, '', '/readyz')).toBe(200);
      for (const path of ['/version', '/api', '/openapi/v2']) expect(await statusWith(ns, '', path)).toBe(401);
      expect([401, 403]).toContain(await statusWith(ns, ''));
      expect(await statusWith(ns, 'not-a-token')).toBe(401);
    },
  },
  {
    what: 'a kubelet’s permissions are limited to its own node',
    run: async (ns) => {
      const kubeletHeaders = impersonationHeaders('system:node:worker-1', 'system:nodes');
      const labelNode = async (node: string) => {
        const body = { metadata: { labels: { 'example.com/from-kubelet': 'yes' } } };
        const request = { method: 'PATCH', path: `/api/v1/nodes/${node}?dryRun=All`, body } as const;
        return (
          await ns.api.request({ ...request, contentType: 'application/merge-patch+json', headers: kubeletHeaders })
        ).status;
      };
      expect(await labelNode('worker-1')).toBe(200);
      expect(await labelNode('worker-2')).toBe(403);
      await ns.create('Secret', 'unused', { stringData: { a: 'b' } });
      const path = `/api/v1/namespaces/${ns.namespace}/secrets/unused`;
      expect((await ns.api.request({ path, headers: kubeletHeaders })).status).toBe(403);
    },
  },
];
