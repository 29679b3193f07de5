/**
 * What an etcd error means for the caller. The etcd3 library drops the gRPC status codes, so errors are classified by their text.
 * - `unavailable`: the member was not reached, and did nothing
 * - `unknown`: the call may have taken effect; read the state before anything else
 * - `maybe-applied`: the change seems to be applied already; read the state, and if the change is there, treat the call as successful
 * - `wait`: the call was refused, but may be accepted later
 * - `refused`: the call was refused permanently
 * - `no-space`: the database is full; clear the NOSPACE alarm, then proceed as for `unknown`
 * - `stop`: the member is corrupt or belongs to another cluster; an operator must investigate
 */
export type EtcdFailureKind = 'unavailable' | 'unknown' | 'maybe-applied' | 'wait' | 'refused' | 'no-space' | 'stop';

export interface EtcdFailure {
  kind: EtcdFailureKind;
  /** What happened to the connection, if the call failed there and not in etcd. */
  connection?: 'refused' | 'broken' | 'timed-out';
  /** The message of the server or of the transport, on one line, without secrets. */
  because: string;
}

/** The first match wins, so specific messages come first. */
const failureKindsByText: readonly (readonly [text: string, kind: EtcdFailureKind])[] = [
  ['cluster ID mismatch', 'stop'],
  ['corrupt cluster', 'stop'],
  ['corrupt', 'stop'],
  ['database space exceeded', 'no-space'],
  ['unhealthy cluster', 'wait'],
  ['in sync with leader', 'wait'],
  ['not leader', 'wait'],
  ['too many requests', 'wait'],
  ['not enough started members', 'refused'],
  ['too many learner', 'refused'],
  ['bad leader transferee', 'refused'],
  ['Peer URLs already exists', 'maybe-applied'],
  ['member ID already exist', 'maybe-applied'],
  ['can only promote a learner', 'maybe-applied'],
  ['member not found', 'maybe-applied'],
  ['name already exists', 'maybe-applied'],
  ['revision in header is old', 'wait'],
  ['invalid auth token', 'refused'],
  ['authentication is not enabled', 'refused'],
  ['permission denied', 'refused'],
  ['user name is empty', 'refused'],
  ['user name not found', 'refused'],
  ['role name not found', 'refused'],
  ['root user', 'refused'],
  ['ECONNREFUSED', 'unavailable'],
  ['EHOSTUNREACH', 'unavailable'],
  ['ENETUNREACH', 'unavailable'],
  ['Name resolution failed', 'unavailable'],
  ['certificate', 'unavailable'],
  ['no leader', 'unknown'],
  ['leader changed', 'unknown'],
  ['request timed out', 'unknown'],
  ['server stopped', 'unknown'],
  ['UNAVAILABLE', 'unknown'],
  ['DEADLINE', 'unknown'],
  ['CANCELLED', 'unknown'],
];

/**
 * Classifies an error from the etcd library. An unrecognized message counts as `unknown`, so the caller must read the state before it
 * retries.
 */
export function classifyEtcdError(error: unknown): EtcdFailure {
  const message = error instanceof Error ? error.message : String(error);
  const kind =
    failureKindsByText.find(([text]) => message.toLowerCase().includes(text.toLowerCase()))?.[1] ?? 'unknown';
  const connection = connectionFailureIn(message.split('\n')[0] ?? '');
  return { kind, ...(connection && { connection }), because: oneLine(message) };
}

function connectionFailureIn(libraryMessage: string): EtcdFailure['connection'] {
  if (/Deadline exceeded after \d/u.test(libraryMessage)) return 'timed-out';
  if (libraryMessage.includes('ECONNREFUSED')) return 'refused';
  return /dropped|ECONNRESET|closed/iu.test(libraryMessage) ? 'broken' : undefined;
}

/** Returns the first line of an error message, without gRPC and TLS details such as the prefix `14 UNAVAILABLE: `. */
function oneLine(message: string): string {
  const line = message.split('\n')[0] ?? '';
  return line
    .replace(/^(Error: )?(\d+ [A-Z_]+: )?/u, '')
    .replace(/^etcdserver: /u, '')
    .replace(/^Deadline exceeded after (\d+).*/u, 'no answer within $1 s')
    .replace(/^No connection established\. Last error: (Error: )?(.*?)(\. Resolution note: .*)?$/u, '$2')
    .replace(/^[0-9A-F]+:error:[0-9A-F]+:SSL routines:[^:]*:([^:]+):.*/u, 'TLS failed: $1')
    .slice(0, 300);
}
