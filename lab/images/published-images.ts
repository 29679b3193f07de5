import type { ToolName } from '../versions.ts';

/** An image that the lab builds itself, under the name that a declaration uses by default. */
export interface ImageRecipe {
  readonly name: string;
  /** The image's base, main program, user, working directory and entrypoint. */
  readonly facts: ImageFacts;
  /** Programs to put into the image. Key: absolute path in the image. Value: the lab's name for the tool. */
  readonly programs: Readonly<Record<string, ToolName>>;
  /** Directories to copy from a node's Debian root. Key: absolute path in the image. Value: path on the node. */
  readonly packaged?: Readonly<Record<string, string>>;
  /** Shell commands that move files from Debian's packages to the paths that they have in the published image. */
  readonly arrange?: readonly string[];
  /** Whether pods run the image. If so, it is also imported into containerd. */
  readonly forPods: 'yes' | 'no';
}

/** The properties of an image that decide whether its container runs: user, program, paths, and the other files in it. */
export interface ImageFacts {
  /**
   * What the image contains besides the programs. `empty`: nothing. `distroless`: accounts and /tmp, no shell. `iptables`: distroless with
   * iptables, nft, ipset and modprobe, a shell and seven small tools. `busybox`: BusyBox alone. `debian`: a distribution with its shell
   * and tools.
   */
  readonly root: 'empty' | 'distroless' | 'iptables' | 'busybox' | 'debian';
  /** An image that the lab has built on `root` before, and on which this image is built. */
  readonly base?: string;
  /** Absolute path of the main program. */
  readonly program: string;
  /** File capabilities of the main program. The kernel refuses to execute the program in a container that is denied these capabilities. */
  readonly capabilities?: 'cap_net_bind_service=+ep';
  /** If set, `iptables`, `iptables-save` etc. link to a script that, on its first run, relinks them to the nft or legacy variant. */
  readonly iptables?: 'wrapper';
  /** The image's PATH. If omitted, the container runtime sets its default PATH. */
  readonly path?: string;
  readonly user: string;
  /** The image's WORKDIR. */
  readonly directory: string;
  readonly entrypoint: readonly string[];
  readonly command?: readonly string[];
  readonly stopSignal?: string;
}

export interface PublishedImage extends ImageFacts {
  /** URLs of the build files: first for the image itself, then for its base images. */
  readonly sources: readonly [string, ...string[]];
}

const usualPath = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

const kubernetesRepository = 'https://github.com/kubernetes/kubernetes/blob/master';
const releaseRepository = 'https://github.com/kubernetes/release/blob/master/images/build';
const distroless = 'https://github.com/GoogleContainerTools/distroless/blob/main/static/static.bzl';

/** A control plane image. Its entrypoint `go-runner` can redirect logs to files; the lab's images don't contain `go-runner`. */
const controlPlane = (name: string): PublishedImage => ({
  root: 'distroless',
  program: `/usr/local/bin/${name}`,
  path: usualPath,
  user: '0',
  directory: '/',
  entrypoint: ['/go-runner'],
  sources: [
    `${kubernetesRepository}/build/server-image/Dockerfile`,
    `${releaseRepository}/go-runner/Dockerfile`,
    distroless,
  ],
});

/**
 * Facts about each default image as it is published, keyed by its name under `images` in a declaration. The lab builds its images from
 * these entries, so that anything that fails with a published image also fails in the lab.
 */
