import { expect, test } from 'vitest';
import { dockerFacts } from './docker-facts.ts';
import type { Engine } from '../docker/engine.ts';

const dockerInfo = {
  CgroupDriver: 'systemd',
  Driver: 'overlay2',
  DockerRootDir: '/var/lib/docker',
  KernelVersion: '6.12.0',
  OperatingSystem: 'Debian GNU/Linux 13 (trixie)',
  NCPU: 2,
  MemTotal: 4_000_000_000,
  SystemTime: '2026-01-01T00:00:00.123456789Z',
};

test.each([
  [
    'its own containerd',
    [
      { Name: 'Engine', Version: '26.1.5' },
      { Name: 'containerd', Version: '1.7.24' },
    ],
    '1.7.24',
  ],
  ['no components', undefined, undefined],
])(
  'the containerd version is taken from Docker’s components, if listed there (Docker lists %s)',
  async (_what, Components, containerd) => {
    const docker = {
      version: async () => ({ Version: '26.1.5', ApiVersion: '1.45', Components }),
      info: async () => dockerInfo,
    };
    const engine = { call: ({ use }: { use: (of: typeof docker) => unknown }) => use(docker) };
    expect((await dockerFacts(engine as unknown as Engine)).containerd).toBe(containerd);
  },
);
