import { extname } from 'node:path';
import { fileURLToPath } from 'node:url';

/**
 * Returns the file path of a module that is loaded by path rather than imported. Pass `module` without an extension, and the caller's
 * `import.meta.url` as `from`. The result has the same extension as `from`: `.ts` in a checkout, `.js` in a package.
 */
export function modulePath(module: string, from: string): string {
  return fileURLToPath(new URL(`${module}${extname(from)}`, from));
}
