import { type ManagerCertificate, managerCertificates } from '../../activities/manager/manager-certificates.ts';
import type { CheckResult } from './checks.ts';
import type { Session } from '../session/session.ts';
import { withManagerAddresses } from '../session/tunnel.ts';

const check = 'certificates';

const day = 86_400_000;

/** When deploy/prepare.sh runs, it renews the certificates that expire within 30 days. */
const renewalWindowMs = 30 * day;

/** The `cke-client doctor` check of the manager's own certificates, which are not renewed automatically. */
export async function checkManagerCertificates({ settings, person }: Session): Promise<CheckResult> {
  const client = 'cke-client';
  try {
    const found = await managerCertificates(settings, client);
    // Skip the client certificate of a person's login: it is short-lived by design, so a warning about it would be noise.
    const toCheck = person === undefined ? found : found.filter(({ owner }) => owner !== client);
    return certificateExpiryCheck(toCheck, Date.now());
  } catch {
    return {
      check,
      state: 'skipped',
      because: 'the files that etcd.cert_file and etcd.key_file point to can’t be used',
    };
  }
}

/** Warns if any certificate expires within 30 days. `now` is in milliseconds since 1970. Pure. */
export function certificateExpiryCheck(certificates: readonly ManagerCertificate[], now: number): CheckResult {
  const [earliest] = certificates.toSorted((a, b) => a.notAfter.getTime() - b.notAfter.getTime());
  if (earliest === undefined)
    return { check, state: 'skipped', because: 'none of the manager’s servers presents a certificate' };
  const remainingMs = earliest.notAfter.getTime() - now;
  const expiry = `${remainingMs < 0 ? 'ended' : 'ends'} on ${earliest.notAfter.toISOString().slice(0, 10)}`;
  const detail = `the manager's own certificates are valid; the earliest ${expiry}`;
  if (remainingMs > renewalWindowMs) return { check, state: 'ok', detail };
  const because = `the certificate of ${withManagerAddresses(earliest.owner)} ${expiry}`;
  const fix = 'renew it on the manager: docs/manager/manager-care.md, "Certificates of the manager"';
  return { check, state: 'ok', detail: because, warning: { because, fix } };
}
