import type { Declaration } from '../../../cluster/declaration/declaration.ts';
import { validateChange } from '../../../cluster/declaration/rules/changes.ts';
import { versionOfImage } from '../../../cluster/declaration/image-reference.ts';
import { defaultImages } from '../../../cluster/declaration/images.ts';
import { compareVersions, parseVersion, type Version } from '../../../cluster/declaration/versions/versions.ts';
import { allowRevertOfUnusedVersion } from '../../../cluster/apply/upgrade-rules.ts';
import { viewCluster } from '../../../cluster/view.ts';
import type { DeclarationEdit } from '../change.ts';
import { observe } from '../model/observe.ts';
import { newestDeclaration, type World } from '../model/world.ts';
import { pick } from '../schedules.ts';

const kubernetesVersions = ['1.33.13', '1.33.14', '1.34.4', '1.34.5', '1.35.0', '1.35.1'];
/** The declaration's schema does not accept 3.8 yet. It is listed to test that the upgrade rules will hold for it too. */
const etcdVersions = ['3.6.14', '3.6.15', '3.6.16', '3.7.0', '3.7.1', '3.8.0'];

/** Picks another version, usually a later one. One pick in four may be a downgrade or skip a minor, which `apply` must refuse. */
export function pickKubernetesUpgrade({ kubernetes_version }: Declaration, choice: number): DeclarationEdit {
  return editToKubernetesVersion(pickTargetVersion(parseVersion(kubernetes_version), kubernetesVersions, choice));
}

function editToKubernetesVersion(version: string): DeclarationEdit {
  return {
    name: `Kubernetes ${version}`,
    apply: (before) =>
      before.kubernetes_version === version
        ? before
        : {
            ...before,
            kubernetes_version: version,
            images: { ...defaultImages(version), etcd: before.images.etcd },
          },
  };
}

/**
 * If `advice` says "declare a version of X.Y first", returns the declaration with a version of that minor. Returns undefined for other
 * advice, or if the version would downgrade a running component.
 */
export function advisedDeclaration(world: World, advice: string): Declaration | undefined {
  const minor = /declare a version of (\d+\.\d+) first/u.exec(advice)?.[1];
  const version = kubernetesVersions.find((one) => minor !== undefined && one.startsWith(`${minor}.`));
  if (version === undefined) return undefined;
  const [accepted, proposed] = [
    newestDeclaration(world),
    editToKubernetesVersion(version).apply(newestDeclaration(world)),
  ];
  const view = viewCluster({ declaration: accepted, revision: world.declarations.length, observation: observe(world) });
  return allowRevertOfUnusedVersion(validateChange(accepted, proposed), { proposed, view }).length === 0
    ? proposed
    : undefined;
}

export function pickEtcdUpgrade({ images }: Declaration, choice: number): DeclarationEdit {
  const image = `quay.io/coreos/etcd:v${pickTargetVersion(versionOfImage(images.etcd), etcdVersions, choice)}`;
  return {
    name: `etcd ${image}`,
    apply: (before) =>
      before.images.etcd === image ? before : { ...before, images: { ...before.images, etcd: image } },
  };
}

function pickTargetVersion(current: Version | undefined, versions: string[], choice: number): string {
  const later = versions.filter((one) => {
    const version = parseVersion(one);
    return current !== undefined && version !== undefined && compareVersions(version, current) > 0;
  });
  const allowAnyVersion = choice % 4 === 3 || later.length === 0;
  return allowAnyVersion ? pick(versions, choice >> 2) : pick(later.slice(0, 3), choice >> 2);
}
