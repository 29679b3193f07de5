import { isOlderMinor } from '../../../cluster/upgrades/version-skew.ts';
import type { Declaration } from '../../../cluster/declaration/declaration.ts';
import { versionOfImage } from '../../../cluster/declaration/image-reference.ts';
import { minorOf, parseVersion } from '../../../cluster/declaration/versions/versions.ts';
import { CkeError } from '../../../cluster/errors.ts';
import { etcdAccessOf, type EtcdDeps } from './access.ts';

interface RunningMember {
  node: string;
  /** The image from which the member's container was created. */
  image: string | undefined;
}

/**
 * Checks a member's data version right before the member is stopped for a downgrade. etcd does not start on data that a newer minor
 * version has changed (S-04). `apply` runs the same check, but that is not enough: the declaration may come from an old backup, or
 * somebody may have run `etcdctl downgrade cancel` after `apply`.
 * @throws CkeError QuorumAtRisk
 */
export async function requireReadableData(
  deps: Pick<EtcdDeps, 'credentials' | 'store' | 'etcd'>,
  declaration: Declaration,
  { node, image }: RunningMember,
): Promise<void> {
  const wanted = versionOfImage(declaration.images.etcd);
  if (wanted === undefined || !isOlderMinor(wanted, versionOfImage(image))) return;
  const etcdAccess = await etcdAccessOf(deps, declaration);
  const seen = await deps.etcd.withDataVersions(etcdAccess, await deps.etcd.observe(etcdAccess));
  const member = seen.state === 'observed' ? seen.members.find((one) => one.node === node) : undefined;
  const dataVersion = parseVersion(member?.dataVersion ?? '');
  if (dataVersion !== undefined && !isOlderMinor(wanted, dataVersion)) return;
  throw new CkeError({
    code: 'QuorumAtRisk',
    message: `the etcd member on ${node} can't be downgraded to ${minorOf(wanted)}: that version may be unable to read its data`,
    node,
    got:
      dataVersion === undefined
        ? 'the member does not report its data version'
        : `data of etcd ${minorOf(dataVersion)}`,
    fix: `declare images: {etcd: "${image}"}, or first enable the downgrade in etcd: etcdctl downgrade enable ${minorOf(wanted)}`,
    remedy: 'never',
  });
}
