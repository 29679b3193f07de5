import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import type { ContainerEvent } from '../../activities/nodes/docker/container-events.ts';
import type { NodeDocker } from '../../activities/nodes/docker/docker.ts';
import type { ContainerSpec } from '../../cluster/components/spec.ts';
import { currentVersions } from '../../lab/versions.ts';
import { complaintOf, startTestNode, type TestNode } from '../fixtures/lab-node.ts';

let testNode: TestNode;
let docker: NodeDocker;

beforeAll(async () => {
  testNode = await startTestNode('node-docker');
  docker = testNode.open().docker(testNode.target);
});
beforeEach(() => inNode('docker rm -f rivers etcd kubelet 2>/dev/null || true'));
afterAll(() => testNode?.stop());

/** A long timeout, because the machine that hosts the lab may be busy. */
const longTimeout = { timeout: 60_000 };

const inNode = (script: string) => testNode.host.exec(['sh', '-c', script]);

/** A container that runs until it is stopped. */
const spec: ContainerSpec = {
  image: 'cke.lab/busybox:1',
  command: ['sh', '-c', 'trap "exit 3" TERM; echo "hello from $WHO"; echo second >&2; while :; do sleep 0.1; done'],
  env: { WHO: 'rivers' },
  mounts: [],
  tmpfs: [],
  privilege: 'none',
  pid: 'container',
  restart: 'no',
  stop_seconds: 5,
};
const labels = { 'cke.cluster': 'demo', 'cke.spec': '{"some":"json"}' };

async function run(name = 'rivers', overrides: Partial<ContainerSpec> = {}): Promise<string> {
  const { id } = await docker.create({ name, spec: { ...spec, ...overrides }, labels });
  await docker.start(id);
  return id;
}

describe('a container', () => {
  test('is created, started, listed, inspected, stopped and removed', async () => {
    const created = await docker.create({ name: 'rivers', spec, labels });
    expect(created.outcome).toBe('created');
    expect(await docker.start(created.id)).toBe('started');
    const [listed] = await docker.list();
    expect(listed).toMatchObject({ id: created.id, name: 'rivers', image: spec.image, labels, state: 'running' });
    expect(await docker.inspect('rivers')).toMatchObject({
      id: created.id,
      state: 'running',
      restarts: 0,
      exitCode: 0,
    });
    // Docker reads stdout and stderr concurrently, so the order of the lines is random.
    const logged = async () => (await docker.logs(created.id, 5)).toSorted();
    await expect.poll(logged, longTimeout).toEqual(['hello from rivers', 'second']);
    expect(await docker.stop(created.id, 5)).toBe('stopped');
    expect(await docker.list()).toMatchObject([{ state: 'exited', exitCode: 3, upSeconds: 0 }]);
    expect(await docker.remove(created.id)).toBe('removed');
    expect(await docker.list()).toEqual([]);
  });

  test('has the host’s network and hostname, a read-only root, a rotated log, and the requested mounts', async () => {
    const id = await run('kubelet', {
      privilege: 'privileged',
      pid: 'host',
      restart: 'always',
      tmpfs: ['/scratch'],
      mounts: [
        {
          source: '/var/lib/kubelet',
          destination: '/kubelet',
          access: 'rw',
          propagation: 'rshared',
          source_kind: 'created',
        },
        { source: '/var/lib/not-there-yet', destination: '/made', access: 'ro', source_kind: 'created' },
        { source: '/etc/hostname', destination: '/name', access: 'ro', source_kind: 'required' },
      ],
    });
    const inside = (command: string) => inNode(`docker exec ${id} sh -c '${command}'`);
    expect((await inside('hostname')).trim()).toBe('cp-1');
    expect(await inside('cat /name')).toBe('cp-1\n');
    expect(await inside('cat /proc/1/comm')).toMatch(/tini/);
    expect((await testNode.host.tryExec(['docker', 'exec', id, 'touch', '/x'])).stderr).toContain('Read-only');
    expect((await testNode.host.tryExec(['docker', 'exec', id, 'touch', '/made/x'])).stderr).toContain('Read-only');
    await inside('touch /scratch/x /kubelet/x');
    const seen: unknown = JSON.parse(await inNode(`docker inspect ${id} --format '{{json .HostConfig}}'`));
    expect(seen).toMatchObject({
      NetworkMode: 'host',
      UTSMode: 'host',
      RestartPolicy: { Name: 'always' },
      LogConfig: { Type: 'json-file', Config: { 'max-size': '10m', 'max-file': '3' } },
    });
  });

  test('is refused if a required directory is missing, and the directory is not created', async () => {
    const mounts = [{ source: '/var/lib/gone', destination: '/d', access: 'rw', source_kind: 'required' } as const];
    const complaint = await complaintOf(docker.create({ name: 'etcd', spec: { ...spec, mounts }, labels }));
    expect(complaint).toMatchObject({
      code: 'DockerFailed',
      got: expect.stringContaining('bind source path does not exist'),
    });
    expect((await testNode.host.tryExec(['test', '-e', '/var/lib/gone'])).code).toBe(1);
  });

  test('does not start again if a required directory was removed while the container was stopped', async () => {
    await inNode('mkdir -p /var/lib/soon-gone');
    const mounts = [
      { source: '/var/lib/soon-gone', destination: '/d', access: 'rw', source_kind: 'required' } as const,
    ];
    const id = await run('etcd', { mounts });
    await docker.stop(id, 1);
    await inNode('rmdir /var/lib/soon-gone');
    expect(await complaintOf(docker.start(id))).toMatchObject({ code: 'DockerFailed' });
    expect((await docker.inspect(id))?.state).toBe('exited');
  });

  test('whose program is missing fails to start, with an error that names the program', async () => {
    const { id } = await docker.create({ name: 'rivers', spec: { ...spec, command: ['no-such-program'] }, labels });
    expect((await complaintOf(docker.start(id))).got).toContain('no-such-program');
  });

  test('that keeps crashing shows its restart count and its log', async () => {
    const id = await run('rivers', { command: ['sh', '-c', 'echo dying; exit 7'], restart: 'always' });
    await expect.poll(async () => (await docker.inspect(id))?.restarts, longTimeout).toBeGreaterThan(1);
    expect(await docker.logs(id, 1)).toEqual(['dying']);
  });
});

