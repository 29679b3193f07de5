import type Docker from 'dockerode';
import { z } from 'zod';
import { readAnswer } from '../../answer.ts';
import type { Engine } from '../docker/engine.ts';

export interface DockerFacts {
  version: string;
  /** Podman can be behind Docker's socket if the package podman-docker is installed. */
  engine: 'Docker' | 'Podman';
  /** Docker's security options, such as `selinux` (containers are labelled), `rootless` and `userns` (user ids are remapped). */
  securityOptions: string[];
  /** Version of the containerd that Docker uses. The same containerd may also run the pods. Absent if Docker is too old to report it. */
  containerd?: string;
  apiVersion: string;
  cgroupDriver: string;
  cgroupVersion: string;
  storageDriver: string;
  rootDirectory: string;
  kernel: string;
  operatingSystem: string;
  processors: number;
  memoryBytes: number;
  /** The node's clock minus this machine's clock. `uncertainty` is half the duration of the request. Both values are in milliseconds. */
  clockOffset: { milliseconds: number; uncertainty: number };
}

const dockerInfoSchema = z.object({
  CgroupDriver: z.string(),
  CgroupVersion: z.string().default('1'),
  Driver: z.string(),
  DockerRootDir: z.string(),
  KernelVersion: z.string(),
  OperatingSystem: z.string(),
  NCPU: z.number(),
  MemTotal: z.number(),
  /** Each entry looks like `name=seccomp,profile=builtin`. */
  SecurityOptions: z.array(z.string()).nullish(),
  /** RFC 3339 with nanoseconds. */
  SystemTime: z.string(),
});

/** All dockerode calls accept `abortSignal`, but its types declare the option only for some calls. */
type Abortable = Docker & {
  version(options: { abortSignal: AbortSignal }): Promise<Docker.DockerVersion>;
  info(options: { abortSignal: AbortSignal }): Promise<unknown>;
};

const retryOption = { repeat: 'when the channel broke' } as const;

const dockerVersion = (engine: Engine): Promise<Docker.DockerVersion> =>
  engine.call({
    ...retryOption,
    doing: 'report its version',
    use: (docker: Abortable, abortSignal) => docker.version({ abortSignal }),
  });

const containerdIn = ({ Components }: Docker.DockerVersion) =>
  Components?.find(({ Name }) => Name === 'containerd')?.Version;

/** `DockerFacts.containerd` alone. Needs no `docker info`, which can hang on a node whose containers are healthy. */
export const containerdVersion = async (engine: Engine): Promise<string | undefined> =>
  containerdIn(await dockerVersion(engine));

/** Returns what Docker reports about itself and its machine. Throws the same CkeErrors as the methods of `NodeDocker`. */
export async function dockerFacts(engine: Engine): Promise<DockerFacts> {
  const version = await dockerVersion(engine);
  const before = Date.now();
  const info = await engine.call({
    ...retryOption,
    doing: 'report its system information',
    use: async (docker: Abortable, abortSignal) => readAnswer(dockerInfoSchema, await docker.info({ abortSignal })),
  });
  const after = Date.now();
  const containerd = containerdIn(version);
  return {
    version: version.Version,
    engine: version.Components?.some(({ Name }) => Name.startsWith('Podman')) ? 'Podman' : 'Docker',
    securityOptions: (info.SecurityOptions ?? []).map((option) => /name=([^,]*)/.exec(option)?.[1] ?? option),
    ...(containerd && { containerd }),
    apiVersion: version.ApiVersion,
    cgroupDriver: info.CgroupDriver,
    cgroupVersion: info.CgroupVersion,
    storageDriver: info.Driver,
    rootDirectory: info.DockerRootDir,
    kernel: info.KernelVersion,
    operatingSystem: info.OperatingSystem,
    processors: info.NCPU,
    memoryBytes: info.MemTotal,
    clockOffset: {
      milliseconds: Math.round(Date.parse(info.SystemTime) - (before + after) / 2),
      uncertainty: Math.ceil((after - before) / 2),
    },
  };
}
