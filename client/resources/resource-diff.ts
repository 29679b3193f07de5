import { describeResource } from '../../cluster/resources/user/resource-key.ts';
import { chosenCluster } from '../session/cluster-name.ts';
import { exitCodes, type ExitCode } from '../cli/exit-codes.ts';
import type { ClusterOptions, OutputOptions } from '../cli/options.ts';
import { print } from '../terminal/output.ts';
import { readSources } from './sources.ts';
import { diffDefinitions, type ResourceChanges } from './given-resources.ts';
import { givenSources, type SourceOptions } from '../cli/given-file.ts';
import type { Session } from '../session/session.ts';
import { stderr } from '../terminal/terminal.ts';

type DiffOptions = ClusterOptions & OutputOptions & SourceOptions & { prune?: true };

/**
 * `cke-client resource diff`: shows what `resource set` would change in the stored definitions. Exits with 0 if nothing would change, else
 * with 2.
 */
export async function diffResources(session: Session, sources: string[], options: DiffOptions): Promise<ExitCode> {
  const { objects: desired, notes } = await readSources(givenSources(sources, options));
  for (const note of notes) stderr.write(`note: ${note}\n`);
  const cluster = await chosenCluster(session, options);
  const stored = await session.store().resources.definitions(cluster);
  const { others, ...changes } = await diffDefinitions(session, { cluster, desired, stored });
  const data = { ...changes, others: options.prune ? others : [] };
  print({ data, format: options.output, asText: diffText });
  return data.created.length + data.changed.length + data.others.length > 0 ? exitCodes.changesPending : exitCodes.ok;
}

function diffText({ created, changed, unchanged, others }: ResourceChanges): string {
  const lines = [
    ...created.map((key) => `+ ${describeResource(key)}`),
    ...changed.flatMap(({ key, lines: fields }) => [
      `~ ${describeResource(key)}`,
      ...fields.map((line) => `    ${line}`),
    ]),
    ...others.map((key) => `- ${describeResource(key)}`),
  ];
  return lines.length > 0 ? lines.join('\n') : `nothing would change (${unchanged.length} unchanged)`;
}
