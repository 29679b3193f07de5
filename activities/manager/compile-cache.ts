import module from 'node:module';
import { join } from 'node:path';
import { userFolder } from './user-folder.ts';

// Caches the compiled code of all modules that are loaded after this one, which halves a program's startup time. The cache is in the
// user's home directory, where no other user can write.
module.enableCompileCache(join(userFolder('XDG_CACHE_HOME', '.cache'), 'cke-client'));
