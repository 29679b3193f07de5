#!/usr/bin/env node
import '../activities/manager/require-node.ts';
import '../activities/manager/compile-cache.ts';

await import('./run.ts');
