import { expect, test } from 'vitest';
import { discoveryOf, withMappings } from '../kubernetes/discovery.ts';
import { ApiRefusal, type ApiRequest } from '../kubernetes/request.ts';
import { applyResourceAt, deleteResourceAt } from './resources.ts';
import type { ApiServer } from '../kubernetes/servers.ts';

const customResource = {
  apiVersion: 'monitoring.example/v1',
  kind: 'Probe',
  metadata: { name: 'web', namespace: 'default' },
};
const mapping = { group: 'monitoring.example', version: 'v1', kind: 'Probe', resource: 'probes', namespaced: true };

/** A fake API server whose discovery lists no kinds. It serves an object only at the path `servedPath`. */
function fakeApiServer(mappings: (typeof mapping)[], servedPath?: string) {
  const requests: string[] = [];
  const send = async ({ method, path }: ApiRequest) => {
    if (path === servedPath) requests.push(`${method} ${path}`);
    if (path !== servedPath) throw new ApiRefusal(404, '404 page not found\n');
    return { metadata: { name: 'web', uid: '1', managedFields: [{ manager: 'cke', operation: 'Apply' }] } };
  };
  const discover = discoveryOf(send);
  return { requests, server: { send, discover, locate: withMappings(discover, mappings) } as unknown as ApiServer };
}

const path = '/apis/monitoring.example/v1/namespaces/default/probes/web';
const refused = { outcome: 'refused', because: 'the cluster does not know Probe of monitoring.example/v1' };

test('a kind that is missing from API discovery is located through trusted_rest_mappings', async () => {
  const { server, requests } = fakeApiServer([mapping], path);
  expect(await applyResourceAt(server, customResource)).toMatchObject({ outcome: 'applied', namespace: 'default' });
  await deleteResourceAt(server, {
    key: 'monitoring.example/Probe/default/web',
    apiVersion: customResource.apiVersion,
  });
  expect(requests).toEqual([`PATCH ${path}`, `GET ${path}`, `DELETE ${path}`]);
});

test('a CRD whose conditions are null is awaited until it is established', async () => {
  const spec = { group: 'monitoring.example', names: { kind: 'Probe' }, versions: [{ name: 'v1', served: true }] };
  const conditions = [null, null, [{ type: 'Established', status: 'True' }]];
  const send = async () => ({ metadata: { name: 'probes' }, spec, status: { conditions: conditions.shift() } });
  const locate: ApiServer['locate'] = async () => ({ plural: 'any', scope: 'cluster' });
  const crd = { apiVersion: 'apiextensions.k8s.io/v1', kind: 'CustomResourceDefinition', metadata: { name: 'probes' } };
  const result = await applyResourceAt({ address: '10.0.0.11', send, locate, discover: locate }, crd);
  expect([result.outcome, conditions]).toEqual(['applied', []]);
});

test.each([
  ['no mapping', []],
  ['a mapping for another version', [{ ...mapping, version: 'v2' }]],
  ['a mapping, but no CRD in the cluster', [mapping]],
])('with %s, the kind is reported as unknown', async (_what, mappings) => {
  expect(await applyResourceAt(fakeApiServer(mappings).server, customResource)).toEqual(refused);
});

test.each([
  [500, 'failed calling webhook', 'refused'],
  [500, '', 'refused'],
  [503, '500 requests are waiting', 'thrown'],
])('status %i with the message "%s" is %s', async (status, message, outcome) => {
  const send = () => Promise.reject(new ApiRefusal(status, JSON.stringify({ message })));
  const server = { ...fakeApiServer([mapping], path).server, send };
  expect(await applyResourceAt(server, customResource).catch(() => ({ outcome: 'thrown' }))).toMatchObject({ outcome });
});
