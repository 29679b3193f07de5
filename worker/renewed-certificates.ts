import { readFileSync } from 'node:fs';
import type { Settings } from '../activities/settings.ts';

const tenSeconds = 10_000;

/** The certificate files that a program of the manager uses to authenticate to its servers. */
export function ownCertificates({ etcd, temporal, vault }: Settings): string[] {
  const files = [etcd.cert_file, temporal.tls?.cert_file, vault.cert_file];
  return [...new Set(files.filter((file) => file !== undefined))];
}

/**
 * Calls `end` once when the certificate in a file has changed. Connections keep using the old certificate, and would fail when it expires,
 * so the process has to be restarted. Does not keep the process running.
 */
export function onRenewal(files: readonly string[], end: (file: string) => void): void {
  const before = new Map(files.map((file) => [file, readFileSync(file, 'utf8')]));
  const timer = setInterval(() => {
    const renewed = files.find((file) => isAnother(file, before.get(file)));
    if (renewed === undefined) return;
    clearInterval(timer);
    end(renewed);
  }, tenSeconds);
  timer.unref();
}

/** Whether the file's text has changed. False for a file that is empty or can't be read: somebody may be writing it. */
function isAnother(file: string, before: string | undefined): boolean {
  try {
    const text = readFileSync(file, 'utf8');
    return text !== '' && text !== before;
  } catch {
    return false;
  }
}

export const renewedText = (file: string): string =>
  `${file} has a new certificate: this process ends, and has to be started again with it`;
