/** Calls `round` repeatedly, one call at a time. The returned function stops the loop and waits for the call in progress. */
export function repeatUntilStopped(round: () => Promise<void>): () => Promise<void> {
  const controller = new AbortController();
  const loop = (async () => {
    while (!controller.signal.aborted) await round();
  })();
  return async () => {
    controller.abort();
    await loop;
  };
}
