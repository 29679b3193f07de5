import { z } from 'zod';
import { machineStates } from '../../cluster/inventory/machine.ts';
import type { ListedMachine } from './host-keys.ts';
import { parseInventoryResponse } from './parse-response.ts';

const nonEmptyString = z.string('want a text').min(1, 'want a text that is not empty');
const nonNegativeInteger = z.int('want a whole number').min(0, 'want a whole number, 0 or greater');
const dateOrDateTime = z.union(
  [z.iso.datetime({ offset: true }), z.iso.date()],
  'want a date, such as 2027-03-31 or 2027-03-31T00:00:00Z',
);

/** One machine in the JSON that `inventory.url` or `inventory.command` returns. docs/operate/inventory.md describes the fields. */
const machineSchema = z.strictObject({
  serial: nonEmptyString,
  address: z.union([z.ipv4(), z.ipv6()], 'want an IP address, such as 10.20.1.11'),
  hostname: z.string('want a text').exactOptional(),
  role: nonEmptyString.exactOptional(),
  type: nonEmptyString.exactOptional(),
  host_key: nonEmptyString.exactOptional(),
  state: z.enum(machineStates, `want one of ${machineStates.join(', ')}`).default('healthy'),
  state_since: dateOrDateTime.exactOptional(),
  rack: nonNegativeInteger.exactOptional(),
  index_in_rack: nonNegativeInteger.exactOptional(),
  registered: dateOrDateTime.exactOptional(),
  retires: dateOrDateTime.exactOptional(),
  labels: z.record(z.string(), z.string('want a text'), 'want a mapping of texts').default({}),
});

/** Reads a JSON list of machines. @throws CkeError InventoryFailed */
export function parseGenericMachines(responseText: string, now: Date): ListedMachine[] {
  return parseInventoryResponse(responseText, z.array(machineSchema, 'want a list of machines')).map((machine) => {
    const { state_since, host_key, index_in_rack, registered, retires, ...rest } = machine;
    return {
      ...rest,
      secondsInState: state_since === undefined ? Infinity : (now.getTime() - Date.parse(state_since)) / 1000,
      ...(host_key !== undefined && { hostKey: host_key }),
      ...(index_in_rack !== undefined && { indexInRack: index_in_rack }),
      ...(registered !== undefined && { registeredAt: registered }),
      ...(retires !== undefined && { retiresAt: retires }),
    };
  });
}
