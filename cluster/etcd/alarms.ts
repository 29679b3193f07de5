import type { ObservedEtcd } from './quorum.ts';
import { memberLabel } from './quorum.ts';
import { allowed, refused, unknown } from './verdict.ts';
import type { Verdict } from './verdict.ts';

/** I-15: while a member's data are corrupt, no member is stopped or changed until a person has investigated. */
export function noCorruption({ members }: Pick<ObservedEtcd, 'members'>): Verdict {
  const corrupt = members.filter(({ alarms }) => alarms.includes('CORRUPT'));
  if (corrupt.length === 0) return allowed;
  return refused(
    'I-15',
    `etcd says that the data of ${corrupt.map(memberLabel).join(', ')} are corrupt`,
    corrupt.map(memberLabel),
  );
}

/**
 * I-15: refuses a membership change while etcd has an alarm. Also refuses while members run different versions, because the upgrade should
 * finish first. The version check has these exceptions:
 * - Learners are ignored, because a learner already has the new version.
 * - Leaving members are ignored, because they are never upgraded.
 * - A cluster of two voters is not checked. Neither voter can be restarted without an outage, so the upgrade would never finish.
 *
 * `staying` lists the declared control planes; members on other nodes are leaving. If `staying` is absent, no member is leaving.
 */
export function noAlarmOrUpgrade({ members }: Pick<ObservedEtcd, 'members'>, staying?: readonly string[]): Verdict {
  const alarmed = members.filter(({ alarms }) => alarms.length > 0);
  if (alarmed.length > 0) {
    const list = alarmed.map((member) => `${memberLabel(member)}: ${member.alarms.join(', ')}`).join('; ');
    return refused('I-15', `etcd has raised alarms (${list})`, alarmed.map(memberLabel));
  }
  const synced = members.filter(({ sync }) => sync === 'synced');
  const voters = members.filter(({ role }) => role === 'voter');
  const stayingVoters = synced.filter(
    ({ role, node }) => role === 'voter' && (!node || !staying || staying.includes(node)),
  );
  const versions = [...new Set(stayingVoters.flatMap(({ version }) => version ?? []))].toSorted();
  if (versions.length > 1 && voters.length > 2)
    return refused('I-15', `the members run different versions (${versions.join(', ')}): an upgrade is under way`);
  const withoutVersion = synced.filter(({ version }) => version === undefined);
  if (withoutVersion.length > 0)
    return unknown(
      'I-15',
      `cannot observe the version of ${withoutVersion.map(memberLabel).join(', ')}`,
      withoutVersion.map(memberLabel),
    );
  return allowed;
}
