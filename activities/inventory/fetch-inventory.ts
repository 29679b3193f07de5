import { CkeError } from '../../cluster/errors.ts';
import { download, isTimeout } from '../http.ts';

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
  try {
    const { ok, status, body } = await download(url, {
      ...options,
      redirect: 'manual',
      timeoutMilliseconds: deadlineSeconds * 1000,
      maxBytes: maxInventoryBytes,
      tooLong: () => inventoryFetchError(host, `more than ${maxInventoryBytes} bytes`),
    });
    if (!ok) throw inventoryFetchError(host, `HTTP status ${status}`);
    return body.toString();
  } catch (error) {
    if (error instanceof CkeError) throw error;
    if (isTimeout(error)) throw inventoryFetchError(host, `no complete answer within ${deadlineSeconds} s`);
    throw inventoryFetchError(host, (error as NodeJS.ErrnoException).code ?? 'the connection broke');
  }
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
