/** The versions that a new cluster runs. They are built for every lab. */
export const currentVersions = { kubernetes: '1.37.3', etcd: '3.7.4' } as const;

/** The previous minor versions, from which an upgrade starts. */
export const previousVersions = { kubernetes: '1.36.8', etcd: '3.6.16' } as const;

/**
 * One release of each older Kubernetes minor version, oldest first. They all use the same etcd version. Each takes ten minutes to build,
 * so they are built only for labs that request them.
 */
export const olderKubernetes = ['1.33.13', '1.34.4', '1.35.12', previousVersions.kubernetes] as const;

type OlderKubernetes = (typeof olderKubernetes)[number];
type OlderEtcd = typeof previousVersions.etcd;

interface Module {
  readonly version: string;
  /** Go build tags. */
  readonly tags: string;
  /** Linker flags that write the version into the programs. */
  readonly stamp: readonly string[];
}

/** Kubernetes programs get their version from linker flags. */
function kubernetesModule(version: string): Module {
  const [major, minor] = version.split('.');
  const stamp = ['k8s.io/component-base/version', 'k8s.io/client-go/pkg/version'].flatMap((goPackage) => [
    `-X ${goPackage}.gitVersion=v${version}`,
    `-X ${goPackage}.gitMajor=${major}`,
    `-X ${goPackage}.gitMinor=${minor}`,
  ]);
  // `main.Version` is agnhost's.
  return { version, tags: '', stamp: [...stamp, `-X main.Version=v${version}`] };
}

const currentModules = {
  temporal: { version: '1.5.1', tags: '', stamp: [] },
  'temporal-server': { version: '1.32.1', tags: '', stamp: [] },
  kubernetes: kubernetesModule(currentVersions.kubernetes),
  etcd: { version: currentVersions.etcd, tags: '', stamp: [] },
  vault: { version: '1.21.1', tags: 'minimal', stamp: [] },
  coredns: { version: '1.14.7', tags: '', stamp: [] },
  flannel: { version: '0.28.11', tags: '', stamp: ['-X github.com/flannel-io/flannel/pkg/version.Version=v0.28.11'] },
  // The last release of the CNI plugins that has `flannel`. The Go module to which that plugin moved is not available.
  'flannel-cni': {
    version: '0.9.1',
    tags: '',
    stamp: ['-X github.com/containernetworking/plugins/pkg/utils/buildversion.BuildVersion=v0.9.1'],
  },
  'metrics-server': {
    version: '0.8.0',
    tags: '',
    stamp: ['-X k8s.io/client-go/pkg/version.gitVersion=v0.8.0'],
  },
  crio: {
    version: '1.34.0',
    tags: 'containers_image_openpgp containers_image_ostree_stub exclude_graphdriver_btrfs',
    stamp: [],
  },
  helm: { version: '3.18.6', tags: '', stamp: ['-X helm.sh/helm/v3/internal/version.version=v3.18.6'] },
  'kube-bench': {
    version: '0.16.0',
    tags: '',
    stamp: ['-X github.com/aquasecurity/kube-bench/cmd.KubeBenchVersion=v0.16.0'],
  },
  pods: { version: '1.0.0', tags: '', stamp: [] },
  'vault-kms': { version: '1.4.0', tags: '', stamp: [] },
} as const satisfies Record<string, Module>;

/** A Go module is named after its directory in lab/toolchain. */
export type ModuleName = keyof typeof currentModules | `kubernetes-${OlderKubernetes}` | `etcd-${OlderEtcd}`;

/** The pinned versions of everything that the lab runs; each module's go.mod and go.sum pin the exact sources. */
export const modules = Object.fromEntries<Module>([
  ...Object.entries(currentModules),
  ...olderKubernetes.map((version) => [`kubernetes-${version}`, kubernetesModule(version)] as const),
  [`etcd-${previousVersions.etcd}`, { ...currentModules.etcd, version: previousVersions.etcd }],
]) as Readonly<Record<ModuleName, Module>>;

interface Tool {
  readonly module: ModuleName;
  readonly package: string;
  /** If set, the program is the package's tests. */
  readonly tests?: true;
  /** Packages that the program's main.go, its only file, imports for their side effects, and that the lab builds it without. */
  readonly leftOut?: readonly string[];
  /** Arguments that make the program print its version. */
  readonly askVersion: readonly string[];
  /** Text that identifies the pinned version in the program's version output. Defaults to the module's version number. */
  readonly versionText?: string;
}

const kubernetesTool = (name: string, askVersion: readonly string[] = ['--version']): Tool => ({
  module: 'kubernetes',
  package: `k8s.io/kubernetes/cmd/${name}`,
  askVersion,
});

/** Programs that run in the nodes' containers; the lab has them in older versions, too. */
const kubernetesPrograms = {
  'kube-apiserver': kubernetesTool('kube-apiserver'),
  'kube-controller-manager': kubernetesTool('kube-controller-manager'),
  'kube-scheduler': kubernetesTool('kube-scheduler'),
  'kube-proxy': kubernetesTool('kube-proxy'),
  kubelet: kubernetesTool('kubelet'),
} as const;

export type KubernetesProgram = keyof typeof kubernetesPrograms;

const etcdPrograms = {
  etcd: { module: 'etcd', package: 'go.etcd.io/etcd/server/v3', askVersion: ['--version'] },
  etcdctl: { module: 'etcd', package: 'go.etcd.io/etcd/etcdctl/v3', askVersion: ['version'] },
  etcdutl: { module: 'etcd', package: 'go.etcd.io/etcd/etcdutl/v3', askVersion: ['version'] },
} as const satisfies Record<string, Tool>;

