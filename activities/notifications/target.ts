import { lookup as resolve } from 'node:dns/promises';
import { isIP, type LookupFunction } from 'node:net';
import ipaddr from 'ipaddr.js';
import { CkeError } from '../../cluster/errors.ts';

/**
 * Addresses of cloud metadata services, which hand out credentials. Link-local ones are omitted: that whole range is denied anyway.
 */
const metadataAddresses = ['fd00:ec2::254', '100.100.100.200'];

export interface WebhookTarget {
  url: URL;
  /** A DNS lookup that always returns the checked address. A second real lookup could return a different address. */
  lookup: LookupFunction;
}

/**
 * Validates the URL of a webhook: it must use https, or http with a loopback address. The host name is resolved only once.
 * @throws CkeError NotificationFailed, which is not retried if the address is denied; the message never contains the full URL
 */
export async function webhookTarget(name: string, text: string): Promise<WebhookTarget> {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url === undefined || url.hostname === '')
    throw deniedTargetError(name, 'the configured address is not a URL with a host');
  if (url.username !== '' || url.password !== '') throw deniedTargetError(name, 'its address has credentials in it');
  const host = url.hostname.replace(/^\[|\]$/g, '');
  const addresses = isIP(host) ? [{ address: host, family: isIP(host) }] : await addressesOf(name, host);
  const [first] = addresses;
  if (first === undefined) throw unresolvedHostError(name, host);
  const ranges = addresses.map(({ address }) => rangeOf(address));
  const deniedRange = ranges.find((range) =>
    ['linkLocal', 'multicast', 'unspecified', 'broadcast', 'metadata'].includes(range),
  );
  if (deniedRange !== undefined) throw deniedTargetError(name, `${host} is in the ${deniedRange} address range`);
  const isLocal = ranges.every((range) => range === 'loopback');
  if (url.protocol !== 'https:' && !(url.protocol === 'http:' && isLocal))
    throw deniedTargetError(name, `${url.protocol}//${host} is not https`);
  return {
    url,
    lookup: (_hostname, options, callback) =>
      options.all ? callback(null, [first]) : callback(null, first.address, first.family),
  };
}

function rangeOf(address: string): string {
  const parsed = ipaddr.process(address);
  return metadataAddresses.some((one) => ipaddr.process(one).toString() === parsed.toString())
    ? 'metadata'
    : parsed.range();
}

async function addressesOf(name: string, host: string) {
  return resolve(host, { all: true }).catch(() => {
    throw unresolvedHostError(name, host);
  });
}

function deniedTargetError(name: string, got: string): CkeError {
  return new CkeError({
    code: 'NotificationFailed',
    message: `the webhook ${name} is not called: its target is denied`,
    got,
    want: 'https:// and a host that is neither link-local nor a metadata service; http:// is allowed only for loopback addresses',
    fix: 'correct notifications.webhooks in the declaration, or the address in Vault',
    remedy: 'never',
  });
}

function unresolvedHostError(name: string, host: string): CkeError {
  return new CkeError({
    code: 'NotificationFailed',
    message: `the webhook ${name} can't be called: ${host} does not resolve`,
    fix: `check DNS on the Temporal worker's machine: getent hosts ${host}`,
    remedy: 'retry',
  });
}
