/** Calls `action` repeatedly, one call at a time. The returned function stops the loop and waits for the call in progress. */
export function repeatUntilStopped(action: () => Promise<void>): () => Promise<void> {
  const controller = new AbortController();
  const loop = (async () => {
    while (!controller.signal.aborted) await action();
  })();
  return async () => {
    controller.abort();
    await loop;
  };
}
