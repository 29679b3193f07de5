import { chmodSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, test, vi } from 'vitest';
import { Progress } from './progress.ts';
import { resolveTools } from './toolchain.ts';
import { modules } from './versions.ts';

const directory = mkdtempSync(join(tmpdir(), 'toolchain-'));

afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(directory, { recursive: true });
});

/** A fake `go`: `list` prints one package, and `build` writes scripts that print both the etcd and the Kubernetes version. */
const go = `#!/bin/sh
echo "$PWD $*" >>"${directory}/calls"
[ "$1" = list ] && exec echo example.com/package v1
while [ "$1" != -o ]; do shift; done
to=$2
shift 2
for package; do
  program=$(basename "\${package%/v[0-9]}")
  printf '#!/bin/sh\\necho ${modules.etcd.version} ${modules.kubernetes.version}\\n' >"$to$program"
  echo "$package" >&2
done
`;

test('missing programs are built only once, with one go build per module', async () => {
  writeFileSync(join(directory, 'go'), go);
  chmodSync(join(directory, 'go'), 0o755);
  vi.stubEnv('PATH', `${directory}:/usr/bin:/bin`);
  vi.stubEnv('CKE_LAB_CACHE', join(directory, 'cache'));
  const lines: string[] = [];
  const progress = new Progress((line) => lines.push(line));
  const names = ['etcd', 'kubectl', 'etcdctl', 'kubelet'] as const;
  const tools = await resolveTools(names, progress);
  expect(names.map(tools)).toEqual(names.map((name) => join(directory, 'cache', 'bin', name)));
  await resolveTools(names, progress);
  const calls = readFileSync(join(directory, 'calls'), 'utf8').trim().split('\n');
  expect(calls.map((call) => /\/(\w+) (list|build) /.exec(call)?.slice(1).join(' ') ?? call).toSorted()).toEqual([
    'etcd build',
    'etcd list',
    'kubernetes build',
    'kubernetes list',
  ]);
  expect(lines.join('\n')).toContain('4 programs are built from Go modules, once: etcd, kubectl, etcdctl, kubelet');
});