describe('a delayed or repeated Docker call', () => {
  test('creates nothing if the name is taken, and returns the id of the existing container', async () => {
    const id = await run();
    expect(await docker.create({ name: 'rivers', spec, labels })).toEqual({ outcome: 'exists', id });
  });

  test('changes nothing if it starts a running container or stops a stopped container', async () => {
    const id = await run();
    expect(await docker.start(id)).toBe('already-running');
    await docker.stop(id, 1);
    expect(await docker.stop(id, 1)).toBe('already-stopped');
  });

  test('reports that its container is gone, and leaves a newer container of the same name alone', async () => {
    const old = await run();
    await docker.stop(old, 1);
    await docker.remove(old);
    const newer = await run();
    expect([await docker.start(old), await docker.stop(old, 1), await docker.remove(old)]).toEqual([
      'gone',
      'gone',
      'gone',
    ]);
    expect(await docker.logs(old, 5)).toEqual([]);
    expect(await docker.inspect(old)).toBeUndefined();
    expect(await docker.list()).toMatchObject([{ id: newer, state: 'running' }]);
  });

  test('never removes a running container', async () => {
    const id = await run();
    expect(await complaintOf(docker.remove(id))).toMatchObject({ code: 'DockerFailed' });
    expect(await docker.list()).toMatchObject([{ id, state: 'running' }]);
  });
});

describe('images', () => {
  test('are reported as present or absent', async () => {
    expect(await docker.hasImage('haproxy:3.0.25')).toBe(true);
    expect(await docker.hasImage('haproxy:9.9.9')).toBe(false);
    const references = (await docker.images()).flatMap((image) => image.references);
    expect(references).toContain(`registry.k8s.io/kube-apiserver:v${currentVersions.kubernetes}`);
  });

  test('are removed by name, but an image that a container uses is kept', async () => {
    const [kept, old] = ['cke.lab/busybox:1', 'cke.lab/old:1'];
    await inNode(`docker tag ${kept} ${old}`);
    await run('etcd', { image: old });
    await inNode(`docker rmi ${kept} && docker tag ${old} ${kept}`);
    expect(await docker.removeImage(old)).toBe('removed');
    expect(await docker.removeImage(old)).toBe('gone');
    expect(await docker.removeImage(kept)).toBe('in-use');
    expect(await docker.hasImage(kept)).toBe(true);
  });

  test('cause ImageMissing on create and on pull if the registry lacks them; the pull error names the image', async () => {
    const image = '127.0.0.1:5999/nobody/nothing:1';
    const complaint = await complaintOf(docker.pull(image));
    expect(complaint).toMatchObject({ code: 'ImageMissing', message: expect.stringContaining(image) });
    const create = docker.create({ name: 'rivers', spec: { ...spec, image }, labels });
    expect((await complaintOf(create)).code).toBe('ImageMissing');
  });
});

