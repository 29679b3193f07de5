import * as etcd from './predicted-etcd.ts';
import * as kubernetes from './predicted-kubernetes.ts';
import * as nodes from './predicted-nodes.ts';

export const effects = { ...nodes, ...etcd, ...kubernetes };

/**
 * Functions that apply the predicted result of a step to a draft. Step definitions receive them as an argument instead of importing
 * them. Otherwise the workflows, which import the step definitions, would load all of these functions too.
 */
export type Effects = typeof effects;
