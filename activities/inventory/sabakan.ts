import { z } from 'zod';
import type { InventorySettings } from '../../cluster/declaration/schema/inventory-schema.ts';
import { machineStates, type Machine } from '../../cluster/inventory/machine.ts';
import { fetchInventory } from './fetch-inventory.ts';
import { parseInventoryResponse, invalidInventoryError } from './parse-response.ts';

const query = `query ckeSearch($having: MachineParams, $notHaving: MachineParams) {
  searchMachines(having: $having, notHaving: $notHaving) {
    spec { serial labels { name value } rack indexInRack role ipv4 registerDate retireDate bmc { bmcType } }
    status { state duration }
  }
}`;

/** As in the original CKE: boot servers are not used for Kubernetes, and retired machines count as gone. */
const defaultQueryVariables = { having: null, notHaving: { roles: ['boot'], states: ['RETIRED'] } };

const answerSchema = z.object({
  errors: z.array(z.object({ message: z.string() })).nullish(),
  data: z
    .object({
      searchMachines: z.array(
        z.object({
          spec: z.object({
            serial: z.string(),
            labels: z.array(z.object({ name: z.string(), value: z.string() })).nullish(),
            rack: z.int(),
            indexInRack: z.int(),
            role: z.string(),
            ipv4: z.array(z.string()).nullish(),
            registerDate: z.iso.datetime({ offset: true }),
            retireDate: z.iso.datetime({ offset: true }),
            bmc: z.object({ bmcType: z.string() }).nullish(),
          }),
          status: z.object({ state: z.string().toLowerCase().pipe(z.enum(machineStates)), duration: z.number() }),
        }),
      ),
    })
    .nullish(),
});

type SabakanMachine = NonNullable<z.output<typeof answerSchema>['data']>['searchMachines'][number];

/**
 * Lists the machines in sabakan. Skips machines without an IPv4 address, because they are not installed yet.
 * @throws CkeError InventoryFailed
 */
export async function sabakanMachines(sabakan: NonNullable<InventorySettings['sabakan']>): Promise<Machine[]> {
  const { url, variables = defaultQueryVariables } = sabakan;
  const address = `${url.replace(/\/(graphql)?\/?$/, '')}/graphql`;
  const { errors, data } = parseInventoryResponse(
    await fetchInventory(address, { query: { query, variables } }),
    answerSchema,
  );
  if (!data) throw invalidInventoryError(errors?.[0]?.message ?? 'neither data nor errors');
  return data.searchMachines.flatMap(machineOf);
}

function machineOf({ spec, status }: SabakanMachine): Machine[] {
  const [address] = spec.ipv4 ?? [];
  if (address === undefined) return [];
  const { serial, role, rack, indexInRack, registerDate, retireDate, labels, bmc } = spec;
  return [
    {
      serial,
      address,
      role,
      ...(bmc && { type: bmc.bmcType }),
      state: status.state,
      secondsInState: status.duration,
      rack,
      indexInRack,
      registeredAt: registerDate,
      retiresAt: retireDate,
      labels: Object.fromEntries((labels ?? []).map(({ name, value }) => [`sabakan.cke.cybozu.com/${name}`, value])),
    },
  ];
}
