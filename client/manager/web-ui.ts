import { openPayloadKeyring } from '../../activities/manager/payloads/open.ts';
import { makePass } from '../../activities/manager/payloads/pass.ts';
import { CkeError } from '../../cluster/errors.ts';
import type { Session } from '../session/session.ts';
import { stderr, stdout } from '../terminal/terminal.ts';

/** Minutes for which the link is valid. */
const linkMinutes = 5;

/** `cke-client web-ui`: prints a link that lets a browser show Temporal's encrypted payloads in clear text. */
export async function printLink(session: Session): Promise<void> {
  const { settings } = session;
  const { ui, codec_server: codec } = settings.temporal;
  if (ui === undefined || codec === undefined)
    throw missingSettingError(ui === undefined ? 'temporal.ui' : 'temporal.codec_server');
  const key = await openPayloadKeyring({ settings, vault: session.vault() }).latest();
  const address = codecAddress(codec);
  const forwardCommand = sshForwardCommand(settings.ssh, [ui, address]);
  if (forwardCommand !== undefined) stderr.write(`While you use the Web UI, keep this running: ${forwardCommand}\n`);
  stderr.write(`Open this link in your browser within ${linkMinutes} minutes:\n`);
  stdout.write(`${address}/${makePass({ use: 'link', until: Date.now() + linkMinutes * 60_000 }, key)}\n`);
}

/** URL of the codec server for a browser or the temporal CLI. Uses 127.0.0.1 if the server listens on all addresses. */
export const codecAddress = (codec: string): string => `http://${codec.replace(/^0\.0\.0\.0:/u, '127.0.0.1:')}`;

/** The ssh command that forwards the manager's loopback ports to this machine, so that a local browser can open `addresses`. */
export function sshForwardCommand(sshDestination: string | undefined, addresses: string[]): string | undefined {
  const ports = addresses.flatMap((address) => {
    const { hostname, port } = new URL(address);
    return ['127.0.0.1', 'localhost'].includes(hostname) ? [port] : [];
  });
  if (sshDestination === undefined || ports.length === 0) return undefined;
  return ['ssh -N', ...ports.map((port) => `-L ${port}:127.0.0.1:${port}`), sshDestination].join(' ');
}

function missingSettingError(setting: string): CkeError {
  return new CkeError({
    code: 'SettingsInvalid',
    message: `the settings do not say where the Web UI is: ${setting} is missing`,
    want: 'temporal.ui and temporal.codec_server',
    fix: `add ${setting} to the settings of the manager (docs/manager/settings.md); on another machine, get a new login file from the manager`,
    remedy: 'never',
  });
}
