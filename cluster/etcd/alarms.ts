import type { ObservedEtcd } from './quorum.ts';
import { memberLabel } from './quorum.ts';
import { allowed, refused, unknown } from './verdict.ts';
import type { Verdict } from './verdict.ts';

/** I-15: while a member's data are corrupt, no member is stopped or changed until a person has investigated. */
export function noCorruption({ members }: Pick<ObservedEtcd, 'members'>): Verdict {
  const corrupt = members.filter(({ alarms }) => alarms.includes('CORRUPT'));
  if (corrupt.length === 0) return allowed;
  return refused('I-15', `etcd says that the data of ${corrupt.map(memberLabel).join(', ')} are corrupt`);
}

/**
 * I-15: no membership change during an alarm, nor while the members that stay run different versions, since the upgrade should end first.
 * Learners and leaving members may run another version: a learner already has the new version, and a leaving member never gets it. In a
 * cluster of two voters the versions may differ, too: neither voter can be restarted, so the upgrade would never end. `staying`
 * lists the declared control planes; if it is absent, all members stay.
 */
export function isUndisturbed({ members }: Pick<ObservedEtcd, 'members'>, staying?: readonly string[]): Verdict {
  const alarmed = members.filter(({ alarms }) => alarms.length > 0);
  if (alarmed.length > 0) {
    const list = alarmed.map((member) => `${memberLabel(member)}: ${member.alarms.join(', ')}`).join('; ');
    return refused('I-15', `etcd has raised alarms (${list})`);
  }
  const synced = members.filter(({ sync }) => sync === 'synced');
  const voters = members.filter(({ role }) => role === 'voter');
  const upgraded = synced.filter(({ role, node }) => role === 'voter' && (!node || !staying || staying.includes(node)));
  const versions = [...new Set(upgraded.flatMap(({ version }) => version ?? []))].toSorted();
  if (versions.length > 1 && voters.length > 2)
    return refused('I-15', `the members run different versions (${versions.join(', ')}): an upgrade is under way`);
  const unseen = synced.filter(({ version }) => version === undefined);
  if (unseen.length > 0) return unknown('I-15', `cannot observe the version of ${unseen.map(memberLabel).join(', ')}`);
  return allowed;
}
