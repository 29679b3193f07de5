import {
  Client,
  credentials,
  type MethodDefinition,
  Server,
  type ServerUnaryCall,
  type sendUnaryData,
  status,
} from '@grpc/grpc-js';
import { personOf } from '../activities/store/people.ts';
import type { PersonRole } from '../activities/access/vault/person-roles.ts';
import { callerOf, type TlsCredentials, type ClientPort, commonNameOf, openClientPort } from './client-port.ts';
import { encodeWithSender, roleAllowsRequest, allowedMethods } from './temporal-rights.ts';

export interface GatewayOptions {
  /** The host:port to which users' clients connect; port 0 picks a free port. Clients need a certificate from `serverCredentials.ca`. */
  address: string;
  /** The gateway's server certificate and key, and the CA of the clients' certificates. */
  serverCredentials: TlsCredentials;
  /** Temporal's address, and the manager's own client certificate for Temporal. */
  temporal: { address: string } & TlsCredentials;
  /** Returns the role for a certificate's common name. Returns undefined if the name is unknown, or if the login was revoked. */
  roleOf: (user: string) => Promise<PersonRole | undefined>;
}

type Call = ServerUnaryCall<Buffer, Buffer>;

/**
 * Starts a proxy that forwards a request to Temporal only if the user's role allows the request. The proxy adds the user's name, taken
 * from the client certificate. Temporal itself grants all rights to every client with a certificate.
 */
export async function serveTemporalGateway({
  address,
  serverCredentials,
  temporal,
  roleOf,
}: GatewayOptions): Promise<ClientPort> {
  const managerPems = [temporal.ca, temporal.privateKey, temporal.certificate].map((text) => Buffer.from(text));
  const upstream = new Client(temporal.address, credentials.createSsl(...managerPems));
  const managerName = commonNameOf(temporal.certificate);
  const server = new Server({ 'grpc.max_receive_message_length': -1 });

  for (const [service, decoders] of Object.entries(allowedMethods)) {
    const definitions: Record<string, MethodDefinition<Buffer, Buffer>> = {};
    const handlers: Record<string, (call: Call, callback: sendUnaryData<Buffer>) => void> = {};
    for (const [name, decode] of Object.entries(decoders)) {
      definitions[name] = definitionOf(`/${service}/${name}`);
      handlers[name] = (call, callback) => {
        const user = callerOf(call);
        const person = personOf(user);
        roleOf(user)
          .then((role) => {
            if (role === undefined)
              return callback(refused(`the manager does not know ${person}: the login was revoked`));
            const decoded = decode(call.request);
            if (!roleAllowsRequest(role, decoded))
              return callback(refused(`${person} has the role ${role}, which does not allow this`));
            // The manager's own certificate names no person, so the request keeps the name that cke-client sent (see CKE_OPERATOR).
            forward(
              { upstream, call, request: user === managerName ? call.request : encodeWithSender(person, decoded) },
              callback,
            );
          })
          // An error here means that the management etcd did not answer, or that the request could not be decoded.
          .catch((error: unknown) => callback({ code: status.UNAVAILABLE, details: String(error) }));
      };
    }
    server.addService(definitions, handlers);
  }

  const { port, close } = await openClientPort(server, { address, tlsCredentials: serverCredentials });
  return {
    port,
    close() {
      close();
      upstream.close();
    },
  };
}

const refused = (details: string) => ({ code: status.PERMISSION_DENIED, details });

const unchanged = (bytes: Buffer): Buffer => bytes;

function definitionOf(path: string): MethodDefinition<Buffer, Buffer> {
  const requestCodec = { requestSerialize: unchanged, requestDeserialize: unchanged };
  const responseCodec = { responseSerialize: unchanged, responseDeserialize: unchanged };
  return { path, requestStream: false, responseStream: false, ...requestCodec, ...responseCodec };
}

interface ForwardedCall {
  upstream: Client;
  call: Call;
  request: Buffer;
}

/** Forwards a request to Temporal with the client's deadline, and cancels it when the client cancels. */
function forward({ upstream, call, request }: ForwardedCall, callback: sendUnaryData<Buffer>): void {
  const options = { deadline: call.getDeadline() };
  const forwarded = upstream.makeUnaryRequest(
    call.getPath(),
    unchanged,
    unchanged,
    request,
    call.metadata,
    options,
    (error, bytes) => callback(error, bytes),
  );
  call.on('cancelled', () => forwarded.cancel());
}
