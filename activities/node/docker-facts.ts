import type Docker from 'dockerode';
import { z } from 'zod';
import type { Engine } from './engine.ts';

export interface DockerFacts {
  version: string;
  /** Podman answers on Docker's socket if the package podman-docker is installed. */
  engine: 'Docker' | 'Podman';
  /** Names such as `selinux` (containers are labelled), `rootless` and `userns` (containers have user ids of their own). */
  securityOptions: string[];
  /** Version of Docker's containerd, which may run pods, too; absent when an old Docker does not report it. */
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
  /** The node's clock minus ours, in milliseconds; the error is at most half the time of the request. */
  clockOffset: { milliseconds: number; uncertainty: number };
}

const engineSchema = z.object({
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

/** dockerode's types have the signal for some calls only, but all calls accept it. */
type Abortable = Docker & {
  version(options: { abortSignal: AbortSignal }): Promise<Docker.DockerVersion>;
  info(options: { abortSignal: AbortSignal }): Promise<unknown>;
};

/** Facts about Docker and its machine, as Docker reports them. Throws CkeError as NodeDocker does. */
export async function dockerFacts(engine: Engine): Promise<DockerFacts> {
  const ask = { repeat: 'when the channel broke' } as const;
  const version = await engine.call({
    ...ask,
    doing: 'tell its version',
    use: (docker: Abortable, abortSignal) => docker.version({ abortSignal }),
  });
  const before = Date.now();
  const answer = await engine.call({
    ...ask,
    doing: 'report its system information',
    use: (docker: Abortable, abortSignal) => docker.info({ abortSignal }),
  });
  const after = Date.now();
  const found = engineSchema.parse(answer);
  const containerd = version.Components?.find(({ Name }) => Name === 'containerd')?.Version;
  return {
    version: version.Version,
    engine: version.Components?.some(({ Name }) => Name.startsWith('Podman')) ? 'Podman' : 'Docker',
    securityOptions: (found.SecurityOptions ?? []).map((option) => /name=([^,]*)/.exec(option)?.[1] ?? option),
    ...(containerd && { containerd }),
    apiVersion: version.ApiVersion,
    cgroupDriver: found.CgroupDriver,
    cgroupVersion: found.CgroupVersion,
    storageDriver: found.Driver,
    rootDirectory: found.DockerRootDir,
    kernel: found.KernelVersion,
    operatingSystem: found.OperatingSystem,
    processors: found.NCPU,
    memoryBytes: found.MemTotal,
    clockOffset: {
      milliseconds: Math.round(Date.parse(found.SystemTime) - (before + after) / 2),
      uncertainty: Math.ceil((after - before) / 2),
    },
  };
}
