import { readFileSync } from 'node:fs';
import { exit, stderr, versions } from 'node:process';
import satisfies from 'semver/functions/satisfies.js';

// Each program imports this module first, to exit at once if Node.js is too old. npm only warns about an old version, so without this
// check the program would fail in the middle of its work.
const { engines } = JSON.parse(readFileSync(new URL('../../package.json', import.meta.url), 'utf8'));
if (!satisfies(versions.node, engines.node, { includePrerelease: true })) {
  stderr.write(
    `error: Node.js ${versions.node} is too old\n  want  Node.js ${engines.node}\n  fix   install it: https://nodejs.org\n`,
  );
  exit(1);
}
