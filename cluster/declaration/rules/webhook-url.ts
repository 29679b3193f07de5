import ipaddr from 'ipaddr.js';
import type { Finding } from '../problems/problem.ts';

/**
 * Validates a URL that the Temporal worker calls. The URL must use http or https, must not contain credentials, and must not point to the
 * worker's own machine.
 */
export function httpUrlFinding(text: string): Finding | undefined {
  const url = URL.canParse(text) ? new URL(text) : undefined;
  if (url === undefined || !/^https?:$/.test(url.protocol))
    return { code: 'invalid-url', want: 'an https:// address', hint: 'http:// is also accepted' };
  if (url.username !== '' || url.password !== '')
    return {
      code: 'secret-literal',
      want: 'an address without credentials',
      hint: 'put the whole address into Vault',
      got: '(redacted)',
    };
  const host = url.hostname.replace(/^\[|\]$/g, '');
  const denied = host === 'localhost' || host.endsWith('.localhost') || (ipaddr.isValid(host) && isLocal(host));
  return denied
    ? {
        code: 'denied-target',
        want: 'a host other than the Temporal worker’s own machine',
        hint: 'loopback and link-local addresses are not allowed',
      }
    : undefined;
}

/** Validates a URL like `httpUrlFinding`, and also requires https. Used for notification webhooks and for Vault. */
export function httpsUrlFinding(text: string): Finding | undefined {
  const finding = httpUrlFinding(text);
  if (finding !== undefined && finding.code !== 'invalid-url') return finding;
  if (finding === undefined && text.toLowerCase().startsWith('https:')) return undefined;
  return {
    code: 'invalid-url',
    want: 'an https:// address',
    hint: 'use https://; the only exception is a webhook on a loopback address, whose URL must be stored in Vault and named in url_secret',
  };
}

function isLocal(host: string): boolean {
  return ['loopback', 'linkLocal', 'unspecified', 'multicast'].includes(ipaddr.process(host).range());
}
