import type { Declaration } from '../declaration/declaration.ts';
import type { KubernetesNode, Observation } from '../observation.ts';
import { stepDefinitionOf, type Step } from '../reconcile/step.ts';
import * as etcd from './predicted-etcd.ts';
import * as kubernetes from './predicted-kubernetes.ts';
import * as nodes from './predicted-nodes.ts';

export interface PredictionInput {
  declaration: Declaration;
  observation: Observation;
}

/**
 * A copy of an observation, which the `Effects` functions mutate in place. Copying the observation again for each node of a step would
 * take time quadratic in the number of nodes.
 */
export interface Draft extends PredictionInput {
  /** Node objects by name: they override those in `observation`. */
  nodeObjects: Map<string, KubernetesNode>;
}

const effects = { ...nodes, ...etcd, ...kubernetes };

/**
 * Functions that apply the predicted result of a step to a draft. Step definitions receive them as an argument instead of importing
 * them. Otherwise the workflows, which import the step definitions, would load all of these functions too.
 */
export type Effects = typeof effects;

/** Predicts the observation after a step has succeeded. Anything that could not be observed stays unknown. This function is pure. */
export function predict(step: Step, input: PredictionInput): Observation {
  const draft = draftOf(input);
  stepDefinitionOf(step).after(step, draft, effects);
  const { observation, nodeObjects } = draft;
  if (observation.kubernetes.state === 'observed') observation.kubernetes.nodes = [...nodeObjects.values()];
  return observation;
}

/** Copies each record that the `Effects` functions write to. The copies are shallow. */
function draftOf({ declaration, observation }: PredictionInput): Draft {
  const { nodes: observedNodes, kubernetes: api, records, departing } = observation;
  const nodeObjects = api.state === 'observed' ? api.nodes : [];
  return {
    declaration,
    observation: {
      ...observation,
      nodes: { ...observedNodes },
      ...(departing && { departing: { ...departing } }),
      kubernetes: { ...api },
      records: {
        ...records,
        ownedAttributes: { ...records.ownedAttributes },
        cniConfigurations: { ...records.cniConfigurations },
      },
    },
    nodeObjects: new Map(nodeObjects.map((node) => [node.name, node])),
  };
}
