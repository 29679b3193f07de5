import { registerHooks, type ModuleSource } from 'node:module';

/** A text replacement in a source file that removes a guard. */
export interface Edit {
  /** The path, relative to the repository root. */
  file: string;
  /** The search for `find` starts at this text. Needed if `find` occurs more than once in the file. */
  after?: string;
  find: string;
  /** The text that replaces `find`. */
  put: string;
}

/** Returns the source with the edit applied. @throws RangeError if the guard is not found, which means the mutant table is out of date */
export function applyEdit(source: string, { file, after = '', find, put }: Edit): string {
  const begin = source.indexOf(after);
  const at = begin < 0 ? -1 : source.indexOf(find, begin);
  if (at < 0) throw new RangeError(`${file} has no ${JSON.stringify(find)} (any more)`);
  return source.slice(0, at) + put + source.slice(at + find.length);
}

function textOf(source: ModuleSource | null | undefined): string {
  return typeof source === 'string' ? source : new TextDecoder().decode(source ?? new Uint8Array());
}

/** Makes all later imports in this thread load the edited files. */
export function mutate(edits: readonly Edit[]): void {
  registerHooks({
    load(url, context, nextLoad) {
      const loaded = nextLoad(url, context);
      const fileEdits = edits.filter(({ file }) => url.endsWith(`/${file}`));
      if (fileEdits.length === 0) return loaded;
      return { ...loaded, source: fileEdits.reduce(applyEdit, textOf(loaded.source)) };
    },
  });
}
