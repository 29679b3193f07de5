import { versionOfImage } from '../declaration/image-reference.ts';
import { controlPlanes } from '../declaration/nodes.ts';
import { minorOf } from '../declaration/versions/versions.ts';
import type { Blocker } from '../plan.ts';
import { imageOf, placements, type Facts } from '../reconcile/facts.ts';
import { hasWantedSpec } from '../components/rollout/placement.ts';
import { isOlderMinor } from './version-skew.ts';

/**
 * S-04: an API server is never downgraded to an older minor, because the older version may be unable to read the stored objects. `apply`
 * refuses downgrades, but the accepted declaration can still be older than the running cluster in two cases. The management etcd, which
 * stores the declaration, may have been restored from an old backup. Or release 0.1.0 of this program may have stored a declaration
 * without a Kubernetes version; the missing version is read as 1.34.4.
 */
export function apiServerDowngradeBlocker(facts: Facts): Blocker | undefined {
  const { images, kubernetes_version: declared } = facts.declaration;
  const wanted = versionOfImage(images['kube-apiserver']);
  const all = placements(facts, 'kube-apiserver', controlPlanes(facts.declaration));
  // A container with the wanted spec has the wanted image, so only containers with a different spec are checked.
  for (const { node, component, container } of all.filter((one) => !hasWantedSpec(one))) {
    const running = versionOfImage(imageOf(facts, container));
    if (running === undefined || !isOlderMinor(wanted, running)) continue;
    const version = `${minorOf(running)}.${running.patch}`;
    return {
      gate: 'S-04',
      code: 'DeclarationRefused',
      node: node.name,
      component,
      because:
        `the API server on ${node.name} runs ${version}, but ${declared} is declared: ` +
        'an older API server may be unable to read the stored objects',
      fix: `declare kubernetes_version: ${version}, then: cke-client apply`,
    };
  }
  return undefined;
}
