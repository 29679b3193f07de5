import { linkToWrapperCommand, updateAlternativesCommand } from './iptables-wrapper.ts';
import type { ImageFacts } from './published-images.ts';

/**
 * The tar archive, next to the Dockerfile, that holds the image's own files. An archive is used because `ADD` preserves the file
 * capabilities in it.
 */
export const rootArchiveName = 'root.tar';

interface DockerfileOptions {
  readonly facts: ImageFacts;
  /** Name of the plain Debian image. */
  readonly debian: string;
  /** Name of the plain BusyBox image. */
  readonly busybox: string;
  /** Shell commands that move the files of Debian's packages to the paths that they have in the published image. */
  readonly arrange?: readonly string[];
}

/** Returns the Dockerfile from which the lab builds an image with the given properties. */
export function dockerfile(options: DockerfileOptions): string {
  return [...rootFilesystemLines(options), ...configurationLines(options.facts), ''].join('\n');
}

function rootFilesystemLines({
  facts: { root, base, iptables },
  debian,
  busybox,
  arrange = [],
}: DockerfileOptions): string[] {
  if (root === 'debian' || root === 'busybox') {
    const commands = [...arrange, ...(iptables === 'wrapper' ? [updateAlternativesCommand] : [])];
    return [
      `FROM ${base ?? { debian, busybox }[root]}`,
      `ADD ${rootArchiveName} /`,
      ...commands.map((command) => `RUN ${command}`),
    ];
  }
  if (root !== 'iptables') return ['FROM scratch', `ADD ${rootArchiveName} /`];
  const staging = `${stageIptablesScript}; ${linkToWrapperCommand('/stage')}`;
  return [
    `FROM ${debian} AS debian`,
    `RUN ${staging}`,
    'FROM scratch',
    'COPY --from=debian /stage/ /',
    `ADD ${rootArchiveName} /`,
  ];
}

/**
 * Fills /stage with a shell, seven tools, the programs of four packages, and the libraries that all of these load. Also copies
 * /etc/protocols and /etc/services, which every distroless image has. Without these two files, a restarted kube-proxy
 * doesn't recognise its own nftables rules and deletes them.
 */
const stageIptablesScript = [
  'set -e',
  'cd /',
  'for directory in bin sbin lib lib64; do mkdir -p stage/usr/$directory; ln -s usr/$directory stage/$directory; done',
  "packaged=$(dpkg -L iptables ipset kmod nftables | grep -E '^(/usr)?/s?bin/.')",
  'tools=$(for tool in sh dash cat chmod grep ln rm sleep wc; do echo /usr/bin/$tool; done)',
  'cp -a --parents $packaged $tools /usr/lib/*/xtables /etc/protocols /etc/services stage',
  "libraries=$(ldd $packaged $tools /usr/lib/*/xtables/*.so 2>&1 | grep -o '/[^ :]*[.]so[^ :]*' | sort -u)",
  'cp -L --parents $libraries stage',
].join('; ');

function configurationLines({ path, user, directory, stopSignal, entrypoint, command }: ImageFacts): string[] {
  return [
    ...(path === undefined ? [] : [`ENV PATH=${path}`]),
    `USER ${user}`,
    `WORKDIR ${directory}`,
    ...(stopSignal === undefined ? [] : [`STOPSIGNAL ${stopSignal}`]),
    ...(entrypoint.length === 0 ? [] : [`ENTRYPOINT ${JSON.stringify(entrypoint)}`]),
    ...(command === undefined ? [] : [`CMD ${JSON.stringify(command)}`]),
  ];
}
