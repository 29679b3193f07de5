import type { PersonalWrite } from './contracts.ts';
import { lookingActivities } from './proxies.ts';

/**
 * Performs one write to the management etcd on behalf of a logged-in person, under that person's name. Started by cke-client, with the
 * workflow id `cluster/<name>/write/<id>`. If the write stores a declaration, the workflow returns the declaration's revision.
 */
export async function writeForPerson(order: PersonalWrite): Promise<{ revision: number } | void> {
  switch (order.write) {
    case 'declaration':
      return lookingActivities.acceptDeclaration(order);
    case 'inventory template':
      return lookingActivities.setInventoryTemplate(order);
    case 'deletion of resources':
      return lookingActivities.deleteDefinitions(order);
    case 'end of a reboot':
      return lookingActivities.cancelReboot(order);
    case 'end of a repair':
      return lookingActivities.cancelRepair(order);
    case 'deletion of a repair':
      return lookingActivities.deleteRepair(order);
  }
}
