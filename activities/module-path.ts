import { extname } from 'node:path';
import { fileURLToPath } from 'node:url';

/**
 * The file of a module that is loaded by its path, not by an import. `module` has no extension. It gets the extension of `from`, the
 * caller's `import.meta.url`: `.ts` in a checkout, `.js` in a package.
 */
export function modulePath(module: string, from: string): string {
  return fileURLToPath(new URL(`${module}${extname(from)}`, from));
}
