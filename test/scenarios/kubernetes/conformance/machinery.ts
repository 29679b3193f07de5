import { expect } from 'vitest';
import { fromJson } from '../../support/json.ts';
import type { Check } from './check.ts';
import type { Kinds } from './kinds.ts';
import { waitOptions } from './check-namespace.ts';
import type { CheckNamespace } from './check-namespace.ts';
import { appSelector, sleepContainer, template } from './pods.ts';

interface Event {
  type: string;
  object: { metadata: { name: string; resourceVersion: string } };
}

/** Watches `path` while `act` makes changes, and returns the events once there are `count` of them. */
async function collectWatchEvents(
  ns: CheckNamespace,
  path: string,
  act: () => Promise<unknown>,
  count: number,
): Promise<Event[]> {
  const linesOf = (text: string) => text.split('\n').slice(0, -1);
  const watching = ns.api.request({
    path: `${path}&watch=true&timeoutSeconds=${waitOptions.seconds}`,
    stopWhen: (text) => linesOf(text).length >= count,
  });
  const [{ text }] = await Promise.all([watching, act()]);
  const events = linesOf(text).map((line) => fromJson<Event>(line));
  expect(events.length, text).toBeGreaterThanOrEqual(count);
  return events;
}

const configMapsPath = (ns: CheckNamespace, suffix = '') => `/api/v1/namespaces/${ns.namespace}/configmaps${suffix}`;

const serverSideApply = (ns: CheckNamespace, manager: string, data: Record<string, string>, extraQuery = '') =>
  ns.api.request({
    method: 'PATCH',
    path: configMapsPath(ns, `/shared?fieldManager=${manager}${extraQuery}`),
    body: { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: 'shared' }, data },
    contentType: 'application/apply-patch+yaml',
  });

