import { EtcdPermissionDeniedError, type Etcd3 } from 'etcd3';
import { CkeError } from '../../cluster/errors.ts';
import { newLoginText } from '../access/new-login-text.ts';
import type { Person } from '../access/new-login-text.ts';
import { openEtcdClient } from '../etcd/client.ts';
import type { EtcdCredentials } from '../etcd/client.ts';
import { classifyEtcdError } from '../etcd/failure.ts';
import type { ManagementEtcdSettings } from '../manager/settings.ts';

export interface StoreOptions {
  /** Client URLs of the management etcd, e.g. `https://10.0.0.2:2379`. */
  endpoints: string[];
  credentials: EtcdCredentials;
  /** The person who owns the client certificate; absent for the manager's own certificate. */
  person?: Person | undefined;
  /** Paths of the credential files. Error messages use them to suggest an etcdctl command. */
  files?: Omit<ManagementEtcdSettings, 'endpoints'> | undefined;
  /** Deadline of each call, in milliseconds; 3000 by default. */
  timeoutMs?: number;
}

/** Connection to the management etcd. A failed read is retried on the next endpoint; a write is sent only once. */
export interface StoreConnection {
  /**
   * Runs a call that is safe to repeat, and tries each endpoint until one answers.
   * @throws CkeError StoreUnavailable when no endpoint answers; InvalidRequest when the person has no rights in this etcd
   */
  read<T>(call: (client: Etcd3) => Promise<T>): Promise<T>;
  /**
   * Sends a write once, to the endpoint that answered last.
   * @throws CkeError StoreUnavailable when the outcome of the write is unknown. Read the key before trying again.
   * @throws CkeError InvalidRequest when the person's role does not allow the write
   */
  write<T>(call: (client: Etcd3) => Promise<T>): Promise<T>;
  /** Opens a separate client for a long-lived stream, on the endpoint that answered last. The caller must close the client. */
  openStreamClient(): { client: Etcd3; endpoint: string };
  /** Reports that a stream on an endpoint has failed, so that later calls use the next endpoint. */
  reportFailure(endpoint: string): void;
  close(): void;
}

export function connectStore(options: StoreOptions): StoreConnection {
  const { endpoints, credentials, files, person, timeoutMs = 3_000 } = options;
  const throwUnavailable = (because: string): never => {
    throw unavailableError({ endpoints, files, because });
  };
  const clients = new Map<string, Etcd3>();
  const endpointOrder = [...endpoints];
  const open = (endpoint: string) => openEtcdClient({ endpoint, credentials, timeoutMs });
  const client = (endpoint: string): Etcd3 => {
    const cached = clients.get(endpoint) ?? open(endpoint);
    clients.set(endpoint, cached);
    return cached;
  };
  const preferred = (): string => endpointOrder[0] ?? throwUnavailable('the settings name no endpoint');
  const reportFailure = (endpoint: string): void => {
    if (endpointOrder[0] === endpoint) endpointOrder.push(...endpointOrder.splice(0, 1));
  };

  const write = async <T>(call: (client: Etcd3) => Promise<T>): Promise<T> => {
    const endpoint = preferred();
    try {
      return await call(client(endpoint));
    } catch (error) {
      if (error instanceof EtcdPermissionDeniedError) throw person ? writeDenied(person) : managerCertificateRefused();
      reportFailure(endpoint);
      return throwUnavailable(classifyEtcdError(error).because);
    }
  };

  return {
    async read(call) {
      let because = '';
      for (let attempt = 0; attempt < endpoints.length; attempt++) {
        const endpoint = preferred();
        try {
          return await call(client(endpoint));
        } catch (error) {
          if (error instanceof CkeError) throw error;
          if (error instanceof EtcdPermissionDeniedError)
            throw person ? unknownUser(person) : managerCertificateRefused();
          because = classifyEtcdError(error).because;
          reportFailure(endpoint);
        }
      }
      return throwUnavailable(because);
    },
    write,
    openStreamClient: () => ({ client: open(preferred()), endpoint: preferred() }),
    reportFailure,
    close() {
      for (const each of clients.values()) each.close();
      clients.clear();
    },
  };
}

function unavailableError({
  endpoints,
  files,
  because,
}: Pick<StoreOptions, 'endpoints' | 'files'> & { because: string }) {
  const health = 'etcdctl endpoint health';
  const flags = `--endpoints ${endpoints.join(',')}`;
  const withoutCompose = files
    ? `; without docker compose: ${health} ${flags} --cacert ${files.ca_file} --cert ${files.cert_file} --key ${files.key_file}`
    : '';
  return new CkeError({
    code: 'StoreUnavailable',
    message: `the management etcd (${endpoints.join(', ')}) does not answer`,
    got: because,
    want: 'a running majority of etcd members that accept the client certificate in the settings',
    fix: `start etcd (docker compose up --detach etcd); check its health: docker compose exec etcd ${health}${withoutCompose}`,
    remedy: 'retry',
  });
}

/** The error for a refused read. Every role may read all keys, so a refusal means that etcd has no user for this person. */
function unknownUser(person: Person): CkeError {
  return new CkeError({
    code: 'InvalidRequest',
    message: `the management etcd does not know ${person.name}`,
    got: 'a login that was revoked, or was issued before roles were set up in the management etcd',
    fix: newLoginText(person),
    remedy: 'never',
  });
}

function writeDenied({ name, role = 'administrator' }: Person): CkeError {
  return new CkeError({
    code: 'InvalidRequest',
    message: `the management etcd does not let ${name} change this`,
    got: `a login for the role ${role}`,
    ...adviceForRole(name, role),
    remedy: 'never',
  });
}

function adviceForRole(name: string, role: string): { want: string; fix: string } {
  switch (role) {
    case 'administrator':
      return {
        want: 'the rights of the manager itself; or a new login, if yours was issued before the cluster was created',
        fix: 'run the same command on the manager',
      };
    case 'operator':
      return {
        want: 'a login for the role administrator; or a new login, if yours was issued before the cluster was created',
        fix: newLoginText({ name, role: 'administrator' }),
      };
    default:
      return { want: 'a login for the role operator', fix: newLoginText({ name, role: 'operator' }) };
  }
}

function managerCertificateRefused(): CkeError {
  return new CkeError({
    code: 'StoreUnavailable',
    message: "the management etcd refuses the manager's own certificate",
    want: 'an etcd user that has the role root and whose name is the common name of etcd.cert_file in the settings',
    fix: 'docker compose exec etcd etcdctl user list',
    remedy: 'never',
  });
}
