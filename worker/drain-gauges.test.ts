import { Registry } from 'prom-client';
import { expect, test } from 'vitest';
import { converged, declare } from '../cluster/reconcile/testing/fleet.ts';
import { drainGauges } from './drain-gauges.ts';

test('gauges show a drain’s start time and refused evictions, and a reboot’s postponements, until drain and reboot end', async () => {
  const registry = new Registry();
  const updateGauges = drainGauges(registry);
  const facts = converged(declare());
  const { records } = facts.observation;
  const [since, because] = [
    '2026-01-01T00:00:00Z',
    'The disruption budget db needs 2 healthy pods and has 2 currently',
  ];
  records.drains = { 'cp-1': { since, at: since, refused: [{ pod: 'default/db-0', because }] } };
  records.reboots = { 'cp-2': { by: 'a', at: since, postponed: { times: 3, because, until: since } } };
  updateGauges(facts);
  const text = await registry.metrics();
  expect(text).toContain(`cke_drain_start_timestamp_seconds{cluster="test",node="cp-1"} ${Date.parse(since) / 1000}`);
  expect(text).toContain('cke_drain_refused_pods{cluster="test",node="cp-1"} 1');
  expect(text).toContain('cke_drain_refused_pod_info{cluster="test",node="cp-1",pod="default/db-0"} 1');
  expect(text).toContain('cke_drain_postponements{cluster="test",node="cp-2"} 3');
  Object.assign(records, { drains: {}, reboots: {} });
  updateGauges(facts);
  expect(await registry.metrics()).not.toContain('node=');
});
