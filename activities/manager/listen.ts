import { once } from 'node:events';
import type { Server } from 'node:net';
import { CkeError } from '../../cluster/errors.ts';

interface ListenAddress {
  /** Path of the setting that names the address, e.g. `metrics.address`. */
  setting: string;
  /** `host:port` */
  address: string;
}

/**
 * Makes a server listen on the address that a setting specifies.
 * @throws CkeError SettingsInvalid if another process uses the port, or if the address does not belong to this machine
 */
export async function listenAt<T extends Server>(server: T, { setting, address }: ListenAddress): Promise<T> {
  const [, host = '127.0.0.1', port = '0'] = /^(.*):(\d+)$/.exec(address) ?? [];
  try {
    await once(server.listen(Number(port), host.replace(/^\[|\]$/g, '')), 'listening');
    return server;
  } catch (error) {
    const isTaken = error instanceof Error && 'code' in error && error.code === 'EADDRINUSE';
    throw new CkeError({
      code: 'SettingsInvalid',
      message: `${setting}: cannot listen at ${address}`,
      got: isTaken ? 'another process listens there, maybe another Temporal worker' : String(error),
      fix: `end the other process, or give ${setting} another address in the settings`,
      remedy: 'never',
    });
  }
}
