import { describe, expect, test } from 'vitest';
import type { Declaration } from '../declaration/declaration.ts';
import { accepted, document, nodes, options, withKms } from '../declaration/testing/minimal.ts';
import { componentSpec, componentsOf } from './component-spec.ts';
import { components, componentInfo, type Component } from './component.ts';
import type { EtcdMembershipSpec } from './definition.ts';
import { specText, type ComponentSpec } from './spec.ts';

const settled: EtcdMembershipSpec = { start: 'settled', directory: 'm-1' };
const firstStart: EtcdMembershipSpec = {
  start: 'first',
  directory: 'm-1',
  token: 't0k3n',
  cluster: 'new',
  members: [{ name: '10.0.0.11', address: '10.0.0.11' }],
};

function spec(declaration: Declaration, component: Component, membership: EtcdMembershipSpec = settled): ComponentSpec {
  const [node] = declaration.nodes;
  if (node === undefined) throw new Error('no node');
  return componentSpec({ declaration, node, component, membership });
}

function declare(fields: Record<string, string> = {}): Declaration {
  return accepted(document({ ...withKms, ...fields }));
}

const generation2 = { defaults: 'defaults: 2' };

function containerdSources({ container }: ComponentSpec): string[] {
  return container.mounts
    .filter(({ destination }) => destination === '/var/lib/containerd')
    .map(({ source }) => source);
}

function kubeletConfig(config: string, extraOptions = ''): string {
  const fields = `config: {apiVersion: kubelet.config.k8s.io/v1beta1, kind: KubeletConfiguration${config}}`;
  return textOf(spec(declare(options('kubelet', extraOptions + fields)), 'kubelet'), 'kubelet/config.yml');
}

function textOf({ files }: ComponentSpec, suffix: string): string {
  const file = files.find(({ path }) => path.endsWith(suffix));
  return file?.content === 'text' ? file.text : '';
}

describe('what a node runs', () => {
  const withoutKubeProxy = declare(options('kube-proxy', 'disable: true'));
  const withEtcdRiversOnWorkers = declare(options('etcd-rivers', 'on_workers: true'));
  test.each([
    ['a control plane: everything', declare(), 0, components],
    [
      'a control plane without the kms encryption provider: everything but vault-kms',
      accepted(document()),
      0,
      components.filter((one) => one !== 'vault-kms'),
    ],
    ['a worker node: rivers, kubelet, kube-proxy', declare(), 1, ['rivers', 'kubelet', 'kube-proxy']],
    ['a worker node without kube-proxy', withoutKubeProxy, 1, ['rivers', 'kubelet']],
    ['a worker node with etcd-rivers', withEtcdRiversOnWorkers, 1, ['rivers', 'etcd-rivers', 'kubelet', 'kube-proxy']],
  ])('%s', (_, declaration, index, expected) => {
    const node = declaration.nodes[index];
    expect(node && componentsOf(declaration, node)).toEqual(expected);
  });
});

describe('every component', () => {
  const all = components.map((component) => spec(declare(), component));

  test.each(all.map((one) => [one.component, one] as const))(
    '%s keeps its files under its root directory, with mode 0600 except for certificates and public keys',
    (_, one) => {
      for (const file of one.files) {
        expect(file.path.startsWith(`${one.root}/`)).toBe(true);
        const secret =
          !['certificate', 'authority'].includes(file.content) &&
          !(file.content === 'service-account' && file.part === 'public');
        expect([file.path, file.mode]).toEqual([file.path, secret ? '0600' : '0644']);
      }
    },
  );

  test.each(all.map((one) => [one.component, one] as const))(
    '%s refers to no file under /etc other than its own files',
    (_, one) => {
      const ownPaths = new Set(one.files.map(({ path }) => path));
      const text = [
        one.container.command.join('\n'),
        ...one.files.map((file) => (file.content === 'text' ? file.text : '')),
      ].join('\n');
      const referenced = [...text.matchAll(/\/etc\/(?:kubernetes|etcd|rivers)\/[\w./-]+/g)].map(([path]) => path);
      expect(referenced.filter((path) => !ownPaths.has(path))).toEqual([]);
    },
  );

  test('no two components have a file at the same path', () => {
    const paths = all.flatMap(({ files }) => files.map(({ path }) => path));
    expect(paths.filter((path, index) => paths.indexOf(path) !== index)).toEqual([]);
  });

  test('each certificate kind is requested once per node', () => {
    const kinds = all.flatMap(({ files }) => [
      ...new Set(files.flatMap((file) => ('certificate' in file ? [file.certificate.kind] : []))),
    ]);
    expect(kinds.filter((kind, index) => kinds.indexOf(kind) !== index)).toEqual([]);
  });

  test('only kube-proxy has a writable root filesystem; the specs of other components omit root_filesystem', () => {
    const mentioning = all.filter((one) => specText(one).includes('root_filesystem'));
    expect(mentioning.map(({ component }) => component)).toEqual(['kube-proxy']);
  });

  test('no two mounts have the same destination', () => {
    for (const { container } of all) {
      const destinations = container.mounts.map(({ destination }) => destination);
      expect(new Set(destinations).size).toBe(destinations.length);
    }
  });
});

