import type { WriteForPersonInput } from './contracts.ts';
import { generalActivities } from './proxies.ts';

/**
 * Performs one write to the management etcd on behalf of a logged-in person, under that person's name. Started by cke-client, with the
 * workflow id `cluster/<name>/write/<id>`. If the write stores a declaration, the workflow returns the declaration's revision.
 */
export async function writeForPerson(order: WriteForPersonInput): Promise<{ revision: number } | void> {
  switch (order.write) {
    case 'declaration':
      return generalActivities.acceptDeclaration(order);
    case 'inventory template':
      return generalActivities.setInventoryTemplate(order);
    case 'deletion of resources':
      return generalActivities.deleteDefinitions(order);
    case 'end of a reboot':
      return generalActivities.cancelReboot(order);
    case 'end of a repair':
      return generalActivities.cancelRepair(order);
    case 'deletion of a repair':
      return generalActivities.deleteRepair(order);
  }
}
