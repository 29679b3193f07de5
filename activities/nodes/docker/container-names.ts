import { components } from '../../../cluster/components/component.ts';

/** Name of the helper container that installs and checks files on a node. */
export const fileContainerName = 'cke-files';

/** Names of all permanent containers on a node. */
export const containerNames: readonly string[] = [...components, fileContainerName];
