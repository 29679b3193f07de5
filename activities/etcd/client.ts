import { Etcd3 } from 'etcd3';
import type { IOptions } from 'etcd3';

/** All fields are in PEM format. The certificate's common name is the etcd user name. */
export interface EtcdCredentials {
  ca: string;
  certificate: string;
  privateKey: string;
}

export interface EtcdClientOptions {
  /** One endpoint, `https://10.0.0.11:2379`: all calls go to this member only. */
  endpoint: string;
  credentials: EtcdCredentials;
  /** Default deadline of a call, in milliseconds. */
  timeoutMs: number;
}

type FaultHandling = NonNullable<IOptions['faultHandling']>;
type Policy = NonNullable<FaultHandling['global']>;

const noopListener = () => ({ dispose: () => undefined });

/**
 * Sends each call once. By default, the etcd3 library retries calls that must not be repeated, and its circuit breaker blocks unrelated
 * calls.
 */
const noRetryPolicy: Policy = {
  get _altReturn(): never {
    throw new TypeError('_altReturn exists only for the type checker and must not be read');
  },
  onSuccess: noopListener,
  onFailure: noopListener,
  execute: async (call, signal) => call({ signal: signal ?? new AbortController().signal }),
};

/** Without keepalive pings, a connection to a machine that has lost power looks alive for many minutes. */
const grpcChannelOptions = {
  'grpc.keepalive_time_ms': 10_000,
  'grpc.keepalive_timeout_ms': 3_000,
  'grpc.keepalive_permit_without_calls': 1,
  'grpc.initial_reconnect_backoff_ms': 250,
  'grpc.max_reconnect_backoff_ms': 2_000,
  'grpc.max_receive_message_length': 64 * 1024 * 1024,
};

/**
 * Opens a client for one etcd member. It has no retries and no circuit breaker, and every call except a stream has a deadline. The caller
 * must close the client.
 */
export function openEtcdClient({ endpoint, credentials, timeoutMs }: EtcdClientOptions): Etcd3 {
  return new Etcd3({
    hosts: endpoint,
    credentials: {
      rootCertificate: Buffer.from(credentials.ca),
      privateKey: Buffer.from(credentials.privateKey),
      certChain: Buffer.from(credentials.certificate),
    },
    grpcOptions: grpcChannelOptions,
    defaultCallOptions: ({ isStream }) => (isStream ? {} : { deadline: Date.now() + timeoutMs }),
    faultHandling: { global: noRetryPolicy, host: () => noRetryPolicy },
  });
}
