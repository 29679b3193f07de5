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
import { callerOf, type Certificate, type ClientPort, openClientPort } from './client-port.ts';

export interface EtcdGatewayOptions {
  /** Where people's clients connect, host:port; port 0 picks a free port. Clients need a certificate signed by the CA in `shown`. */
  address: string;
  shown: Certificate;
  /** Connection to the management etcd, with all rights. */
  etcd: Pick<StoreConnection, 'read' | 'write'>;
  /** A person's permissions in the management etcd; none if the manager does not know the person, or the login was ended. */
  rightsOf: (person: string) => Promise<IPermission[]>;
}

/**
 * Lets people's clients read and write only those keys of the management etcd for which they have permission. Meant for an etcd whose own
 * authentication is off, and which would therefore give every client all rights.
 */
export function serveEtcdGateway({ address, shown, etcd, rightsOf }: EtcdGatewayOptions): Promise<ClientPort> {
  const passing =
    <Request, Answer>(usesOf: (request: Request) => Use[], pass: (request: Request) => Promise<Answer>) =>
    (call: ServerUnaryCall<Request, Answer>, answer: sendUnaryData<Answer>): void => {
      rightsOf(callerOf(call))
        .then(async (rights) => {
          const mayPass = usesOf(call.request).every((use) => rights.some((right) => covers(right, use)));
          if (mayPass) answer(null, await pass(call.request));
          else answer({ code: status.PERMISSION_DENIED, details: 'etcdserver: permission denied' });
        })
        // The management etcd does not answer.
        .catch((error: unknown) => answer({ code: status.UNAVAILABLE, details: String(error) }));
    };

  const server = new Server({ 'grpc.max_receive_message_length': -1 });
  server.addService(serviceOfKeys(), {
    Range: passing(
      (request: IRangeRequest) => [use('Read', request)],
      (request) => etcd.read(({ kv }) => kv.range(request)),
    ),
    Put: passing(
      (request: IPutRequest) => [use('Write', request)],
      (request) => etcd.write(({ kv }) => kv.put(request)),
    ),
    DeleteRange: passing(
      (request: IDeleteRangeRequest) => [use('Write', request)],
      (request) => etcd.write(({ kv }) => kv.deleteRange(request)),
    ),
    Txn: passing(usesOfTransaction, (request) => etcd.write(({ kv }) => kv.txn(request))),
  });
  return openClientPort(server, { address, shown });
}

/** Keys that a part of a request reads or writes. */
interface Use extends Range {
  may: 'Read' | 'Write';
}

const none = Buffer.alloc(0);

const use = (may: Use['may'], { key = none, range_end = none }: Partial<Range>): Use => ({ may, key, range_end });

function usesOfTransaction({ compare = [], success = [], failure = [] }: ITxnRequest): Use[] {
  return [...compare.map((one) => use('Read', one)), ...[...success, ...failure].flatMap(usesOfPart)];
}

function usesOfPart({ request_range, request_put, request_delete_range, request_txn }: IRequestOp): Use[] {
  return [
    ...(request_range ? [use('Read', request_range)] : []),
    ...(request_put ? [use('Write', request_put)] : []),
    ...(request_delete_range ? [use('Write', request_delete_range)] : []),
    ...(request_txn ? usesOfTransaction(request_txn) : []),
  ];
}

const covers = (right: IPermission, { may, ...keys }: Use): boolean =>
  ['Readwrite', may].includes(right.permType) && isWithin(keys, right);

/** etcd's KV service, from the rpc.proto that the package etcd3 ships, loaded with the same options as that package uses. */
function serviceOfKeys(): ServiceClientConstructor['service'] {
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