describe('what the user adds', () => {
  test('declared arguments come after ours', () => {
    const { command } = spec(declare(options('kube-scheduler', 'extra_args: ["--v=4"]')), 'kube-scheduler').container;
    expect(command.indexOf('--v=4')).toBeGreaterThan(command.indexOf('--tls-min-version=VersionTLS12'));
  });

  test.each(components)('%s: the container gets extra_args, extra_binds and extra_env', (component) => {
    const isProxy = component === 'rivers' || component === 'etcd-rivers';
    const args = isProxy ? '' : 'extra_args: ["--v=7"], ';
    const binds =
      'extra_binds: [{source: /srv/a, destination: /a, read_only: true, propagation: rslave, selinux_label: z}]';
    const customized = spec(
      declare(options(componentInfo[component].options, `${args}${binds}, extra_env: {TZ: UTC}`)),
      component,
    );
    // A mount under another name keeps a kubelet in its container, as generation 2 does.
    const plain = spec(declare(generation2), component);
    expect(customized.container).toEqual({
      ...plain.container,
      command: expect.arrayContaining([...plain.container.command, ...(isProxy ? [] : ['--v=7'])]) as string[],
      env: { ...plain.container.env, TZ: 'UTC' },
      mounts: [
        ...plain.container.mounts,
        {
          source: '/srv/a',
          destination: '/a',
          access: 'ro',
          propagation: 'rslave',
          selinux_label: 'z',
          source_kind: 'created',
        },
      ],
    });
  });

  test('a declared bind mount of containerd’s directory replaces the default mount', () => {
    const customized = declare(
      options(
        'kubelet',
        'extra_binds: [{source: /data/containerd, destination: /var/lib/containerd, propagation: rshared}]',
      ),
    );
    expect(containerdSources(spec(declare(generation2), 'kubelet'))).toEqual(['/var/lib/containerd']);
    expect(containerdSources(spec(customized, 'kubelet'))).toEqual(['/data/containerd']);
  });

  test.each([
    ['by default, our configuration file controls anonymous requests', '[]', true],
    [
      'our configuration file is omitted with OIDC flags, which conflict with it',
      '["--oidc-issuer-url=https://id.example"]',
      false,
    ],
    ['our configuration file is omitted when a flag disables anonymous requests', '["--anonymous-auth=false"]', false],
  ])('authentication: %s', (_, args, usesOurFile) => {
    const { container, files } = spec(declare(options('kube-api', `extra_args: ${args}`)), 'kube-apiserver');
    expect(container.command.some((text) => text.startsWith('--authentication-config='))).toBe(usesOurFile);
    expect(files.some(({ path }) => path.endsWith('authentication.yml'))).toBe(usesOurFile);
  });

  test('flags of the original CKE’s rivers program are translated into HAProxy settings', () => {
    const args = '["--check-interval=20s", "--dial-timeout=10s", "--dial-keep-alive=30s", "--shutdown-timeout=3s"]';
    const { container, ...rest } = spec(declare(options('rivers', `extra_args: ${args}`)), 'rivers');
    expect(container.command).toEqual(['haproxy', '-db', '-f', '/etc/rivers/rivers/haproxy.cfg']);
    const text = textOf({ container, ...rest }, 'haproxy.cfg');
    for (const setting of [' inter 20s ', 'timeout connect 10s', 'srvtcpka-idle 30s', 'hard-stop-after 3s']) {
      expect(text).toContain(setting);
    }
  });
});

describe('etcd', () => {
  test('the container for the first start lists all members, and Docker does not restart it', () => {
    const { container } = spec(declare(), 'etcd', firstStart);
    expect(container.restart).toBe('no');
    expect(container.command).toContain('--initial-cluster=10.0.0.11=https://10.0.0.11:2380');
    expect(container.command).toContain('--initial-cluster-token=t0k3n');
  });

  test('after its first start, a member’s --initial-cluster does not list the member', () => {
    const { container } = spec(declare(), 'etcd', settled);
    expect(container.restart).toBe('always');
    const initial = container.command.filter((text) => text.startsWith('--initial-cluster'));
    expect(initial).toHaveLength(1);
    expect(initial[0]).not.toContain('10.0.0.11');
  });

  test('etcd does not start without its data directory', () => {
    expect(spec(declare(), 'etcd', settled).container.mounts[0]).toEqual({
      source: '/var/lib/etcd-cke/m-1',
      destination: '/var/lib/etcd',
      access: 'rw',
      source_kind: 'required',
    });
  });

  test('IPv6 addresses are in brackets in every URL', () => {
    const declaration = accepted(
      document({
        ...nodes('address: "fd00::11", hostname: cp-1, user: cke, control_plane: true'),
        service_subnet: 'service_subnet: fd01::/108',
      }),
    );
    const { command } = spec(declaration, 'etcd').container;
    expect(command).toContain('--advertise-client-urls=https://[fd00::11]:2379');
    expect(command).toContain('--listen-peer-urls=https://[::]:2380');
    expect(textOf(spec(declaration, 'rivers'), 'haproxy.cfg')).toContain('  server cp-1 [fd00::11]:6443');
  });
});

