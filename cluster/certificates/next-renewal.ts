import type { Declaration } from '../declaration/declaration.ts';
import type { Observation } from '../observation.ts';
import { lifetimesOf, renewsAt } from './expiry.ts';
import { allHeldCertificates } from './held.ts';

/**
 * Returns the seconds (at least 1) until the next certificate must be renewed, or Infinity if no renewal is ahead. Certificates that are
 * already due are ignored, because the current operation renews them or has just failed to renew them.
 */
export function secondsUntilRenewal(cluster: { declaration: Declaration; observation: Observation }): number {
  const { renewBeforeHours } = lifetimesOf(cluster.declaration);
  const now = Date.parse(cluster.observation.at);
  const times = allHeldCertificates(cluster).map(({ certificate }) => renewsAt(certificate, renewBeforeHours));
  const next = Math.min(Infinity, ...times.filter((time) => time > now));
  return Math.max(1, Math.ceil((next - now) / 1000));
}
