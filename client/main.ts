#!/usr/bin/env node
import '../activities/require-node.ts';
import '../activities/compile-cache.ts';

await import('./run.ts');
