import type { Declaration } from '../../cluster/declaration/declaration.ts';

/** Something that a person changes in the declaration. */
export interface DeclarationEdit {
  name: string;
  make: (before: Declaration) => Declaration;
}
