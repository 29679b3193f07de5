import { describe, expect, test } from 'vitest';
import { converged } from '../../reconcile/testing/fleet.ts';
import { planReasons, steps } from '../../reconcile/testing/decided.ts';
import {
  all,
  crashLooping,
  endpoints,
  missingContainer,
  patchContainers,
  outdated,
  stopped,
  unhealthy,
  unknownHealth,
  unreachable,
} from '../../reconcile/testing/situations.ts';

const controlPlanes = ['cp-1', 'cp-2', 'cp-3'];

describe('etcd-rivers, the proxy between an API server and etcd', () => {
  test('etcd-rivers is outdated on all control planes: only one is restarted in this round, and no API server is restarted', () => {
    const facts = all(
      outdated('etcd-rivers', ...controlPlanes),
      outdated('kube-apiserver', ...controlPlanes),
    )(converged());
    expect(steps(facts).filter((line) => line.includes('('))).toEqual(['run etcd-rivers on cp-1 (restart)']);
  });

  test('a killed etcd-rivers is started; its outdated API server, unhealthy without the proxy, is not replaced meanwhile', () => {
    const facts = all(
      outdated('kube-apiserver', 'cp-2', 'cp-3'),
      missingContainer('kube-apiserver', 'cp-1'),
      unreachable('cp-1'),
      stopped('etcd-rivers', 'cp-3'),
      unhealthy('kube-apiserver', 'cp-3'),
      endpoints(['cp-2'], ['cp-1', 'cp-3']),
    )(converged());
    expect(steps(facts)).toEqual(['start etcd-rivers on cp-3']);
    expect(planReasons(facts)).toContain('waiting for etcd-rivers on cp-3');
  });

  test('etcd-rivers is not replaced while the health of its API server is unknown and another API server is unhealthy', () => {
    const facts = all(
      outdated('etcd-rivers', 'cp-2'),
      unknownHealth('kube-apiserver', 'cp-2'),
      unhealthy('kube-apiserver', 'cp-1'),
      endpoints(['cp-3'], ['cp-1', 'cp-2']),
    )(converged());
    expect(steps(facts)).toEqual([]);
  });

  test('etcd-rivers of a healthy API server is not replaced while another API server is unhealthy', () => {
    const facts = all(
      outdated('etcd-rivers', 'cp-2', 'cp-3'),
      unhealthy('kube-apiserver', 'cp-1'),
      endpoints(['cp-2', 'cp-3'], ['cp-1']),
    )(converged());
    expect(steps(facts)).toEqual([]);
  });

  test('an etcd-rivers that Docker is about to restart is not replaced while another etcd-rivers is down', () => {
    const facts = all(
      outdated('etcd-rivers', 'cp-1'),
      crashLooping('etcd-rivers', 'cp-1'),
      patchContainers('etcd-rivers', ['cp-1'], { restarts: 1 }),
      unhealthy('etcd-rivers', 'cp-2'),
    )(converged());
    expect(steps(facts)).toEqual([]);
    expect(planReasons(facts)).toContain(
      'Docker is restarting etcd-rivers on cp-1, and etcd-rivers on cp-2 is not healthy',
    );
  });

  test('an etcd-rivers that keeps crashing is replaced even while another is down, because it will not recover', () => {
    const facts = all(
      outdated('etcd-rivers', 'cp-1'),
      crashLooping('etcd-rivers', 'cp-1'),
      unhealthy('etcd-rivers', 'cp-2'),
    )(converged());
    expect(steps(facts)).toEqual(['run etcd-rivers on cp-1']);
  });

  test('no API server is healthy: stopped containers are recreated, and nothing else is done', () => {
    const facts = all(
      outdated('etcd-rivers', 'cp-1', 'cp-2'),
      stopped('etcd-rivers', 'cp-1'),
      unhealthy('kube-apiserver', ...controlPlanes),
      endpoints([], controlPlanes),
    )(converged());
    expect(steps(facts)).toEqual(['run etcd-rivers on cp-1']);
    expect(planReasons(facts)).toContain('waiting for etcd-rivers on cp-1 to be recreated');
  });
});
