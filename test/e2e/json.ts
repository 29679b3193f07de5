/** Parses the output of a CKE or Kubernetes program without validating its type. Throws SyntaxError if it is not JSON. */
// oxlint-disable-next-line typescript/no-unnecessary-type-parameters -- the caller says what it expects
export function fromJson<T>(text: string): T {
  const value: T = JSON.parse(text);
  return value;
}
