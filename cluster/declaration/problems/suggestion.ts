/** The known name that is closest to a mistyped name; undefined if none is close enough. */
export function closestName(mistyped: string, known: readonly string[]): string | undefined {
  const normalised = normaliseName(mistyped);
  const ranked = known
    .map((name) => ({ name, distance: editDistance(normalised, normaliseName(name)) }))
    .sort((a, b) => a.distance - b.distance);
  const best = ranked[0];
  return best !== undefined && best.distance <= Math.max(2, Math.floor(normalised.length / 3)) ? best.name : undefined;
}

/** Lower-cases a name and removes its separators, so that `serviceSubnet` and `service-subnet` match `service_subnet`. */
function normaliseName(name: string): string {
  return name.slice(0, 100).toLowerCase().replaceAll(/[-_.]/g, '');
}

/** The number of edits (insert, delete, replace, swap of neighbours) that turn one text into the other. */
function editDistance(from: string, to: string): number {
  let rowBeforePrevious: number[] = [];
  let previousRow = Array.from({ length: to.length + 1 }, (_, index) => index);
  for (let i = 1; i <= from.length; i++) {
    const row = [i];
    for (let j = 1; j <= to.length; j++) {
      const replaced = at(previousRow, j - 1) + (from[i - 1] === to[j - 1] ? 0 : 1);
      const swapped =
        from[i - 1] === to[j - 2] && from[i - 2] === to[j - 1] ? at(rowBeforePrevious, j - 2) + 1 : Infinity;
      row.push(Math.min(replaced, swapped, at(previousRow, j) + 1, at(row, j - 1) + 1));
    }
    rowBeforePrevious = previousRow;
    previousRow = row;
  }
  return at(previousRow, to.length);
}

function at(row: readonly number[], index: number): number {
  return row[index] ?? Infinity;
}
