import { readFileSync } from 'node:fs';
import type { Settings } from '../activities/manager/settings.ts';

const pollMilliseconds = 10_000;

/** Returns the client certificate files with which this process authenticates to the management etcd, Temporal and Vault. */
export function ownCertificates({ etcd, temporal, vault }: Settings): string[] {
  const files = [etcd.cert_file, temporal.tls?.cert_file, vault.cert_file];
  return [...new Set(files.filter((file) => file !== undefined))];
}

/**
 * Calls `onRenewed` once, when any of the certificate files changes. The process must then be restarted, because its connections keep using
 * the old certificate and would fail when that certificate expires. The polling timer does not keep the process alive.
 */
export function onRenewal(files: readonly string[], onRenewed: (file: string) => void): void {
  const before = new Map(files.map((file) => [file, readFileSync(file, 'utf8')]));
  const timer = setInterval(() => {
    const renewed = files.find((file) => hasChanged(file, before.get(file)));
    if (renewed === undefined) return;
    clearInterval(timer);
    onRenewed(renewed);
  }, pollMilliseconds);
  timer.unref();
}

/** Whether the file's text has changed. Returns false if the file is empty or unreadable, because somebody may still be writing it. */
function hasChanged(file: string, before: string | undefined): boolean {
  try {
    const text = readFileSync(file, 'utf8');
    return text !== '' && text !== before;
  } catch {
    return false;
  }
}

export const certificateRenewedMessage = (file: string): string =>
  `${file} has a new certificate: this process is exiting, and must be restarted to use the new certificate`;
