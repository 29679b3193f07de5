import { chosenCluster } from '../session/cluster-name.ts';
import type { ClusterOptions, OutputOptions } from '../cli/options.ts';
import { print, yamlText } from '../terminal/output.ts';
import { findNamedResource } from './states.ts';
import type { Session } from '../session/session.ts';

type GetOptions = ClusterOptions & OutputOptions;

/** `cke-client resource get`: prints a stored definition. A Secret is printed without its data, which is kept in Vault. */
export async function getResource(session: Session, kind: string, name: string, options: GetOptions): Promise<void> {
  const cluster = await chosenCluster(session, options);
  const defined = await session.store().resources.definitions(cluster);
  const found = defined.get(findNamedResource([...defined.keys()], kind, name));
  print({
    data: found?.resource.object,
    format: options.output,
    asText: (object) => yamlText(object),
  });
}
