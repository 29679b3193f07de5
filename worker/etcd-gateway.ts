import {
  type GrpcObject,
  loadPackageDefinition,
  Server,
  type ServerUnaryCall,
  type ServiceClientConstructor,
  type sendUnaryData,
  status,
} from '@grpc/grpc-js';
import { loadSync } from '@grpc/proto-loader';
import type { IDeleteRangeRequest, IPermission, IPutRequest, IRangeRequest, IRequestOp, ITxnRequest } from 'etcd3';
import { isWithin, type Range } from '../activities/etcd/grants.ts';
import type { StoreConnection } from '../activities/store/connection.ts';
import { callerOf, type TlsCredentials, type ClientPort, openClientPort } from './client-port.ts';

export interface EtcdGatewayOptions {
  /** The host:port to which users' clients connect; port 0 picks a free port. Clients need a certificate from `serverCredentials.ca`. */
  address: string;
  /** The gateway's server certificate and key, and the CA of the clients' certificates. */
  serverCredentials: TlsCredentials;
  /** Connection to the management etcd, with all rights. */
  etcd: Pick<StoreConnection, 'read' | 'write'>;
  /** Returns a user's permissions in the management etcd. The list is empty if the user is unknown, or if the login was revoked. */
  rightsOf: (user: string) => Promise<IPermission[]>;
}

/**
 * Starts a proxy for the management etcd that lets each user read and write only the permitted keys. The proxy is meant for an etcd whose
 * own authentication is off, because such an etcd gives every client all rights.
 */
export function serveEtcdGateway({
  address,
  serverCredentials,
  etcd,
  rightsOf,
}: EtcdGatewayOptions): Promise<ClientPort> {
  const authorizedHandler =
    <Request, Answer>(accessesOf: (request: Request) => KeyAccess[], forward: (request: Request) => Promise<Answer>) =>
    (call: ServerUnaryCall<Request, Answer>, callback: sendUnaryData<Answer>): void => {
      rightsOf(callerOf(call))
        .then(async (rights) => {
          const isAllowed = accessesOf(call.request).every((access) => rights.some((right) => covers(right, access)));
          if (isAllowed) callback(null, await forward(call.request));
          else callback({ code: status.PERMISSION_DENIED, details: 'etcdserver: permission denied' });
        })
        // An error here means that the management etcd did not answer.
        .catch((error: unknown) => callback({ code: status.UNAVAILABLE, details: String(error) }));
    };

  const server = new Server({ 'grpc.max_receive_message_length': -1 });
  server.addService(loadKvService(), {
    Range: authorizedHandler(
      (request: IRangeRequest) => [keyAccess('Read', request)],
      (request) => etcd.read(({ kv }) => kv.range(request)),
    ),
    Put: authorizedHandler(
      (request: IPutRequest) => [keyAccess('Write', request)],
      (request) => etcd.write(({ kv }) => kv.put(request)),
    ),
    DeleteRange: authorizedHandler(
      (request: IDeleteRangeRequest) => [keyAccess('Write', request)],
      (request) => etcd.write(({ kv }) => kv.deleteRange(request)),
    ),
    Txn: authorizedHandler(accessesOfTransaction, (request) => etcd.write(({ kv }) => kv.txn(request))),
  });
  return openClientPort(server, { address, tlsCredentials: serverCredentials });
}

/** A key range that one part of a request reads or writes. */
interface KeyAccess extends Range {
  /** The permission that the access needs. */
  may: 'Read' | 'Write';
}

const emptyKey = Buffer.alloc(0);

const keyAccess = (
  permission: KeyAccess['may'],
  { key = emptyKey, range_end = emptyKey }: Partial<Range>,
): KeyAccess => ({
  may: permission,
  key,
  range_end,
});

function accessesOfTransaction({ compare = [], success = [], failure = [] }: ITxnRequest): KeyAccess[] {
  return [...compare.map((one) => keyAccess('Read', one)), ...[...success, ...failure].flatMap(accessesOfRequestOp)];
}

function accessesOfRequestOp({
  request_range,
  request_put,
  request_delete_range,
  request_txn,
}: IRequestOp): KeyAccess[] {
  return [
    ...(request_range ? [keyAccess('Read', request_range)] : []),
    ...(request_put ? [keyAccess('Write', request_put)] : []),
    ...(request_delete_range ? [keyAccess('Write', request_delete_range)] : []),
    ...(request_txn ? accessesOfTransaction(request_txn) : []),
  ];
}

const covers = (right: IPermission, { may, ...keys }: KeyAccess): boolean =>
  ['Readwrite', may].includes(right.permType) && isWithin(keys, right);

/** Loads etcd's KV service from the rpc.proto in the etcd3 package, with the same loader options that etcd3 uses. */
function loadKvService(): ServiceClientConstructor['service'] {
  const file = new URL('../proto/rpc.proto', import.meta.resolve('etcd3'));
  const description = loadSync(file.pathname, {
    keepCase: true,
    longs: String,
    enums: String,
    defaults: true,
    oneofs: true,
  });
  const { KV } = loadPackageDefinition(description)['etcdserverpb'] as GrpcObject;
  return (KV as ServiceClientConstructor).service;
}
