import type { Observation } from '../observation.ts';
import { stepDefinitionOf, type Step } from '../reconcile/step.ts';
import { effects } from './effects.ts';
import type { PredictionInput, Draft } from './predicted-nodes.ts';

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
