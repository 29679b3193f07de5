export interface Version {
  major: number;
  minor: number;
  patch: number;
}

/** Parses the first three numbers of a version such as `1.34.4`, `v3.6.16` or `3.6.11.1`. Returns undefined for any other text. */
export function parseVersion(text: string): Version | undefined {
  const match = /^v?(\d{1,4})\.(\d{1,4})\.(\d{1,4})(?![0-9])/.exec(text);
  if (match === null) return undefined;
  return { major: Number(match[1]), minor: Number(match[2]), patch: Number(match[3]) };
}

/** The minor of a version, such as `1.34`. */
export function minorOf({ major, minor }: Version): string {
  return `${major}.${minor}`;
}

/**
 * Takes a table that is keyed by minor version (`1.34`), and returns its rows up to and including the minor of `version`, newest first.
 * Returns no rows if `version` is undefined.
 */
export function minorsUpTo<Row>(
  table: Readonly<Record<string, Row>>,
  version: Version | undefined,
): [minor: string, row: Row][] {
  const isUpToVersion = (minor: string) => {
    const first = parseVersion(`${minor}.0`);
    return version !== undefined && first !== undefined && compareVersions(first, version) <= 0;
  };
  return Object.entries(table)
    .filter(([minor]) => isUpToVersion(minor))
    .toReversed();
}

/** Negative if `a` is older than `b`, zero if they are equal, positive if `a` is newer. */
export function compareVersions(a: Version, b: Version): number {
  return a.major - b.major || a.minor - b.minor || a.patch - b.patch;
}
