/** The image that a container was created from, according to its label; undefined for a label that this program did not write. */
export function madeImage(label: string | undefined): string | undefined {
  try {
    const spec = JSON.parse(label ?? '{}') as { container?: { image?: unknown } };
    const image = spec.container?.image;
    return typeof image === 'string' ? image : undefined;
  } catch {
    return undefined;
  }
}