export const publishedImages = {
  etcd: {
    root: 'distroless',
    program: '/usr/local/bin/etcd',
    path: usualPath,
    user: '0',
    directory: '/var/lib/etcd/',
    entrypoint: [],
    command: ['/usr/local/bin/etcd'],
    sources: ['https://github.com/etcd-io/etcd/blob/release-3.7/Dockerfile', distroless],
  },
  rivers: {
    root: 'debian',
    program: '/usr/local/sbin/haproxy',
    path: usualPath,
    user: 'haproxy',
    directory: '/var/lib/haproxy',
    entrypoint: ['docker-entrypoint.sh'],
    command: ['haproxy', '-f', '/usr/local/etc/haproxy/haproxy.cfg'],
    stopSignal: 'SIGUSR1',
    sources: ['https://github.com/docker-library/haproxy/blob/master/3.0/Dockerfile'],
  },
  'kube-apiserver': {
    ...controlPlane('kube-apiserver'),
    capabilities: 'cap_net_bind_service=+ep',
    sources: [
      `${kubernetesRepository}/build/server-image/kube-apiserver/Dockerfile`,
      `${releaseRepository}/go-runner/Dockerfile`,
      distroless,
    ],
  },
  'kube-controller-manager': controlPlane('kube-controller-manager'),
  'kube-scheduler': controlPlane('kube-scheduler'),
  'kube-proxy': {
    ...controlPlane('kube-proxy'),
    root: 'iptables',
    iptables: 'wrapper',
    sources: [
      `${kubernetesRepository}/build/server-image/Dockerfile`,
      `${releaseRepository}/distroless-iptables/distroless-bookworm/Dockerfile`,
      'https://github.com/kubernetes-sigs/iptables-wrappers/blob/v2/iptables-wrapper-installer.sh',
    ],
  },
  kubelet: {
    root: 'debian',
    program: '/usr/local/bin/kubelet',
    iptables: 'wrapper',
    user: '0',
    directory: '/',
    entrypoint: ['/usr/local/bin/kubelet'],
    sources: [
      'https://github.com/siderolabs/kubelet/blob/v1.37.3/Dockerfile',
      'https://github.com/kubernetes-sigs/iptables-wrappers/blob/v2/iptables-wrapper-installer.sh',
    ],
  },
  coredns: {
    root: 'distroless',
    program: '/coredns',
    capabilities: 'cap_net_bind_service=+ep',
    path: usualPath,
    user: '65532:65532',
    directory: '/',
    entrypoint: ['/coredns'],
    sources: ['https://github.com/coredns/coredns/blob/master/Dockerfile', distroless],
  },
  unbound: {
    root: 'debian',
    program: '/usr/local/unbound/sbin/unbound',
    path: `/usr/local/unbound/sbin:/usr/local/bin:${usualPath}`,
    user: '0',
    directory: '/',
    entrypoint: ['unbound', '-d', '-p'],
    sources: [
      'https://github.com/cybozu/neco-containers/blob/main/unbound/Dockerfile',
      'https://github.com/cybozu/ubuntu-base/blob/main/24.04/ubuntu/Dockerfile',
    ],
  },
  'unbound-exporter': {
    root: 'empty',
    program: '/bin/unbound_exporter',
    user: '10000:10000',
    directory: '/',
    entrypoint: ['/bin/unbound_exporter'],
    sources: ['https://github.com/cybozu/neco-containers/blob/main/unbound_exporter/Dockerfile'],
  },
  'vault-kms': {
    root: 'distroless',
    program: '/vault-kubernetes-kms',
    path: usualPath,
    user: '0',
    directory: '/',
    entrypoint: ['/vault-kubernetes-kms'],
    sources: ['https://github.com/FalcoSuessgott/vault-kubernetes-kms/blob/v1.4.0/Dockerfile.goreleaser', distroless],
  },
  'cni-plugins': {
    root: 'busybox',
    program: '/opt/cni/bin/loopback',
    user: '0',
    directory: '/',
    entrypoint: ['./install-cnis.sh'],
    sources: ['https://github.com/rancher/image-build-cni-plugins/blob/master/Dockerfile'],
  },
  // The published image is Alpine with these programs and more. Flannel with VXLAN runs only iptables.
  flannel: {
    root: 'iptables',
    program: '/opt/bin/flanneld',
    iptables: 'wrapper',
    path: usualPath,
    user: '0',
    directory: '/',
    entrypoint: ['/opt/bin/flanneld'],
    sources: ['https://github.com/flannel-io/flannel/blob/v0.28.11/images/Dockerfile'],
  },
  pause: {
    root: 'empty',
    program: '/pause',
    user: '65535:65535',
    directory: '/',
    entrypoint: ['/pause'],
    sources: [`${kubernetesRepository}/build/pause/Dockerfile`],
  },
} as const satisfies Record<string, PublishedImage>;
