import { expect } from 'vitest';
import { fromJson } from '../../support/json.ts';
import { until } from '../../support/harness.ts';
import type { Answer } from './api.ts';
import type { Check } from './check.ts';
import { waitOptions } from './check-namespace.ts';
import type { CheckNamespace } from './check-namespace.ts';

interface Widget {
  apiVersion?: string;
  metadata: { name: string; generation?: number };
  spec: Record<string, unknown>;
  status?: Record<string, unknown>;
}

const schema = {
  type: 'object',
  properties: {
    spec: {
      type: 'object',
      required: ['size'],
      'x-kubernetes-validations': [{ rule: 'self.size <= self.most', message: 'larger than most' }],
      properties: {
        size: { type: 'integer', minimum: 1 },
        most: { type: 'integer', default: 10 },
        replicas: { type: 'integer', default: 1 },
      },
    },
    status: { type: 'object', properties: { replicas: { type: 'integer' } } },
  },
};

/** Creates a CustomResourceDefinition with these versions in the check's own API group. Returns the API path of its objects. */
export async function createWidgetCrd(ns: CheckNamespace, versions = ['v1']): Promise<string> {
  const group = `${ns.namespace}.example.com`;
  const names = { plural: 'widgets', singular: 'widget', kind: 'Widget', shortNames: ['wd'] };
  const version = (name: string, index: number) => ({
    name,
    served: true,
    storage: index === 0,
    schema: { openAPIV3Schema: schema },
    subresources: { status: {}, scale: { specReplicasPath: '.spec.replicas', statusReplicasPath: '.status.replicas' } },
    additionalPrinterColumns: [{ name: 'Size', type: 'integer', jsonPath: '.spec.size' }],
  });
  const name = `widgets.${group}`;
  await ns.create('CustomResourceDefinition', name, {
    spec: { group, scope: 'Namespaced', names, versions: versions.map(version) },
  });
  const established = (conditions: { type: string; status: string }[] = []) =>
    conditions.some(({ type, status }) => type === 'Established' && status === 'True');
  await ns.untilIs('CustomResourceDefinition', name, 'established', ({ status }) => established(status?.conditions));
  const path = `/apis/${group}/v1/namespaces/${ns.namespace}/widgets`;
  await until('served', async () => (await ns.api.request({ path })).status === 200 || undefined, waitOptions);
  return path;
}

function createWidget(ns: CheckNamespace, path: string, name: string, spec: object): Promise<Answer> {
  const [, , group = '', version = ''] = path.split('/');
  const body = { apiVersion: `${group}/${version}`, kind: 'Widget', metadata: { name }, spec };
  return ns.api.request({ method: 'POST', path, body });
}

/**
 * Waits until kubectl's output matches `wanted`. kubectl relies on discovery and OpenAPI, and a new kind appears there only some time
 * after the API server starts serving the kind.
 */
async function untilKubectl(ns: CheckNamespace, args: string[], wanted: RegExp): Promise<void> {
  const outputMatches = async () => {
    const { stdout, stderr } = await ns.kubectl(...args);
    if (wanted.test(stdout)) return true;
    throw new Error(`it prints ${stdout}${stderr}`);
  };
  await until(`kubectl ${args.join(' ')}`, outputMatches, waitOptions);
}

export const crdChecks: Check[] = [
  {
    what: 'custom resources are validated, defaulted, and pruned of fields that are not in their schema',
    run: async (ns) => {
      const path = await createWidgetCrd(ns);
      const bad = await createWidget(ns, path, 'bad', { size: 0 });
      expect([bad.status, bad.text.includes('greater than or equal to 1')]).toEqual([422, true]);
      expect((await createWidget(ns, path, 'worse', { size: 11 })).text).toContain('larger than most');
      const good = fromJson<Widget>((await createWidget(ns, path, 'good', { size: 2, colour: 'red' })).text);
      expect(good.spec).toEqual({ size: 2, most: 10, replicas: 1 });
    },
  },
  {
    what: 'a custom resource has a status subresource, can be scaled with kubectl, and shows its printer columns',
    run: async (ns) => {
      const path = await createWidgetCrd(ns);
      await createWidget(ns, path, 'good', { size: 2 });
      const merge = (subresource: string, body: object) =>
        ns.api.json<Widget>({
          method: 'PATCH',
          path: `${path}/good${subresource}`,
          body,
          contentType: 'application/merge-patch+json',
        });
      await merge('', { status: { replicas: 7 } });
      expect((await ns.api.json<Widget>({ path: `${path}/good` })).status).toBeUndefined();
      const { metadata } = await merge('/status', { status: { replicas: 7 }, spec: { size: 3 } });
      expect(metadata.generation).toBe(1);
      const crdName = `widgets.${ns.namespace}.example.com`;
      await untilKubectl(ns, ['scale', crdName, 'good', '--replicas=4'], /scaled/u);
      const { spec, status } = await ns.api.json<Widget>({ path: `${path}/good` });
      expect([spec, status]).toEqual([{ size: 2, most: 10, replicas: 4 }, { replicas: 7 }]);
      await untilKubectl(ns, ['get', crdName], /^NAME\s+SIZE\ngood\s+2\n/u);
      await untilKubectl(ns, ['explain', `${crdName}.spec.size`], /<integer>/u);
    },
  },
  {
    what: 'two versions of a custom resource serve the same objects, and deleting the CRD removes the objects',
    run: async (ns) => {
      const path = await createWidgetCrd(ns, ['v1', 'v2']);
      await createWidget(ns, path, 'good', { size: 2 });
      const v2Path = path.replace('/v1/', '/v2/');
      const readApiVersion = async () => (await ns.api.json<Widget>({ path: `${v2Path}/good` })).apiVersion;
      expect(await until('the other version', readApiVersion, waitOptions)).toBe(`${ns.namespace}.example.com/v2`);
      const name = `widgets.${ns.namespace}.example.com`;
      await ns.remove('CustomResourceDefinition', name);
      await until('the definition is gone', () => ns.gone('CustomResourceDefinition', name), waitOptions);
      await until(
        'the custom resource is no longer served',
        async () => (await ns.api.request({ path })).status === 404 || undefined,
        waitOptions,
      );
    },
  },
];
