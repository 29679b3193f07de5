import type { DeclarationParts } from '../declaration.ts';
import { flagOf } from '../extra-args.ts';
import { versionOfImage } from '../image-reference.ts';
import { resolveImages } from '../parse/resolved-images.ts';
import { problemAt } from '../problems/problem.ts';
import type { Problem } from '../problems/problem.ts';
import { etcdMinors } from '../versions/etcd-minors.ts';
import { minorsUpTo } from '../versions/versions.ts';

/** Reports flags that the declared etcd version no longer has. With such a flag, the members would crash one after another (D-11). */
export function removedEtcdFlags({ fields: { kubernetes_version, images, options } }: DeclarationParts): Problem[] {
  if (kubernetes_version === undefined || images === undefined || options === undefined) return [];
  const minorsUpToDeclared = minorsUpTo(etcdMinors, versionOfImage(resolveImages(kubernetes_version, images).etcd));
  return options.etcd.extra_args.flatMap((entry, index) => {
    const flag = flagOf(entry)?.name ?? '';
    return minorsUpToDeclared.flatMap(([minor, { removedFlags }]) => {
      const want = removedFlags.get(flag);
      if (want === undefined) return [];
      const hint = `etcd ${minor} has removed --${flag}: etcd would not start with this flag`;
      return [problemAt(['options', 'etcd', 'extra_args', index], entry, { code: 'removed-flag', want, hint })];
    });
  });
}
