import { CkeError } from '../../cluster/errors.ts';
import { readStreamWithLimit } from '../read-stream.ts';

const deadlineSeconds = 30;
/** Size limit of a response. A list of 5,000 machines with a few labels each takes about 5 MiB. */
export const maxInventoryBytes = 16 * 1024 * 1024;

/**
 * Requests an inventory and returns the response body. Fails after 30 s or 16 MiB, and follows no redirects.
 * @throws CkeError InventoryFailed
 */
export async function fetchInventory(url: string, request: { query?: object } = {}): Promise<string> {
  const { query } = request;
  const { host } = new URL(url);
  const options = query && {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: JSON.stringify(query),
  };
  const signal = AbortSignal.timeout(deadlineSeconds * 1000);
  try {
    const response = await fetch(url, { ...options, redirect: 'manual', signal });
    if (!response.ok) throw inventoryFetchError(host, `HTTP status ${response.status}`);
    const tooLong = () => inventoryFetchError(host, `more than ${maxInventoryBytes} bytes`);
    return (await readStreamWithLimit(response.body ?? [], { maxBytes: maxInventoryBytes, tooLong })).toString();
  } catch (error) {
    if (error instanceof CkeError) throw error;
    throw inventoryFetchError(
      host,
      signal.aborted ? `no complete answer within ${deadlineSeconds} s` : reasonOf(error),
    );
  }
}

/** Why a `fetch` failed. `fetch` puts the error code, such as ECONNREFUSED, into `error.cause`. */
function reasonOf(error: unknown): string {
  const { cause } = error as { cause?: { code?: string } };
  return cause?.code ?? 'the connection broke';
}

function inventoryFetchError(host: string, got: string): CkeError {
  return new CkeError({
    code: 'InventoryFailed',
    message: `the inventory ${host} did not answer as expected`,
    got,
    fix: 'on the manager, use curl to test the URL in the inventory template (inventory.url or inventory.sabakan.url)',
    remedy: 'retry',
  });
}
