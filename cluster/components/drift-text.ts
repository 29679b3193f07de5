/** Formats a value for use in a sentence. Long values are truncated. */
export function shortValueText(text: string): string {
  return text === '' ? '""' : shorten(text, 60);
}

/**
 * Describes a changed value, such as `--v=2 → --v=4`. If two long values differ only in the part that would be truncated, their common
 * middle part is left out instead.
 */
export function changeText(before: string, after: string): string {
  const [from, to] = [shortValueText(before), shortValueText(after)];
  if (from !== to || before === after) return `${from} → ${to}`;
  let common = 0;
  while (before[common] === after[common]) common += 1;
  const aroundChange = (text: string) => `${text.slice(0, 20)}…${shorten(text.slice(common - 25), 60)}`;
  return `${aroundChange(before)} → ${aroundChange(after)}`;
}

/** Truncates the text to `maxLength` characters, including the ellipsis. */
export function shorten(text: string, maxLength: number): string {
  return text.length <= maxLength ? text : `${text.slice(0, maxLength - 1)}…`;
}

/** Lists the first three names, followed by the number of remaining names. */
export function shortList(names: string[]): string {
  const shown = names.slice(0, 3).join(', ');
  return names.length > 3 ? `${shown} and ${names.length - 3} more` : shown;
}

/**
 * Describes how a list of strings has changed, such as `args: --v=2 → --v=4`. A removed entry and an added entry are shown as one change
 * if `nameOf` returns the same name for both. A mere change of order is reported, too.
 */
export function listDrift(
  field: string,
  current: string[],
  wanted: string[],
  nameOf: (entry: string) => string,
): string[] {
  const removed = without(current, wanted);
  const added = without(wanted, current);
  if (removed.length === 0 && added.length === 0) {
    return current.join('\n') === wanted.join('\n') ? [] : [`${field}: in another order`];
  }
  const changes = removed.map((entry) => {
    const matchIndex = added.findIndex((other) => nameOf(other) === nameOf(entry));
    const replacement = matchIndex < 0 ? undefined : added.splice(matchIndex, 1)[0];
    return replacement === undefined ? `${shortValueText(entry)} removed` : changeText(entry, replacement);
  });
  return [`${field}: ${shortList([...changes, ...added.map((entry) => `${shortValueText(entry)} added`)])}`];
}

/** Returns `entries` minus `removed`. Each entry of `removed` removes at most one occurrence. */
function without(entries: string[], removed: string[]): string[] {
  const rest = [...removed];
  return entries.filter((entry) => {
    const at = rest.indexOf(entry);
    if (at < 0) return true;
    rest.splice(at, 1);
    return false;
  });
}