export const apiMachineryChecks: Check[] = [
  {
    what: 'server-side apply: changing another field manager’s field conflicts unless forced, and omitting a field removes it',
    run: async (ns) => {
      expect((await serverSideApply(ns, 'one', { a: '1', b: '1' })).status).toBe(201);
      const conflict = await serverSideApply(ns, 'two', { a: '2' });
      expect([conflict.status, conflict.text.includes('.data.a')]).toEqual([409, true]);
      expect((await serverSideApply(ns, 'two', { a: '2' }, '&force=true')).status).toBe(200);
      expect((await serverSideApply(ns, 'one', {})).status).toBe(200);
      expect((await ns.read('ConfigMap', 'shared')).data).toEqual({ a: '2' });
    },
  },
  {
    what: 'an update with a stale resourceVersion conflicts; JSON, merge and strategic merge patches work',
    run: async (ns) => {
      const created = await ns.create('ConfigMap', 'map', { data: { a: '1', b: '1' } });
      await ns.patch('ConfigMap', 'map', [{ op: 'replace', path: '/data/a', value: '2' }], 'json');
      await ns.patch('ConfigMap', 'map', { data: { b: null } });
      const staleUpdate = await ns.api.request({
        method: 'PUT',
        path: configMapsPath(ns, '/map'),
        body: Object.assign(created, { data: {} }),
      });
      expect(staleUpdate.status).toBe(409);
      expect((await ns.read('ConfigMap', 'map')).data).toEqual({ a: '2' });
      await ns.create('Deployment', 'web', {
        spec: {
          replicas: 0,
          selector: appSelector('web'),
          template: template('web', [sleepContainer(), sleepContainer({ name: 'two' })]),
        },
      });
      const containers = [{ name: 'two', env: [{ name: 'A', value: '1' }] }];
      const { spec } = await ns.patch(
        'Deployment',
        'web',
        { spec: { template: { spec: { containers } } } },
        'strategic-merge',
      );
      expect(spec?.template.spec?.containers.map(({ name }) => name)).toEqual(['main', 'two']);
    },
  },
  {
    what: 'a dry run changes nothing; strict validation refuses an unknown field',
    run: async (ns) => {
      const post = (query: string, body: object) =>
        ns.api.request({ method: 'POST', path: configMapsPath(ns, query), body });
      const map = { metadata: { name: 'dry' } };
      expect((await post('?dryRun=All', map)).status).toBe(201);
      expect((await ns.api.request({ path: configMapsPath(ns, '/dry') })).status).toBe(404);
      const strict = await post('?fieldValidation=Strict', { ...map, colour: 'red' });
      expect([strict.status, strict.text.includes('unknown field')]).toEqual([400, true]);
      const lax = await post('?fieldValidation=Warn', { ...map, colour: 'red' });
      expect([lax.status, String(lax.headers['warning']).includes('unknown field')]).toEqual([201, true]);
    },
  },
  {
    what: 'lists can be paginated and filtered by label and field; a collection can be deleted by label',
    run: async (ns) => {
      for (const name of ['a', 'b', 'c', 'd']) {
        const labels = { half: name < 'c' ? 'first' : 'second' };
        await ns.create('ConfigMap', name, { metadata: { labels } });
      }
      const page = (query: string) =>
        ns.api.json<{ items: Kinds['ConfigMap'][]; metadata: { continue?: string } }>({
          path: configMapsPath(ns, query),
        });
      const namesOf = ({ items }: { items: Kinds['ConfigMap'][] }) => items.map(({ metadata }) => metadata?.name);
      const first = await page('?limit=2&labelSelector=half');
      expect(namesOf(first)).toEqual(['a', 'b']);
      const next = encodeURIComponent(first.metadata.continue ?? '');
      expect(namesOf(await page(`?limit=2&labelSelector=half&continue=${next}`))).toEqual(['c', 'd']);
      expect(namesOf(await page('?labelSelector=half%20notin%20(first),half'))).toEqual(['c', 'd']);
      expect(namesOf(await page('?fieldSelector=metadata.name%3Db'))).toEqual(['b']);
      await ns.api.json({ method: 'DELETE', path: configMapsPath(ns, '?labelSelector=half%3Dfirst') });
      expect(namesOf(await page('?labelSelector=half'))).toEqual(['c', 'd']);
    },
  },
  {
    what: 'a watch reports every change in order, and can resume from an earlier resourceVersion',
    run: async (ns) => {
      const change = async () => {
        await ns.create('ConfigMap', 'seen', { data: { a: '1' } });
        await ns.patch('ConfigMap', 'seen', { data: { a: '2' } });
        await ns.remove('ConfigMap', 'seen');
        await ns.create('ConfigMap', 'seen', {});
      };
      const path = configMapsPath(ns, '?fieldSelector=metadata.name%3Dseen');
      // Without a resourceVersion, a watch that is served late would start from the state at that time and miss changes.
      const pathFrom = (version: string | undefined) => `${path}&resourceVersion=${version}`;
      const list = await ns.api.json<{ metadata: { resourceVersion: string } }>({ path });
      const events = await collectWatchEvents(ns, pathFrom(list.metadata.resourceVersion), change, 4);
      expect(events.map(({ type }) => type)).toEqual(['ADDED', 'MODIFIED', 'DELETED', 'ADDED']);
      const later = await collectWatchEvents(
        ns,
        pathFrom(events[0]?.object.metadata.resourceVersion),
        async () => {},
        3,
      );
      expect(later.map(({ type }) => type)).toEqual(['MODIFIED', 'DELETED', 'ADDED']);
    },
  },
  {
    what: 'events report that a pod was scheduled, created and started',
    run: async (ns) => {
      await ns.create('Pod', 'told', { spec: { containers: [sleepContainer()], terminationGracePeriodSeconds: 0 } });
      for (const reason of ['Scheduled', 'Created', 'Started']) await ns.untilEvent('told', `${reason}: `);
    },
  },
  {
    what: 'the API server serves discovery, OpenAPI schemas and tables, and names the FlowSchema of a request',
    run: async (ns) => {
      const { paths } = await ns.api.json<{ paths: Record<string, unknown> }>({ path: '/openapi/v3' });
      expect(Object.keys(paths)).toEqual(expect.arrayContaining(['api/v1', 'apis/apps/v1', 'apis/batch/v1']));
      const { groups } = await ns.api.json<{ groups: { name: string }[] }>({ path: '/apis' });
      expect(groups.map(({ name }) => name)).toEqual(expect.arrayContaining(['apps', 'batch', 'policy']));
      const Accept = 'application/json;as=Table;v=v1;g=meta.k8s.io';
      const answer = await ns.api.request({ path: configMapsPath(ns), headers: { Accept } });
      const table = fromJson<{ kind: string; columnDefinitions: { name: string }[] }>(answer.text);
      expect([table.kind, table.columnDefinitions.map(({ name }) => name)]).toEqual(['Table', ['Name', 'Data', 'Age']]);
      expect(answer.headers['x-kubernetes-pf-flowschema-uid']).toMatch(/[0-9a-f-]{36}/u);
    },
  },
];
