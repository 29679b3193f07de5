import { expect, test } from 'vitest';
import { supportedVersions, versionsText } from './versions.ts';

const versions = supportedVersions(Date.parse('2026-12-18T17:00:00Z'));

test('the text lists the supported versions, their end of support, and their requirements', () => {
  const text = versionsText(versions);
  expect(text).toContain(
    [
      'MINOR  TESTED   SUPPORTED UNTIL                 ETCD     COREDNS',
      '1.33   1.33.13  2026-06-28, ended 173 days ago  v3.6.16  v1.14.7',
    ].join('\n'),
  );
  expect(text).toContain('\n1.35   1.35.12  2027-02-28, ends in 72 days     v3.6.16  v1.14.7\n');
  expect(text).toContain('\n1.35, 1.36, 1.37  cgroup version 2, unless kubelet has failCgroupV1: false\n');
  expect(text).toContain(
    '\n1.36, 1.37        containerd 2 or CRI-O 1.28, or newer; older runtimes still work with this minor, but not with Kubernetes 1.38',
  );
  expect(text).toContain('\nYou may declare any patch of these minors, even one newer than the tested patch.\n');
  expect(text).toContain(
    '\nA newer minor needs untested_version: true in the declaration, and is then configured like 1.37.\n',
  );
});

test('the machine-readable output has every minor, with its versions and end of support', () => {
  expect(versions.map(({ minor }) => minor)).toEqual(['1.33', '1.34', '1.35', '1.36', '1.37']);
  expect(versions[1]).toEqual({
    minor: '1.34',
    tested: '1.34.4',
    supportedUntil: '2026-10-27',
    daysLeft: -52,
    etcd: 'v3.6.16',
    coredns: 'v1.14.7',
    nodesNeed: [],
  });
});
