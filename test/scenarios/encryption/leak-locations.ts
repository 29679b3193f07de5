import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { runningProcess } from '../../../lab/processes.ts';
import { writeAtomically } from '../../../lab/state.ts';
import { dockerOf } from '../support/containers.ts';
import { fromJson } from '../support/json.ts';
import { clientCredentials } from '../support/servers.ts';
import { lab, run } from '../support/harness.ts';

/** Each exported function returns the contents of one place where a secret could leak. canaries.test.ts searches them for known secrets. */

export async function temporalDatabase(): Promise<string> {
  const directory = lab.paths.server('temporal');
  const files = readdirSync(directory).filter((file) => file.includes('.db'));
  return files.map((file) => readFileSync(join(directory, file), 'latin1')).join('\n');
}

interface ListedWorkflow {
  execution: { workflowId: string; runId: string };
}

export async function exportedHistories(): Promise<string> {
  const listed = fromJson<ListedWorkflow[]>(
    await run('temporal', 'workflow', 'list', '--limit', '200', '--output', 'json'),
  );
  const texts: string[] = [];
  for (const { execution } of listed) {
    const { workflowId, runId } = execution;
    texts.push(
      await run('temporal', 'workflow', 'show', '--workflow-id', workflowId, '--run-id', runId, '--output', 'json'),
    );
  }
  return texts.join('\n');
}

export async function workerLogs(): Promise<string> {
  const directory = join(lab.paths.directory, 'log');
  const logs = readdirSync(directory).filter((file) => file.startsWith('worker-'));
  const texts = logs.map((file) => readFileSync(join(directory, file), 'utf8')).filter((text) => text !== '');
  return texts.join('\n');
}

export async function workerMetrics(): Promise<string> {
  const { workerMetrics: port } = lab.record().ports;
  return (await fetch(`http://127.0.0.1:${port}/metrics`)).text();
}

export async function containerInspectOutput(): Promise<string> {
  const perNode = await Promise.all(
    lab.nodes().map(async (node) => {
      const docker = dockerOf(node);
      const listed = await docker.listContainers({ all: true });
      return Promise.all(listed.map(({ Id }) => docker.getContainer(Id).inspect()));
    }),
  );
  return JSON.stringify(perNode);
}

/** The container logs and the temporary files of all nodes. */
export function nodeLogsAndTempFiles(): Promise<string> {
  const logs = 'for id in $(docker ps --all --quiet); do docker logs --tail 20000 "$id" 2>&1; done';
  const leftovers = String.raw`find /tmp /var/tmp -xdev -type f -size -4096k -exec cat {} + 2>/dev/null || true`;
  return onNodes(`${logs}; ${leftovers}`);
}

export async function commandLines(): Promise<string> {
  const ofNodes = await onNodes('cat /proc/*/cmdline /proc/*/environ 2>/dev/null || true');
  const worker = runningProcess(lab.paths.record('worker-1'));
  const ofWorker = ['cmdline', 'environ'].map((what) => readFileSync(`/proc/${worker?.pid}/${what}`, 'utf8'));
  return [ofNodes, ...ofWorker].join('\n').replaceAll('\0', ' ');
}

async function onNodes(script: string): Promise<string> {
  return (await Promise.all(lab.nodes().map((node) => node.exec(['sh', '-c', script])))).join('\n');
}

export const managementEtcd = (): Promise<string> => run('etcdctl', 'get', '', '--prefix');

/** All contents of the cluster's own etcd. Secrets are stored there, and must not appear in plain text. */
export async function clusterEtcd(): Promise<string> {
  const { etcd } = await clientCredentials();
  const pemPath = (name: string) => join(lab.paths.directory, `cluster-etcd-${name}.pem`);
  const pem = { ca: etcd.ca, cert: etcd.certificate, key: etcd.privateKey };
  for (const [name, text] of Object.entries(pem)) writeAtomically(pemPath(name), text, 0o600);
  const connection = {
    ENDPOINTS: `https://${lab.node('cp-1').address}:2379`,
    CACERT: pemPath('ca'),
    CERT: pemPath('cert'),
    KEY: pemPath('key'),
  };
  const environment = Object.entries(connection).map(([name, value]) => `ETCDCTL_${name}=${value}`);
  return run('env', ...environment, 'etcdctl', 'get', '', '--prefix');
}
