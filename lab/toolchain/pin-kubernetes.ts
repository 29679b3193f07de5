import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import process from 'node:process';
import { z } from 'zod';
import { run } from '../command.ts';
import { explain } from '../errors.ts';

/**
 * Pins the sources of a Kubernetes version. For example, `node lab/toolchain/pin-kubernetes.ts 1.37.3 kubernetes` writes
 * lab/toolchain/kubernetes with its go.mod and go.sum. Needs Go and a module proxy; compiles nothing.
 */
const [version = '', directory = `kubernetes-${version}`] = process.argv.slice(2);

const programs = ['kube-apiserver', 'kube-controller-manager', 'kube-proxy', 'kube-scheduler', 'kubectl', 'kubelet'];

/** The conformance tests and the programs of their images, which are built only for the current version. */
const conformance = [
  'github.com/onsi/ginkgo/v2/ginkgo',
  'k8s.io/kubernetes/test/e2e',
  'k8s.io/kubernetes/test/images/agnhost',
  'k8s.io/kubernetes/test/images/nonewprivs',
  'k8s.io/sample-apiserver',
];

async function pin(): Promise<void> {
  const downloaded = await run('go', ['mod', 'download', '-json', `k8s.io/kubernetes@v${version}`]);
  const { GoMod: file } = z.object({ GoMod: z.string() }).parse(JSON.parse(downloaded));
  const upstream = readFileSync(file, 'utf8');
  // Go honours `go`, `godebug` and `replace` lines only in the main module, so the generated go.mod repeats those of Kubernetes.
  // Modules that Kubernetes takes from its staging folder are replaced with their published versions, v0.MINOR.PATCH.
  const goDirectives = upstream.match(/^(go|godebug) .*$/gm) ?? [];
  const stagingReplacements = [...upstream.matchAll(/^\t(\S+) => \.\/staging/gm)].map(
    ([, path]) => `\t${path} => ${path} v${version.replace(/^1/, '0')}\n`,
  );
  const goModSections = [
    `module cke.lab/toolchain/${directory}`,
    ...goDirectives,
    `require k8s.io/kubernetes v${version}`,
    `replace (\n${stagingReplacements.join('')})`,
  ];
  const packages = [...programs.map((program) => `k8s.io/kubernetes/cmd/${program}`), ...(directory === 'kubernetes' ? conformance : [])];
  const imports = packages.toSorted().map((path) => `\t_ "${path}"\n`);
  const folder = join(import.meta.dirname, directory);
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'go.mod'), `${goModSections.join('\n\n')}\n`);
  writeFileSync(join(folder, 'tools.go'), `//go:build tools\n\npackage tools\n\nimport (\n${imports.join('')})\n`);
  await run('go', ['mod', 'tidy'], { cwd: folder });
}

try {
  await pin();
} catch (error) {
  console.error(explain(error));
  process.exitCode = 1;
}
