import { CkeError } from '../../cluster/errors.ts';
import { EtcdCallError } from './gateway.ts';

/** Awaits a call to a cluster's etcd, and turns its error into a CkeError. `action` completes "etcd did not …", e.g. `add a learner`. */
export async function asCkeError<T>(cluster: string, action: string, call: Promise<T>): Promise<T> {
  try {
    return await call;
  } catch (error) {
    if (!(error instanceof EtcdCallError)) throw error;
    throw etcdError(cluster, action, error);
  }
}

const permanentFailureKinds: readonly string[] = ['refused', 'stop'];

export function etcdError(cluster: string, action: string, { endpoint, failure }: EtcdCallError): CkeError {
  const refused = failure.kind === 'refused' || failure.kind === 'wait' || failure.kind === 'stop';
  return new CkeError({
    code: refused ? 'EtcdRefused' : 'EtcdUnavailable',
    message: `etcd of ${cluster} (${endpoint}) did not ${action}`,
    got: failure.because,
    ...(fixes[failure.kind] !== undefined && { fix: fixes[failure.kind] }),
    remedy: permanentFailureKinds.includes(failure.kind) ? 'never' : 'retry',
  });
}

const fixes: Partial<Record<EtcdCallError['failure']['kind'], string>> = {
  stop:
    'the member’s data are corrupt or belong to another cluster. Before anything else, ' +
    'get a certificate with cke-client etcd root-cert and compare the members with etcdctl endpoint hashkv',
  'no-space':
    'get a certificate with cke-client etcd root-cert, then run etcdctl compact REVISION, ' +
    'then etcdctl defrag on one member at a time, then etcdctl alarm disarm',
};

export function etcdUnavailableError(cluster: string, because: string): CkeError {
  return new CkeError({
    code: 'EtcdUnavailable',
    message: `etcd of ${cluster} cannot be used`,
    got: because,
    want: 'a majority of its members in sync',
    fix: `cke-client status --cluster ${cluster}`,
    remedy: 'retry',
  });
}
