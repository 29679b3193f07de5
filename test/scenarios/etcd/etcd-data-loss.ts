import { dockerOf } from '../support/containers.ts';
import { lab } from '../support/harness.ts';

/** The path on the node of the etcd container's data directory. */
export async function dataDirectory(name: string): Promise<string> {
  const mounts = (await dockerOf(lab.node(name)).getContainer('etcd').inspect()).HostConfig.Mounts ?? [];
  const data = mounts.find(({ Source }) => Source.startsWith('/var/lib/'));
  if (data === undefined) throw new Error(`no data directory among the mounts: ${JSON.stringify(mounts)}`);
  return data.Source;
}

/** Kills the etcd member and deletes its data in one command, so that a restart finds no data. Returns the data directory. */
export async function loseData(name: string): Promise<string> {
  const directory = await dataDirectory(name);
  await killEtcdAndRun(name, `rm -rf ${directory}/member && ls -A ${directory}`);
  return directory;
}

/** Like `loseData`, but moves the data to `backupDirectory`, from where it can be restored. */
export async function putDataAside(name: string, backupDirectory: string): Promise<string> {
  const directory = await dataDirectory(name);
  await killEtcdAndRun(
    name,
    `mkdir -p ${backupDirectory} && mv ${directory}/member ${backupDirectory}/ && ls -A ${directory}`,
  );
  return directory;
}

async function killEtcdAndRun(name: string, command: string): Promise<void> {
  await lab.node(name).exec(['sh', '-c', `docker kill etcd >/dev/null && ${command}`]);
}
