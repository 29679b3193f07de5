import { expect, test } from 'vitest';
import { dnsHealth } from './pod-health.ts';

test('the health of DNS is read from the status of its workloads', () => {
  const live = new Map<string, unknown>([
    ['Deployment/kube-system/cluster-dns', { spec: { replicas: 2 }, status: { readyReplicas: 1 } }],
    ['DaemonSet/kube-system/node-dns', { status: { numberReady: 4, desiredNumberScheduled: 5 } }],
  ]);
  expect(dnsHealth(live)).toEqual({ cluster: { ready: 1, wanted: 2 }, nodes: { ready: 4, wanted: 5 } });
});

test('without DNS workloads, no pods are ready or wanted', () => {
  expect(dnsHealth(new Map())).toEqual({ cluster: { ready: 0, wanted: 0 }, nodes: { ready: 0, wanted: 0 } });
});
