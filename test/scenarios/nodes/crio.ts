import { cpSync, existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { run } from '../../../lab/command.ts';
import { pauseImage } from '../../../lab/images/images.ts';
import { runcPath } from '../../../lab/node/files.ts';
import { runtimeForNodes } from '../../../lab/node/runtime.ts';
import { Progress } from '../../../lab/progress.ts';
import { unpackPackages } from '../../../lab/requirements.ts';
import { cacheDirectory } from '../../../lab/state.ts';
import { resolveTools } from '../../../lab/toolchain.ts';
import { lab, until } from '../support/harness.ts';
import { moduleSources } from '../support/sources.ts';
import type { Registry } from './registry.ts';

export const crioSocket = '/var/run/crio/crio.sock';

/** Where a node finds CRI-O's binaries. A lab node's /var/lib is a directory on the host, so the host can copy files into it. */
const programsDirectoryOnNode = '/var/lib/crio-programs';

/** Collects CRI-O and its helpers in one directory: `crio` and `pinns` from CRI-O's Go module, `conmon` and its library from Debian. */
export async function collectCrioPrograms(): Promise<string> {
  const directory = join(cacheDirectory(), 'crio');
  const crio = (await resolveTools(['crio'], new Progress()))('crio');
  mkdirSync(directory, { recursive: true });
  cpSync(crio, join(directory, 'crio'));
  if (!existsSync(join(directory, 'pinns'))) await compilePinns(join(directory, 'pinns'));
  if (!existsSync(join(directory, 'usr/bin/conmon'))) await unpackPackages(directory, ['conmon', 'libglib2.0-0']);
  return directory;
}

async function compilePinns(program: string): Promise<void> {
  const sources = await moduleSources('crio', 'github.com/cri-o/cri-o');
  await run('sh', ['-ec', `gcc -O2 -static -o ${program} ${sources}/pinns/src/*.c`]);
}

/** Installs CRI-O as a node's second runtime, as an operator would. CRI-O pulls all lab-built images from `registry`. */
export async function startCrio(name: string, programs: string, registry: Registry): Promise<void> {
  const node = lab.node(name);
  cpSync(programs, join(node.disk, 'crio-programs'), { recursive: true, verbatimSymlinks: true });
  await node.exec(['sh', '-ec', installScript]);
  const write = (path: string, text: string) =>
    node.exec(['sh', '-ec', `mkdir -p $(dirname ${path}); cat >${path}`], text);
  await write(runtimeWrapperPath, runtimeWrapper);
  await node.exec(['chmod', '755', runtimeWrapperPath]);
  await write('/etc/crio/crio.conf', configuration);
  await write('/etc/containers/policy.json', JSON.stringify({ default: [{ type: 'insecureAcceptAnything' }] }));
  await write('/etc/containers/registries.conf', mirrors(registry.host));
  const auth = Buffer.from(registry.login).toString('base64');
  await write('/etc/crio/auth.json', JSON.stringify({ auths: { [registry.host]: { auth } } }));
  await node.exec(['sh', '-ec', 'setsid crio >/var/log/lab/crio.log 2>&1 </dev/null &']);
  await until(
    `CRI-O on ${name}`,
    async () => (await node.tryExec(['test', '-S', crioSocket])).code === 0 || undefined,
    {
      seconds: 30,
    },
  );
}

const installScript = `cp ${programsDirectoryOnNode}/crio ${programsDirectoryOnNode}/pinns /usr/local/bin/
cp ${programsDirectoryOnNode}/usr/bin/conmon /usr/bin/
cp -a ${programsDirectoryOnNode}/usr/lib/x86_64-linux-gnu/libglib-2.0.so.0* /usr/lib/x86_64-linux-gnu/
mkdir -p /var/lib/containers
`;

const runtimeWrapperPath = '/usr/local/sbin/runc-crio';

/** A runc wrapper that removes huge page limits. CRI-O sets them if the kernel has huge pages, but a lab node has no hugetlb cgroup. */
const runtimeWrapper = `#!/bin/sh
previous=
for argument in "$@"; do
  case $previous in --bundle | -b) sed -i -z 's/"hugepageLimits": *\\[[^]]*\\]/"hugepageLimits": []/g' "$argument/config.json" ;; esac
  previous=$argument
done
exec ${runcPath(runtimeForNodes())} "$@"
`;

const configuration = `[crio]
storage_driver = "overlay"
[crio.api]
listen = "${crioSocket}"
[crio.runtime]
cgroup_manager = "cgroupfs"
conmon_cgroup = "pod"
default_runtime = "runc"
pinns_path = "/usr/local/bin/pinns"
[crio.runtime.runtimes.runc]
runtime_path = "${runtimeWrapperPath}"
monitor_path = "/usr/bin/conmon"
monitor_cgroup = "pod"
[crio.image]
pause_image = "${pauseImage}"
pause_image_auth_file = "/etc/crio/auth.json"
global_auth_file = "/etc/crio/auth.json"
[crio.network]
network_dir = "/etc/cni/net.d"
plugin_dirs = ["/opt/cni/bin"]
[crio.nri]
enable_nri = false
`;

const mirrors = (host: string): string =>
  ['registry.k8s.io', 'ghcr.io', 'cke.lab']
    .map((prefix) => `[[registry]]\nprefix = "${prefix}"\nlocation = "${host}/${prefix}"\n`)
    .join('\n');
