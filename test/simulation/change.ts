import type { Declaration } from '../../cluster/declaration/declaration.ts';

/** A change that a person makes to the declaration. */
export interface DeclarationEdit {
  name: string;
  apply: (before: Declaration) => Declaration;
}
