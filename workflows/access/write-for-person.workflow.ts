import type { WriteForPersonInput } from '../contracts.ts';
import { generalActivities } from '../proxies.ts';

/**
 * Performs one write to the management etcd on behalf of a logged-in person, under that person's name. Started by cke-client, with the
 * workflow id `cluster/<name>/write/<id>`. If the write stores a declaration, the workflow returns the declaration's revision.
 */
export async function writeForPerson(request: WriteForPersonInput): Promise<{ revision: number } | void> {
  switch (request.write) {
    case 'declaration':
      return generalActivities.acceptDeclaration(request);
    case 'inventory template':
      return generalActivities.setInventoryTemplate(request);
    case 'deletion of resources':
      return generalActivities.deleteDefinitions(request);
    case 'end of a reboot':
      return generalActivities.cancelReboot(request);
    case 'end of a repair':
      return generalActivities.cancelRepair(request);
    case 'deletion of a repair':
      return generalActivities.deleteRepair(request);
  }
}
