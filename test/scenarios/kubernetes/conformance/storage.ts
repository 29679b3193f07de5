import { expect } from 'vitest';
import { workerNames } from '../../support/declaration.ts';
import { lab } from '../../support/harness.ts';
import type { Check } from './check.ts';
import {
  runPodToCompletion,
  runInNewPod,
  pod,
  startPod,
  shellContainer,
  sleepContainer,
  containerStatusOf,
  untilExecOutput,
  containerWaitingReason,
  execInPod,
} from './pods.ts';

const [node = ''] = workerNames;

export const storageChecks: Check[] = [
  {
    what: 'containers of a pod share an emptyDir; an in-memory emptyDir is a tmpfs of the requested size',
    run: async (ns) => {
      const volumeMounts = [
        { name: 'disk', mountPath: '/disk' },
        { name: 'memory', mountPath: '/memory' },
      ];
      const volumes = [
        { name: 'disk', emptyDir: {} },
        { name: 'memory', emptyDir: { medium: 'Memory', sizeLimit: '4Mi' } },
      ];
      const readerScript = 'until [ -e /disk/file ]; do sleep 0.2; done; cat /disk/file; grep " /memory " /proc/mounts';
      const writer = shellContainer('echo written >/disk/file', { name: 'writer', volumeMounts });
      const { log } = await runPodToCompletion(
        ns,
        'shared',
        pod([shellContainer(readerScript, { volumeMounts }), writer], { volumes }),
      );
      expect(log).toMatch(/^written\ntmpfs \/memory tmpfs .*size=4096k/u);
    },
  },
  {
    what: 'an emptyDir survives a container restart',
    run: async (ns) => {
      const volumeMounts = [{ name: 'disk', mountPath: '/disk' }];
      const script = 'if [ -e /disk/seen ]; then echo again; exit 0; fi; touch /disk/seen; exit 1';
      const volumes = [{ name: 'disk', emptyDir: {} }];
      const spec = pod([shellContainer(script, { volumeMounts })], { volumes, restartPolicy: 'OnFailure' });
      const { log, pod: finished } = await runPodToCompletion(ns, 'twice', spec);
      expect(log).toBe('again\n');
      expect(containerStatusOf(finished)?.restartCount).toBe(1);
    },
  },
  {
    what: 'a ConfigMap volume holds all or selected keys, applies file modes, is read-only, and follows changes',
    run: async (ns) => {
      await ns.create('ConfigMap', 'settings', { data: { a: 'first', b: 'other' }, binaryData: { c: 'AAEC' } });
      const items = [{ key: 'b', path: 'deep/renamed', mode: 0o400 }];
      const volumes = [
        { name: 'all', configMap: { name: 'settings' } },
        { name: 'some', configMap: { name: 'settings', items } },
      ];
      const volumeMounts = volumes.map(({ name }) => ({ name, mountPath: `/${name}` }));
      await startPod(ns, 'reader', pod([sleepContainer({ volumeMounts })], { volumes }));
      const script = 'ls /all; stat -L -c %a /some/deep/renamed; wc -c </all/c; touch /all/new 2>&1 || true';
      const printed = await execInPod(ns, 'reader', script);
      expect(printed.split('\n').slice(0, 5)).toEqual(['a', 'b', 'c', '400', '3']);
      expect(printed).toContain('Read-only file system');
      await ns.patch('ConfigMap', 'settings', { data: { a: 'second' } });
      await untilExecOutput(ns, 'reader', 'cat /all/a', (text) => text === 'second');
    },
  },
  {
    what: 'a pod waits for a missing ConfigMap, unless the ConfigMap is optional',
    run: async (ns) => {
      const reference = (name: string, optional: boolean) => ({ configMapRef: { name, optional } });
      const optional = pod([shellContainer('echo "got ${A:-nothing}"', { envFrom: [reference('late', true)] })]);
      expect((await runPodToCompletion(ns, 'optional', optional)).log).toBe('got nothing\n');
      await ns.create('Pod', 'needs', {
        spec: pod([shellContainer('echo "got $A"', { envFrom: [reference('late', false)] })], {
          restartPolicy: 'Never',
        }),
      });
      await ns.untilIs(
        'Pod',
        'needs',
        'waits',
        (current) => containerWaitingReason(current) === 'CreateContainerConfigError',
      );
      await ns.create('ConfigMap', 'late', { data: { A: 'it' } });
      await ns.untilIs(
        'Pod',
        'needs',
        'succeeds once the ConfigMap exists',
        ({ status }) => status?.phase === 'Succeeded',
      );
    },
  },
  {
    what: 'a Secret is available as files and as variables; an immutable Secret cannot be changed',
    run: async (ns) => {
      const secret = { stringData: { password: 'swordfish' }, immutable: true };
      await ns.create('Secret', 'credentials', secret);
      const volumes = [{ name: 'credentials', secret: { secretName: 'credentials', defaultMode: 0o440 } }];
      const volumeMounts = [{ name: 'credentials', mountPath: '/credentials' }];
      const env = [{ name: 'WORD', valueFrom: { secretKeyRef: { name: 'credentials', key: 'password' } } }];
      const script =
        'cat /credentials/password; echo " $WORD"; stat -L -c %a /credentials/password; grep " /credentials " /proc/mounts';
      const { log } = await runPodToCompletion(
        ns,
        'reader',
        pod([shellContainer(script, { volumeMounts, env })], { volumes }),
      );
      expect(log).toMatch(/^swordfish swordfish\n440\ntmpfs /u);
      await expect(ns.patch('Secret', 'credentials', { stringData: { password: 'other' } })).rejects.toThrow(
        /immutable/u,
      );
    },
  },
  {
    what: 'one projected volume holds a ConfigMap, a Secret, the pod’s own fields and a token',
    run: async (ns) => {
      await ns.create('ConfigMap', 'settings', { data: { a: 'of the map' } });
      await ns.create('Secret', 'credentials', { stringData: { b: 'of the secret' } });
      const sources = [
        { configMap: { name: 'settings' } },
        { secret: { name: 'credentials' } },
        { downwardAPI: { items: [{ path: 'name', fieldRef: { fieldPath: 'metadata.name' } }] } },
        { serviceAccountToken: { path: 'token', audience: 'shop', expirationSeconds: 600 } },
      ];
      const volumes = [{ name: 'all', projected: { sources } }];
      const volumeMounts = [{ name: 'all', mountPath: '/all' }];
      const script = 'for file in a b name token; do cat /all/$file; echo; done';
      const { log } = await runPodToCompletion(
        ns,
        'reader',
        pod([shellContainer(script, { volumeMounts })], { volumes }),
      );
      const [a, b, name, token = ''] = log.split('\n');
      expect([a, b, name]).toEqual(['of the map', 'of the secret', 'reader']);
      const claims = Buffer.from(token.split('.')[1] ?? '', 'base64url').toString();
      expect(claims).toContain('"aud":["shop"]');
    },
  },
  {
    what: 'downwardAPI files contain labels and limits, and follow changes to the labels',
    run: async (ns) => {
      const items = [
        { path: 'labels', fieldRef: { fieldPath: 'metadata.labels' } },
        { path: 'cpu', resourceFieldRef: { containerName: 'main', resource: 'limits.cpu', divisor: '1m' } },
      ];
      const volumes = [{ name: 'own', downwardAPI: { items } }];
      const limited = sleepContainer({
        volumeMounts: [{ name: 'own', mountPath: '/own' }],
        resources: { limits: { cpu: '250m' } },
      });
      await startPod(ns, 'self', pod([limited], { volumes }), { colour: 'red' });
      expect(await execInPod(ns, 'self', 'cat /own/labels; echo; cat /own/cpu')).toBe('colour="red"\n250');
      await ns.patch('Pod', 'self', { metadata: { labels: { colour: 'blue' } } });
      await untilExecOutput(ns, 'self', 'cat /own/labels', (text) => text.includes('colour="blue"'));
    },
  },
  {
    what: 'a hostPath outlives the pods on its node; a mount with the wrong hostPath type is refused',
    run: async (ns) => {
      const path = `/opt/${ns.namespace}/volume`;
      const hostPathSpec = (type: string) => ({
        nodeName: node,
        restartPolicy: 'Never',
        volumes: [{ name: 'host', hostPath: { path, type } }],
      });
      const volumeMounts = [{ name: 'host', mountPath: '/host' }];
      await runPodToCompletion(
        ns,
        'writer',
        pod([shellContainer('echo kept >/host/file', { volumeMounts })], hostPathSpec('DirectoryOrCreate')),
      );
      await ns.create('Pod', 'wrong', { spec: pod([sleepContainer({ volumeMounts })], hostPathSpec('Socket')) });
      const script = 'cat /host/file; rm /host/file';
      const { log } = await runPodToCompletion(
        ns,
        'reader',
        pod([shellContainer(script, { volumeMounts })], hostPathSpec('Directory')),
      );
      expect(log).toBe('kept\n');
      await ns.untilEvent('wrong', 'hostPath type check failed');
      expect((await ns.read('Pod', 'wrong')).status?.phase).toBe('Pending');
    },
  },
  {
    what: 'what a pod writes to a subPath of a hostPath is at that path on the node',
    run: async (ns) => {
      const path = `/srv/${ns.namespace}`;
      await lab.node(node).exec(['mkdir', path]);
      const volumeMounts = [{ name: 'host', mountPath: '/data', subPath: 'db' }];
      const volumes = [{ name: 'host', hostPath: { path } }];
      const writer = shellContainer('echo kept >/data/out.txt', { volumeMounts });
      await runPodToCompletion(ns, 'writer', pod([writer], { nodeName: node, restartPolicy: 'Never', volumes }));
      expect(await lab.node(node).exec(['cat', `${path}/db/out.txt`])).toContain('kept');
    },
  },
  {
    what: 'a mount that a pod makes in a hostPath with Bidirectional propagation appears on the node, as CSI drivers and Calico need',
    run: async (ns) => {
      const path = `/var/lib/${ns.namespace}`;
      const volumeMounts = [{ name: 'host', mountPath: '/host', mountPropagation: 'Bidirectional' }];
      const volumes = [{ name: 'host', hostPath: { path, type: 'DirectoryOrCreate' } }];
      const script = 'mkdir /host/inner && mount -t tmpfs of-the-pod /host/inner';
      const mounter = shellContainer(script, { volumeMounts, securityContext: { privileged: true } });
      await runPodToCompletion(ns, 'mounter', pod([mounter], { nodeName: node, restartPolicy: 'Never', volumes }));
      expect(await lab.node(node).exec(['findmnt', '-no', 'SOURCE', `${path}/inner`])).toContain('of-the-pod');
    },
  },
  {
    what: 'subPath and subPathExpr mount parts of a volume; a read-only mount refuses writes',
    run: async (ns) => {
      const volumeMounts = [
        { name: 'disk', mountPath: '/whole' },
        { name: 'disk', mountPath: '/part', subPath: 'a/b' },
        { name: 'disk', mountPath: '/own', subPathExpr: 'of/$(NAME)' },
        { name: 'disk', mountPath: '/fixed', readOnly: true },
      ];
      const env = [{ name: 'NAME', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } }];
      const script = 'touch /part/x /own/y; cd /whole; find . -type f | sort; touch /fixed/z 2>&1 || true';
      const volumes = [{ name: 'disk', emptyDir: {} }];
      const { log } = await runPodToCompletion(
        ns,
        'parts',
        pod([shellContainer(script, { volumeMounts, env })], { volumes }),
      );
      expect(log).toMatch(/^\.\/a\/b\/x\n\.\/of\/parts\/y\n/u);
      expect(log).toContain('Read-only file system');
    },
  },
  {
    what: 'variables imported with envFrom get their prefix, and other variables can refer to them',
    run: async (ns) => {
      await ns.create('ConfigMap', 'settings', { data: { COLOUR: 'red' } });
      const envFrom = [{ prefix: 'MY_', configMapRef: { name: 'settings' } }];
      const env = [{ name: 'WHOLE', value: 'it is $(MY_COLOUR), $$(MY_COLOUR)' }];
      expect(await runInNewPod(ns, 'echo "$WHOLE"', { envFrom, env })).toBe('it is red, $(MY_COLOUR)');
    },
  },
];
