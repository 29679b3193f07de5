/** Parses JSON, such as the output of cke-client or kubectl, without checking that it has type T. Throws SyntaxError for invalid JSON. */
// oxlint-disable-next-line typescript/no-unnecessary-type-parameters -- the caller says what it expects
export function fromJson<T>(text: string): T {
  const value: T = JSON.parse(text);
  return value;
}
