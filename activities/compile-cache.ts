import module from 'node:module';
import { join } from 'node:path';
import { userFolder } from './user-folder.ts';

// Caches the compiled code of all modules that are loaded later, which halves a program's startup time. The cache is below the user's
// home, where nobody else can write.
module.enableCompileCache(join(userFolder('XDG_CACHE_HOME', '.cache'), 'cke-client'));
