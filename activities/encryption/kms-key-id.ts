import type { Agent } from 'node:https';
import { createInterface } from 'node:readline';
import { endpoint, ports } from '../../cluster/components/endpoint.ts';
import { kmsPluginName } from '../../cluster/encryption/cipher.ts';
import type { ClientCredentials } from '../access/own-credentials.ts';
import { openResponse } from '../http.ts';
import { idempotentRoute } from '../kubernetes/keep-alive.ts';

/** The hash of the KMS key id that an API server reports. `hash` is empty until the API server gets the KMS plugin's first answer. */
export type KmsKeyId = { state: 'known'; hash: string } | { state: 'unknown'; because: string };

interface MetricsTarget {
  address: string;
  credentials: ClientCredentials;
  agent: Agent;
}

const deadlineMilliseconds = 10_000;

/** This metric has the hash of the key id as a label. Its value is the time of the KMS plugin's latest answer. */
const metric = 'apiserver_envelope_encryption_key_id_hash_status_last_timestamp_seconds';

/** Reads the hash of the key id from the metrics of one API server. Never throws. */
export function fetchKmsKeyId({ address, credentials, agent }: MetricsTarget): Promise<KmsKeyId> {
  const url = `https://${endpoint(address, ports.apiServer)}/metrics`;
  return new Promise((resolve) => {
    const resolveUnknown = ({ message: because }: Pick<Error, 'message'>) => resolve({ state: 'unknown', because });
    const request = { ...idempotentRoute(agent), tls: credentials, timeoutMilliseconds: deadlineMilliseconds };
    openResponse(url, request).then((response) => {
      if (response.statusCode !== 200) {
        response.resume();
        resolveUnknown({ message: `/metrics answers ${response.statusCode}` });
        return;
      }
      const lines: string[] = [];
      response.on('error', resolveUnknown);
      // readline emits the response's errors again, and an error without a listener would end the process.
      createInterface({ input: response })
        .on('error', resolveUnknown)
        .on('line', (line) => void (line.startsWith(metric) && lines.push(line)))
        .on('close', () => resolve({ state: 'known', hash: newestHash(lines) }));
    }, resolveUnknown);
  });
}

/** Parses metric lines in Prometheus text format, and returns the key id hash that our KMS plugin reported most recently. */
export function newestHash(lines: readonly string[]): string {
  const samples = lines.flatMap((line) => {
    const [, labels = '', time] = /^\w+\{(.*)\} (\S+)$/.exec(line) ?? [];
    const hash = /key_id_hash="([^"]*)"/.exec(labels)?.[1];
    const isOurPlugin = labels.includes(`provider_name="${kmsPluginName}"`);
    return hash === undefined || !isOurPlugin ? [] : [{ hash, time: Number(time) }];
  });
  return samples.toSorted((a, b) => b.time - a.time)[0]?.hash ?? '';
}
