/**
 * Returns the image that a container was created from, according to the spec in its label. Returns undefined if this program did not write
 * the label.
 */
export function imageFromSpecLabel(label: string | undefined): string | undefined {
  try {
    const spec = JSON.parse(label ?? '{}') as { container?: { image?: unknown } };
    const image = spec.container?.image;
    return typeof image === 'string' ? image : undefined;
  } catch {
    return undefined;
  }
}
