import { chosenCluster } from '../cluster-name.ts';
import type { ClusterOptions, OutputOptions } from '../options.ts';
import { print, yamlText } from '../output.ts';
import { findNamedResource } from '../resources/states.ts';
import type { Session } from '../session.ts';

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