describe('events', () => {
  test('are reported for our containers only, until the listener aborts', async () => {
    const controller = new AbortController();
    const seen: ContainerEvent[] = [];
    const open = Promise.withResolvers<void>();
    const eventStream = docker.events({
      signal: controller.signal,
      onEvent: (event) => seen.push(event),
      onOpen: () => open.resolve(),
    });
    await open.promise;
    await inNode('docker run --rm --network none --name stranger cke.lab/busybox:1 true');
    const id = await run('etcd', { command: ['sh', '-c', 'exit 5'] });
    await expect.poll(() => seen.map(({ action }) => action), longTimeout).toEqual(['create', 'start', 'die']);
    expect(seen.at(-1)).toMatchObject({ container: 'etcd', id, exitCode: 5 });
    controller.abort();
    await eventStream;
  });

  test('end with an error when Docker stops', async () => {
    const open = Promise.withResolvers<void>();
    const streamComplaint = complaintOf(
      docker.events({ signal: AbortSignal.timeout(60_000), onEvent: () => undefined, onOpen: () => open.resolve() }),
    );
    await open.promise;
    await testNode.host.stopService('dockerd');
    try {
      expect(await streamComplaint).toMatchObject({ code: 'DockerFailed', node: 'cp-1' });
    } finally {
      await testNode.host.startService('dockerd');
      await expect
        .poll(
          () =>
            docker.list().then(
              () => 'up',
              () => 'down',
            ),
          longTimeout,
        )
        .toBe('up');
    }
  });
});

test('Docker reports the facts that preflight needs', async () => {
  const facts = await docker.facts();
  expect(facts).toMatchObject({
    cgroupDriver: 'cgroupfs',
    storageDriver: 'overlay2',
    rootDirectory: '/var/lib/docker',
  });
  expect(Math.abs(facts.clockOffset.milliseconds) - facts.clockOffset.uncertainty).toBeLessThan(100);
});

/** The problems that preflight finds on the node. Ignores swap and cgroup version 1, which the lab's host may have. */
async function preflightProblems(): Promise<string[]> {
  const found = await testNode.open().preflight(testNode.declaration, testNode.node, (image) => docker.pull(image));
  return found.filter((sentence) => !/^swap|^it has cgroup version 1/u.test(sentence));
}

describe('the preflight check before a node is first changed', () => {
  test('finds no problem on a correctly prepared node', async () => {
    expect(await preflightProblems()).toEqual([]);
  });

  test('reports all problems at once, and leaves no container behind', async () => {
    await inNode('sysctl -qw net.ipv4.ip_forward=0; mv /run/containerd/containerd.sock /run/containerd/other.sock');
    const server = '$s = IO::Socket::INET->new(LocalPort => 6443, Listen => 1) or die; sleep 600';
    await inNode(`setsid perl -MIO::Socket::INET -e '${server}' >/dev/null 2>&1 & echo $! >/tmp/server.pid`);
    await expect.poll(() => inNode('ss -Hltn sport = :6443'), longTimeout).not.toBe('');
    try {
      expect(await preflightProblems()).toEqual([
        'net/ipv4/ip_forward is 0, want 1: sysctl -w net.ipv4.ip_forward=1 && echo net.ipv4.ip_forward=1 >/etc/sysctl.d/99-cke-ip_forward.conf',
        'there is no CRI socket at /run/containerd/containerd.sock: systemctl enable --now containerd',
        "port 6443 is in use, and kube-apiserver needs it: find the program that uses it, and stop that program: ss -ltnp 'sport = :6443'",
      ]);
    } finally {
      await inNode(
        'kill $(cat /tmp/server.pid); sysctl -qw net.ipv4.ip_forward=1; mv /run/containerd/other.sock /run/containerd/containerd.sock',
      );
    }
    expect(await inNode('docker ps -aq --filter name=cke-preflight')).toBe('');
  });
});
