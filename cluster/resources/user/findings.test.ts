import { expect, test } from 'vitest';
import { declare } from '../../reconcile/testing/fleet.ts';
import type { AppliedResource } from './applied.ts';
import { findingsOf, type LiveResource } from './findings.ts';

const at = '2026-01-01T00:10:00Z';
const key = '-/ConfigMap/default/a';
const applied: AppliedResource = { apiVersion: 'v1', namespace: 'default', revision: '7', fields: 'f' };
const refused = (secondsAgo: number, attempts = 1) => ({
  revision: '7',
  because: 'no',
  at: new Date(Date.parse(at) - secondsAgo * 1000).toISOString(),
  attempts,
});
const lastAttempt = (secondsAgo: number, attempts: number) => ({ at: refused(secondsAgo).at, attempts });
const certificate = (notAfter: string) =>
  ({ kind: 'webhook', serial: '1', notBefore: '2025-12-31T00:00:00Z', notAfter }) as const;

interface Situation {
  /** The revision of the object's definition; absent if the definition was deleted. */
  defined?: string;
  record?: AppliedResource;
  live?: LiveResource;
  listError?: string;
}

function findingsFor({ defined, record, live, listError }: Situation) {
  return findingsOf({
    declaration: declare(),
    at,
    defined: new Map(defined === undefined ? [] : [[key, defined]]),
    applied: new Map(record === undefined ? [] : [[key, record]]),
    live: new Map(live === undefined ? [] : [[key, live]]),
    unknown: new Map(listError === undefined ? [] : [['/ConfigMap', listError]]),
  });
}

test.each<[string, Situation, string | undefined]>([
  ['it is unchanged since it was applied', { defined: '7', record: applied, live: { fields: 'f' } }, undefined],
  ['it was never applied', { defined: '7' }, 'it is new'],
  ['the outcome of the last attempt is unknown', { defined: '7', record: { apiVersion: 'v1' } }, 'it is new'],
  ['it has a newer definition', { defined: '8', record: applied, live: { fields: 'f' } }, 'its definition changed'],
  ['somebody deleted it', { defined: '7', record: applied }, 'it is missing'],
  [
    'somebody changed a field of ours',
    { defined: '7', record: applied, live: { fields: 'x', lastWriter: 'kubectl-edit' } },
    'kubectl-edit changed fields that are ours',
  ],
  [
    'somebody changed it again, 6 s after we reverted the previous change',
    {
      defined: '7',
      record: { ...applied, contested: lastAttempt(6, 2) },
      live: { fields: 'x', lastWriter: 'kubectl-edit' },
    },
    undefined,
  ],
  [
    'somebody changed it again, 11 s after we reverted the previous change',
    {
      defined: '7',
      record: { ...applied, contested: lastAttempt(11, 2) },
      live: { fields: 'x', lastWriter: 'kubectl-edit' },
    },
    'kubectl-edit changed fields that are ours',
  ],
  [
    'it is a Job that Kubernetes deleted after it finished',
    { defined: '7', record: { ...applied, passing: true } },
    undefined,
  ],
  ['its kind can’t be listed', { defined: '7', record: applied, listError: '503' }, undefined],
  ['it was refused just now', { defined: '7', record: { apiVersion: 'v1', refused: refused(2) } }, undefined],
  ['it was refused a while ago', { defined: '7', record: { apiVersion: 'v1', refused: refused(6) } }, 'it is new'],
  ['it was refused many times', { defined: '7', record: { apiVersion: 'v1', refused: refused(6, 5) } }, undefined],
  [
    'it was refused, and its definition was then corrected',
    { defined: '8', record: { ...applied, refused: refused(1) } },
    'its definition changed',
  ],
  [
    'its webhooks trust an older CA',
    { defined: '7', record: { ...applied, trusts: 'root-0' }, live: { fields: 'f' } },
    'its webhooks trust other CAs than they should',
  ],
  [
    'its certificate expires soon',
    {
      defined: '7',
      record: { ...applied, certificate: certificate('2026-01-01T01:00:00Z') },
      live: { fields: 'f' },
    },
    'its webhook certificate expires at 2026-01-01T01:00:00Z',
  ],
  [
    'its certificate was issued by another CA',
    {
      defined: '7',
      record: { ...applied, certificate: { ...certificate('2026-02-01T00:00:00Z'), issuer: 'root-0' } },
      live: { fields: 'f' },
    },
    'its certificate is signed by the wrong CA',
  ],
])('decides whether and why to apply an object when %s', (_, situation, because) => {
  const holds = because?.match(/certificate|webhooks/) ? { holds: 'kubernetes-webhook' } : {};
  expect(findingsFor(situation).outdated).toEqual(because === undefined ? [] : [{ key, because, ...holds }]);
});

test('a refused object is reported, whether or not it is tried again', () => {
  const record = { apiVersion: 'v1', refused: refused(60) };
  expect(findingsFor({ defined: '7', record }).refused).toEqual([{ key, because: 'no' }]);
});

test.each<[string, AppliedResource, object[]]>([
  ['the object is deleted', applied, [{ key, because: 'its definition was deleted', revision: '7', fate: 'delete' }]],
  [
    'the object is kept if an annotation requests that',
    { ...applied, kept: true },
    [{ key, because: 'its definition was deleted', revision: '7', fate: 'keep' }],
  ],
  [
    'a deletion that was just refused is not retried yet',
    { ...applied, refused: { because: 'no', at, attempts: 1 } },
    [],
  ],
])('after a definition is deleted, %s', (_, record, unwanted) => {
  expect(findingsFor({ record }).unwanted).toEqual(unwanted);
});

test('a field manager that keeps overwriting our fields is reported by name, with advice', () => {
  const live = { fields: 'x', lastWriter: 'hpa' };
  expect(findingsFor({ defined: '7', record: { ...applied, contested: lastAttempt(6, 3) }, live }).refused).toEqual([
    {
      key,
      because:
        "hpa changed fields that are ours, 3 times, each less than an hour after the last: to keep the other writer's values, remove those fields from the definition",
    },
  ]);
  expect(findingsFor({ defined: '8', record: { ...applied, contested: lastAttempt(6, 3) }, live }).refused).toEqual([]);
});
