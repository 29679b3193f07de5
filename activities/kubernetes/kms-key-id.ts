import type { Agent } from 'node:https';
import { createInterface } from 'node:readline';
import { endpoint, ports } from '../../cluster/components/endpoint.ts';
import { kmsPluginName } from '../../cluster/encryption/cipher.ts';
import type { ClientCredentials } from '../credentials.ts';
import { answerTo } from './kept-connections.ts';

/** What an API server knows about the key of its KMS plugin: the hash of the key id, empty before the plugin's first answer. */
export type KmsKeyId = { state: 'known'; hash: string } | { state: 'unknown'; because: string };

interface Asked {
  address: string;
  credentials: ClientCredentials;
  agent: Agent;
}

const deadlineMilliseconds = 10_000;

/** Metric with the hash of the key id; its value is the time of the plugin's latest answer. */
const metric = 'apiserver_envelope_encryption_key_id_hash_status_last_timestamp_seconds';

/** Reads the hash of the key id from the metrics of one API server. Never throws. */
export function kmsKeyIdAt({ address, credentials, agent }: Asked): Promise<KmsKeyId> {
  const { ca, certificate: cert, privateKey: key } = credentials;
  const url = `https://${endpoint(address, ports.apiServer)}/metrics`;
  return new Promise((resolve) => {
    const failed = ({ message: because }: Pick<Error, 'message'>) => resolve({ state: 'unknown', because });
    const signal = AbortSignal.timeout(deadlineMilliseconds);
    answerTo(url, { agent, ca, cert, key, signal }).then((response) => {
      if (response.statusCode !== 200) {
        response.resume();
        failed({ message: `/metrics answers ${response.statusCode}` });
        return;
      }
      const lines: string[] = [];
      response.on('error', failed);
      createInterface({ input: response })
        .on('line', (line) => void (line.startsWith(metric) && lines.push(line)))
        .on('close', () => resolve({ state: 'known', hash: newestHash(lines) }));
    }, failed);
  });
}

/** The hash with the latest time, from lines in the text format of Prometheus. */
export function newestHash(lines: readonly string[]): string {
  const answers = lines.flatMap((line) => {
    const [, labels = '', time] = /^\w+\{(.*)\} (\S+)$/.exec(line) ?? [];
    const hash = /key_id_hash="([^"]*)"/.exec(labels)?.[1];
    const ours = labels.includes(`provider_name="${kmsPluginName}"`);
    return hash === undefined || !ours ? [] : [{ hash, time: Number(time) }];
  });
  return answers.toSorted((a, b) => b.time - a.time)[0]?.hash ?? '';
}
