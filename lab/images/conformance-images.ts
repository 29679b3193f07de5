import { publishedImages } from './published-images.ts';
import type { ImageFacts, ImageRecipe } from './published-images.ts';

/** Takes the place of Alpine with the packages that the published images add: BusyBox, bash, curl, dig, nc and nginx. */
const toolbox = 'cke.lab/conformance-toolbox:1';

const testImage = (name: string) => `registry.k8s.io/e2e-test-images/${name}`;
const agnhost = testImage('agnhost:2.66.1');

/** A shell command that writes a file. The lines must not contain single quotes. */
const write = (path: string, ...lines: string[]) => `printf '%s\\n' '${lines.join("' '")}' >${path}`;

const basics = [
  'mkdir -p /root /home /var/run /var/log /usr/local/bin',
  write('/etc/passwd', 'root:x:0:0:root:/root:/bin/sh', 'nobody:x:65534:65534:nobody:/home:/bin/false'),
  write('/etc/group', 'root:x:0:', 'wheel:x:10:root', 'nogroup:x:65534:'),
].join(' && ');

type Details = Partial<Pick<ImageFacts, 'base' | 'entrypoint' | 'command'> & Pick<ImageRecipe, 'programs' | 'arrange'>>;

const recipe = (name: string, { programs = {}, arrange = [], ...facts }: Details): ImageRecipe => ({
  name,
  facts: {
    root: 'busybox',
    program: '/bin/sh',
    path: publishedImages.etcd.path,
    user: '0',
    directory: '/',
    entrypoint: [],
    ...facts,
  },
  programs,
  arrange,
  forPods: 'yes',
});

/**
 * The images that Kubernetes' conformance tests run, under the names that `e2e.test --list-images` prints. Every tag holds the programs
 * of the lab's Kubernetes version. An image comes after the one on which it is built.
 */
export const conformanceImages: readonly ImageRecipe[] = [
  recipe(testImage('busybox:1.37.0-2'), {
    programs: { '/packages.tar': 'bash-static' },
    // The published shell passes on environment variables with names such as `data-1`. The shell of Debian's BusyBox drops them.
    arrange: [
      `tar -xf /packages.tar -C / ./bin/bash-static && rm /packages.tar && ln -sf bash-static /bin/sh && ${basics}`,
    ],
  }),
  recipe(toolbox, {
    programs: { '/packages.tar': 'conformance-packages' },
    // The archive's BusyBox replaces the static one, whose shell would run its own nc and not the one on PATH.
    arrange: [`tar -xf /packages.tar -C / && rm /packages.tar && ln -sf nc.openbsd /bin/nc && ${basics}`],
  }),
  recipe(agnhost, {
    base: toolbox,
    programs: { '/agnhost': 'agnhost' },
    arrange: [
      'mkdir /uploads && ln -s agnhost /agnhost-2',
      'openssl req -x509 -newkey rsa:2048 -nodes -days 3650 -subj /CN=localhost -keyout localhost.key -out localhost.crt',
    ],
    entrypoint: ['/agnhost'],
    command: ['pause'],
  }),
  // Tests change a pod's image to this one, so it needs an ID of its own.
  recipe(testImage('agnhost:2.55'), { base: agnhost, arrange: ['touch /previous'] }),
  recipe(testImage('nautilus:1.8'), {
    base: agnhost,
    arrange: [write('/data.json', '{"image": "nautilus.jpg"}')],
    command: ['test-webserver'],
  }),
  recipe(testImage('glibc-dns-testing:2.1.1'), { base: toolbox }),
  recipe(testImage('nginx:1.27.0-2'), {
    base: toolbox,
    arrange: [
      'mkdir -p /var/lib/nginx /var/log/nginx',
      write('/etc/nginx/nginx.conf', 'events {}', 'http { server { listen 80; root /usr/share/nginx/html; } }'),
    ],
    command: ['nginx', '-g', 'daemon off;'],
  }),
  recipe(testImage('nonewprivs:1.4'), {
    programs: { '/usr/local/bin/nnp': 'nonewprivs' },
    arrange: ['chmod +s /usr/local/bin/nnp'],
    command: ['nnp'],
  }),
  recipe(testImage('sample-apiserver:1.29.2'), {
    programs: { '/sample-apiserver': 'sample-apiserver' },
    entrypoint: ['/sample-apiserver'],
  }),
  recipe('registry.k8s.io/etcd:3.7.0-0', { programs: { '/usr/local/bin/etcd': 'etcd' } }),
];
