#!/usr/bin/env -S MALLOC_ARENA_MAX=2 node --max-semi-space-size=8
import '../activities/manager/require-node.ts';
import '../activities/manager/compile-cache.ts';

// The shebang line limits V8's young generation and the number of malloc arenas, which saves 50 MB of memory at no cost in speed. Both
// settings are read only when a process starts. `Dockerfile` and `lab/workers.ts` start Temporal workers with the same settings.
await import('./run.ts');