describe('configuration files', () => {
  test('the user’s values replace defaults', () =>
    expect(kubeletConfig(', runtimeRequestTimeout: 5m')).toContain('runtimeRequestTimeout: "5m"'));
  test('values that this program enforces override the user’s', () =>
    expect(kubeletConfig(', authorization: {mode: AlwaysAllow}')).toContain('mode: Webhook'));
  test('the user can still set a field next to an enforced field', () =>
    expect(kubeletConfig(', authorization: {webhook: {cacheAuthorizedTTL: 3m}}')).toContain(
      'cacheAuthorizedTTL: "3m"',
    ));
  test('a bare CRI socket becomes a URL', () =>
    expect(kubeletConfig('')).toContain('containerRuntimeEndpoint: "unix:///run/containerd/containerd.sock"'));
  test.each(['unix:///var/run/crio/crio.sock', '/var/run/crio/crio.sock', '/run/crio/crio.sock'])(
    'with CRI-O at %s, the kubelet can reach the socket and CRI-O’s image storage',
    (endpoint) => {
      const kubeletSpec = spec(
        declare({ ...generation2, ...options('kubelet', `cri_endpoint: '${endpoint}'`) }),
        'kubelet',
      );
      expect(textOf(kubeletSpec, 'kubelet/config.yml')).toContain(
        'containerRuntimeEndpoint: "unix:///run/crio/crio.sock"',
      );
      const sources = kubeletSpec.container.mounts.map(({ source }) => source);
      expect(sources).toEqual(expect.arrayContaining(['/run', '/var/lib/containers']));
      expect(sources).not.toContain('/var/lib/containerd');
    },
  );
  test('a taint in boot_taints replaces the taint with the same key in registerWithTaints', () => {
    const text = kubeletConfig(
      ', registerWithTaints: [{key: a, value: x, effect: NoSchedule}, {key: b, value: x, effect: NoSchedule}]',
      'boot_taints: [{key: a, value: boot, effect: NoExecute}], ',
    );
    expect(text.match(/key: a/g)).toHaveLength(1);
    expect(text).toContain('value: boot');
    expect(text).toContain('key: b');
  });
  test('kube-proxy gets the pod subnet as clusterCIDR', () => {
    const text = textOf(spec(declare({ pods: 'pod_subnet: 10.244.0.0/16' }), 'kube-proxy'), 'proxy/config.yml');
    expect(text).toContain('clusterCIDR: "10.244.0.0/16"');
  });
});

describe('private registries', () => {
  const registries = 'private_registries: [{host: registry.example.com, credentials_secret: harbor}]';

  test('the kubelet gets a Docker config file in its home directory, and the spec refers to the credentials only by name', () => {
    const kubeletSpec = spec(declare({ registries }), 'kubelet');
    const file = kubeletSpec.files.find(({ content }) => content === 'registry-logins');
    expect(file).toEqual({
      path: `${kubeletSpec.container.env['HOME']}/.docker/config.json`,
      mode: '0600',
      content: 'registry-logins',
      registries: [{ host: 'registry.example.com', credentials_secret: 'harbor' }],
    });
  });

  test.each(components.filter((one) => one !== 'kubelet'))(
    '%s is the same with and without private registries',
    (component) => {
      expect(spec(declare({ registries }), component)).toEqual(spec(declare(), component));
    },
  );
});

test.each([
  ['a new cluster', {}, 'host'],
  ['a mount at its own path', options('kubelet', 'extra_binds: [{source: /srv, destination: /srv}]'), 'host'],
  ['a mount under another name', options('kubelet', 'extra_binds: [{source: /srv, destination: /data}]'), undefined],
  ['generation 2', generation2, undefined],
])('the kubelet’s mount namespace with %s', (_, fields, namespace) => {
  expect(spec(declare(fields), 'kubelet').container.mount_namespace).toBe(namespace);
});

test('generation 3 changes no container but the kubelet’s', () => {
  const changed = components.filter(
    (component) => JSON.stringify(spec(declare(), component)) !== JSON.stringify(spec(declare(generation2), component)),
  );
  expect(changed).toEqual(['kubelet']);
});
