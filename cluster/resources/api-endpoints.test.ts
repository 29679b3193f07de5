import { expect, test } from 'vitest';
import { apiEndpointsObject, apiEndpointSlice } from './api-endpoints.ts';

test('the Endpoints and the EndpointSlice mark the addresses that are not ready, and the slice is sorted by address', () => {
  const endpoints = { ready: ['10.0.0.13', '10.0.0.11'], notReady: ['10.0.0.12'] };
  expect(apiEndpointsObject(endpoints)['subsets']).toEqual([
    {
      addresses: [{ ip: '10.0.0.13' }, { ip: '10.0.0.11' }],
      notReadyAddresses: [{ ip: '10.0.0.12' }],
      ports: [{ name: 'https', port: 6443, protocol: 'TCP' }],
    },
  ]);
  expect(apiEndpointSlice(endpoints)['endpoints']).toEqual([
    { addresses: ['10.0.0.11'], conditions: { ready: true } },
    { addresses: ['10.0.0.12'], conditions: { ready: false } },
    { addresses: ['10.0.0.13'], conditions: { ready: true } },
  ]);
});

test('a draining address is marked terminating and serving, so that clients without another address can still use it', () => {
  const slice = apiEndpointSlice({ ready: ['10.0.0.11'], notReady: ['10.0.0.12'], draining: ['10.0.0.12'] });
  expect(slice['endpoints']).toEqual([
    { addresses: ['10.0.0.11'], conditions: { ready: true } },
    { addresses: ['10.0.0.12'], conditions: { ready: false, serving: true, terminating: true } },
  ]);
});

test('an Endpoints object without addresses has no subset, because the API server refuses an empty subset', () => {
  expect(apiEndpointsObject({ ready: [], notReady: [] })['subsets']).toEqual([]);
});