/** Kubernetes' conformance tests, their runner, and the programs of their images. */
const conformancePrograms = {
  'e2e.test': { module: 'kubernetes', package: 'k8s.io/kubernetes/test/e2e', tests: true, askVersion: ['--version'] },
  ginkgo: {
    module: 'kubernetes',
    package: 'github.com/onsi/ginkgo/v2/ginkgo',
    askVersion: ['version'],
    versionText: '2.32.0',
  },
  agnhost: { module: 'kubernetes', package: 'k8s.io/kubernetes/test/images/agnhost', askVersion: ['--version'] },
  // These two can't print a version.
  nonewprivs: {
    module: 'kubernetes',
    package: 'k8s.io/kubernetes/test/images/nonewprivs',
    askVersion: [],
    versionText: 'Effective uid',
  },
  'sample-apiserver': {
    module: 'kubernetes',
    package: 'k8s.io/sample-apiserver',
    askVersion: ['--help'],
    versionText: 'wardle',
  },
} as const satisfies Record<string, Tool>;

const currentTools = {
  temporal: {
    module: 'temporal',
    package: 'github.com/temporalio/cli/cmd/temporal',
    askVersion: ['--version'],
    versionText: 'Server 1.29.1, UI 2.42.1',
  },
  // The programs that docker-compose.yml runs, at the newest patch releases that Go 1.26.8 compiles.
  'temporal-server': {
    module: 'temporal-server',
    package: 'go.temporal.io/server/cmd/server',
    askVersion: ['--version'],
  },
  'temporal-sql-tool': {
    module: 'temporal-server',
    package: 'go.temporal.io/server/cmd/tools/sql',
    askVersion: ['--version'],
  },
  'temporal-ui-server': {
    module: 'temporal-server',
    package: 'github.com/temporalio/ui-server/v2/cmd/server',
    askVersion: ['--version'],
    versionText: '2.55.0',
  },
  vault: { module: 'vault', package: 'github.com/hashicorp/vault', askVersion: ['version'] },
  ...etcdPrograms,
  kubectl: kubernetesTool('kubectl', ['version', '--client']),
  ...kubernetesPrograms,
  ...conformancePrograms,
  coredns: { module: 'coredns', package: 'cke.lab/toolchain/coredns', askVersion: ['-version'] },
  flanneld: {
    module: 'flannel',
    package: 'github.com/flannel-io/flannel',
    // One back end needs a C compiler, the other a cloud's library.
    leftOut: ['udp', 'tencentvpc'].map((backend) => `github.com/flannel-io/flannel/pkg/backend/${backend}`),
    askVersion: ['--version'],
  },
  'flannel-cni': {
    module: 'flannel-cni',
    package: 'github.com/containernetworking/plugins/plugins/meta/flannel',
    askVersion: [],
  },
  'metrics-server': {
    module: 'metrics-server',
    package: 'sigs.k8s.io/metrics-server/cmd/metrics-server',
    askVersion: ['--version'],
  },
  helm: { module: 'helm', package: 'helm.sh/helm/v3/cmd/helm', askVersion: ['version', '--short'] },
  crio: { module: 'crio', package: 'github.com/cri-o/cri-o/cmd/crio', askVersion: ['--version'] },
  'kube-bench': { module: 'kube-bench', package: 'github.com/aquasecurity/kube-bench', askVersion: ['version'] },
  'vault-kubernetes-kms': {
    module: 'vault-kms',
    package: 'cke.lab/vault-kms',
    askVersion: ['-version'],
    versionText: '1.4.0 with metrics',
  },
  'cke-lab-pause': { module: 'pods', package: './pause', askVersion: ['-version'] },
  'cke-lab-unbound-exporter': { module: 'pods', package: './unbound-exporter', askVersion: ['-version'] },
  'cke-lab-echo': { module: 'pods', package: './echo', askVersion: ['-version'] },
} as const satisfies Record<string, Tool>;

/** An older version of a program is named `<program>-<version>`, both in `tools` and in the lab's cache. */
type OlderToolName = `${KubernetesProgram}-${OlderKubernetes}` | `${keyof typeof etcdPrograms}-${OlderEtcd}`;

export type ProgramName = keyof typeof currentTools | OlderToolName;

/** Archives for images that need more of Debian than the lab's base root has. Each holds these packages and their dependencies. */
export const packageArchives = {
  'bash-static': ['bash-static'],
  'conformance-packages':
    'bash bind9-dnsutils busybox curl iproute2 libc-bin netbase netcat-openbsd nginx openssl socat'.split(' '),
} as const;

export type ArchiveName = keyof typeof packageArchives;

export type ToolName = ProgramName | ArchiveName;

const atVersion = (version: string, programs: Readonly<Record<string, Tool>>) =>
  Object.entries(programs).map(([name, tool]): [string, Tool] => [
    `${name}-${version}`,
    { ...tool, module: `${tool.module}-${version}` as ModuleName },
  ]);

/** Every program that the lab may need. */
export const tools = Object.fromEntries<Tool>([
  ...Object.entries(currentTools),
  ...olderKubernetes.flatMap((version) => atVersion(version, kubernetesPrograms)),
  ...atVersion(previousVersions.etcd, etcdPrograms),
]) as Readonly<Record<ProgramName, Tool>>;

/** Whether `versionOutput`, the program's output when run with `askVersion`, shows the pinned version. */
export function showsPinnedVersion(name: ProgramName, versionOutput: string): boolean {
  const { module, versionText = modules[module].version } = tools[name];
  return versionOutput.includes(versionText);
}
