#!/usr/bin/env -S MALLOC_ARENA_MAX=2 node --max-semi-space-size=8
import '../activities/demand-node.ts';
import '../activities/compile-cache.ts';

// The shebang line saves 50 MB of memory at no cost in speed: it limits V8's young generation and the number of malloc arenas. Both
// settings are read only when a process starts. `Dockerfile` and `lab/workers.ts` start workers the same way.
await import('./run.ts');
