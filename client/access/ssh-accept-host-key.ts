import { CkeError } from '../../cluster/errors.ts';
import { chosenCluster } from '../session/cluster-name.ts';
import { requireDeclaredNode } from '../nodes/declared-node.ts';
import { operatorName } from '../session/operator.ts';
import type { ClusterOptions, OutputOptions } from '../cli/options.ts';
import { print } from '../terminal/output.ts';
import type { Session } from '../session/session.ts';
import { acceptedDeclaration } from './kubeconfig.ts';
import { notifyEntity } from '../reconcile/pause.ts';

type AcceptOptions = ClusterOptions & OutputOptions;

/**
 * `cke-client ssh accept-host-key NODE KEY`: accepts the new host key of a reinstalled machine. Nothing is changed on that machine
 * until its key is accepted. The operator has to read the key from the machine's console, not over the network.
 */
export async function acceptHostKey(
  session: Session,
  name: string,
  key: string,
  options: AcceptOptions,
): Promise<void> {
  const cluster = await chosenCluster(session, options);
  const node = requireDeclaredNode(await acceptedDeclaration(session, cluster), name);
  if (node.ssh.host_key !== undefined) throw hostKeyIsDeclared(name);
  const by = operatorName(session);
  const previousKey = await session.store().hostKeys.accept(cluster, node.address, { key: key.trim(), by });
  await notifyEntity(session, cluster, `${by} accepted another host key of ${name}`);
  const asText = () => `${name} (${node.address}) now has the trusted host key ${key.trim()}\nNext: cke-client status`;
  print({
    data: { cluster, node: name, key: key.trim(), ...(previousKey !== undefined && { was: previousKey }) },
    format: options.output,
    asText,
  });
}

function hostKeyIsDeclared(node: string): CkeError {
  return new CkeError({
    code: 'InvalidRequest',
    message: `the host key of ${node} is set in the declaration, and can only be changed there`,
    fix: `set ssh.host_key of ${node} to the new key; then: cke-client apply cluster.yaml`,
    remedy: 'never',
  });
}
