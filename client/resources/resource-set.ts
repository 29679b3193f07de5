import type { ResourceKey } from '../../cluster/resources/user/resource-key.ts';
import { describeResource } from '../../cluster/resources/user/resource-key.ts';
import { chosenCluster } from '../session/cluster-name.ts';
import { exitCodes, type ExitCode } from '../cli/exit-codes.ts';
import { operatorName } from '../session/operator.ts';
import type { ClusterOptions, OutputOptions, WaitOptions } from '../cli/options.ts';
import { count, print } from '../terminal/output.ts';
import { requireNoAddon } from './addons.ts';
import { readSources } from './sources.ts';
import { storeDefinitions } from './store-definitions.ts';
import { diffDefinitions, type ResourceChanges } from './given-resources.ts';
import { givenSources, type SourceOptions } from '../cli/given-file.ts';
import type { Session } from '../session/session.ts';
import { notifyEntity } from '../reconcile/pause.ts';
import { requestAndFollow } from '../reconcile/reconcile.ts';
import { stderr } from '../terminal/terminal.ts';

type SetOptions = ClusterOptions & OutputOptions & SourceOptions & WaitOptions & { prune?: true };

/**
 * `cke-client resource set`: stores resource definitions. An operation applies them right away, and later operations keep them applied.
 * Exits with 0 once the definitions are stored. With --wait, exits with 3 if any definition was not applied.
 */
export async function setResources(session: Session, sources: string[], options: SetOptions): Promise<ExitCode> {
  const { objects: desired, notes } = await readSources(givenSources(sources, options));
  for (const note of notes) stderr.write(`note: ${note}\n`);
  const cluster = await chosenCluster(session, options);
  const stored = await session.store().resources.definitions(cluster);
  requireNoAddon(desired.keys(), stored);
  const changes = await diffDefinitions(session, { cluster, desired, stored });
  const by = operatorName(session);
  const remove = options.prune ? changes.others : [];
  const storedCount = await storeDefinitions(session, { cluster, desired, stored, changes, remove, by });
  const because = `${by} set ${count(storedCount, 'resource')}`;
  if (options.wait) {
    stderr.write(`${cluster}: ${summary(changes, remove)}\n`);
    const request = { requestedBy: by, because };
    return requestAndFollow({ session, cluster, request, wait: 'wait', output: options.output });
  }
  if (storedCount > 0) await notifyEntity(session, cluster, because);
  print({
    data: { cluster, ...changes, removed: remove },
    format: options.output,
    asText: () => asText(cluster, changes, remove),
  });
  return exitCodes.ok;
}

function asText(cluster: string, changes: ResourceChanges, removed: ResourceKey[]): string {
  const lines = [
    ...changes.created.map((key) => `+ ${describeResource(key)}`),
    ...changes.changed.map(({ key }) => `~ ${describeResource(key)}`),
    ...removed.map((key) => `- ${describeResource(key)}`),
  ];
  const shown = lines.length > 20 ? [...lines.slice(0, 20), `  and ${lines.length - 20} more`] : lines;
  return [...shown, `${summary(changes, removed)}. Next: cke-client resource list --cluster ${cluster}`].join('\n');
}

function summary({ created, changed, unchanged }: ResourceChanges, removed: ResourceKey[]): string {
  return `${created.length} new, ${changed.length} changed, ${unchanged.length} unchanged, ${removed.length} no longer defined`;
}
