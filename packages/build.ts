import { execFileSync } from 'node:child_process';
import { copyFileSync, existsSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { execPath, exit } from 'node:process';
import { fileURLToPath } from 'node:url';
import program from '../package.json' with { type: 'json' };
import { importsOf, loadedFrom } from './imports.ts';

// Compiles the program to `build/`, from which two packages are made. The package cke-temporal uses the checkout's package.json.
// The package cke-client uses a generated `build/package.json`, which leaves out the Temporal worker.

const root = fileURLToPath(new URL('..', import.meta.url));
const build = join(root, 'build');

function run(script: string, ...args: string[]): void {
  execFileSync(execPath, [join(root, script), ...args], { cwd: root, stdio: 'inherit' });
}

/** The package.json of cke-client. It depends only on the packages that the client's files import, at the checkout's versions. */
function clientPackage(): object {
  const imports = importsOf(['cluster', 'workflows', 'activities', 'client']);
  const loaded = ['client/main.ts', 'workflows/manager/failure-converter.ts'].flatMap((file) => [
    ...loadedFrom(file, imports).keys(),
  ]);
  return {
    name: 'cke-client',
    version: program.version,
    private: program.private,
    description: 'Declares, changes and inspects Kubernetes clusters that are managed by CKE on Temporal',
    license: program.license,
    type: 'module',
    engines: program.engines,
    bin: { 'cke-client': 'client/main.js' },
    exports: {},
    files: ['cluster', 'workflows', 'activities', 'client'],
    dependencies: Object.fromEntries(Object.entries(program.dependencies).filter(([name]) => loaded.includes(name))),
  };
}

if (!existsSync(join(root, 'node_modules/typescript'))) {
  // With `--global` and a git URL, npm skips devDependencies, including the compiler. Fail here; otherwise the install would succeed and
  // leave a broken link.
  console.error(
    'the compiler is missing\n  fix  npm install without --global, or in a checkout: npm ci && npm run packages',
  );
  exit(1);
}
rmSync(build, { recursive: true, force: true });
run('node_modules/typescript/bin/tsc', '--project', 'packages');
writeFileSync(join(build, 'package.json'), `${JSON.stringify(clientPackage(), undefined, 2)}\n`);
copyFileSync(join(root, 'LICENSE'), join(build, 'LICENSE'));
run('build/worker/build-bundle.js', 'build/worker/workflow-bundle.js');
