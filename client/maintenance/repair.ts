import { isIP } from 'node:net';
import type { Declaration } from '../../cluster/declaration/declaration.ts';
import { CkeError } from '../../cluster/errors.ts';
import { requireSameRepair, machineName, undeclaredRepairText } from '../../cluster/maintenance/repair.ts';
import { startCampaign } from '../session/campaign.ts';
import { chosenCluster } from '../session/cluster-name.ts';
import { requireDeclaredNode } from '../nodes/declared-node.ts';
import { operatorName } from '../session/operator.ts';
import { warnOfPause } from './machine-queue.ts';
import type { ClusterOptions, OutputOptions, WaitOptions } from '../cli/options.ts';
import { print } from '../terminal/output.ts';
import type { Session } from '../session/session.ts';
import { acceptedDeclaration } from '../access/kubeconfig.ts';
import { isRepairFinished, repairsOf, waitUntilRepaired } from './repairs.ts';

type AddOptions = ClusterOptions & OutputOptions & WaitOptions & { operation: string; machineType?: string };

export async function askForRepairs(session: Session, names: string[], options: AddOptions): Promise<void> {
  const cluster = await chosenCluster(session, options);
  const declaration = await acceptedDeclaration(session, cluster);
  const { operation } = options;
  const machineType = chooseMachineType(declaration, options);
  const machines = [...new Set(names.map((name) => resolveMachineName(declaration, name)))];
  const before = await repairsOf(session, cluster);
  // Check for conflicts with unfinished repairs before starting any workflow: a new repair workflow replaces the machine's running one.
  for (const one of before.filter((known) => machines.includes(known.machine) && !isRepairFinished(known)))
    requireSameRepair({ cluster, machine: one.machine }, one, { operation, machineType });
  const client = await session.temporal();
  const by = operatorName(session);
  for (const machine of machines)
    await startCampaign(client, 'repairNode', { cluster, machine, operation, machineType, by });
  await warnOfPause(session, cluster, 'repair');
  if (options.wait === true) await waitUntilRepaired(session, { cluster, machines, before });
  const outcome = options.wait === true ? 'repaired' : 'to be repaired';
  const asText = () =>
    `${cluster}: ${outcome}: ${machines.join(', ')}\nNext: cke-client repair list --cluster ${cluster}`;
  print({ data: { cluster, machines, operation, machineType, by }, format: options.output, asText });
}

/** Resolves a node name or IP address to a machine name. Any IP address is accepted; a name must be declared, to catch typos. */
function resolveMachineName(declaration: Declaration, name: string): string {
  return isIP(name) === 0 ? requireDeclaredNode(declaration, name).name : machineName(declaration, name);
}

function chooseMachineType({ name, repair }: Declaration, { operation, machineType }: AddOptions): string {
  const procedures = (repair?.repair_procedures ?? []).filter(({ repair_operations: operations }) =>
    operations.some((one) => one.operation === operation),
  );
  const types = [...new Set(procedures.flatMap(({ machine_types }) => machine_types))];
  const [only] = types;
  if (machineType === undefined && only !== undefined && procedures.length === 1) return only;
  if (machineType !== undefined && types.includes(machineType)) return machineType;
  throw new CkeError({
    code: 'InvalidRequest',
    message:
      machineType === undefined && procedures.length > 1
        ? `${name}: several procedures have the operation ${operation}`
        : `${name}: ${undeclaredRepairText({ operation, ...(machineType !== undefined && { machineType }) })}`,
    ...(types.length > 0 && { want: `--machine-type ${types.join(' or ')}` }),
    remedy: 'never',
  });
}
