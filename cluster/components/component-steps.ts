import type { ContainerTarget, StepBase, Target, Phase } from '../reconcile/step-base.ts';
import { nodesAndReasons, nodeListText, onEachNode } from '../reconcile/step-definition.ts';
import type { Component } from './component.ts';

/**
 * Checks a node's prerequisites, pulls the images, and creates the file container (a helper container through which files are written to
 * the node). Changes nothing that belongs to the user.
 */
export interface PrepareNodes extends StepBase {
  kind: 'prepare-nodes';
  targets: Target[];
}

/** Installs the files of a component, and replaces its container by one with the wanted spec. */
export interface RunComponent extends StepBase {
  kind: 'run-component';
  component: Exclude<Component, 'etcd'>;
  targets: ContainerTarget[];
}

/** Installs new certificate files for a component. The component loads them without a restart. */
export interface RenewCertificates extends StepBase {
  kind: 'renew-certificates';
  component: Component;
  targets: ContainerTarget[];
}

/** Starts a stopped container as it is, without replacing it. */
export interface StartComponent extends StepBase {
  kind: 'start-component';
  component: Component;
  targets: ContainerTarget[];
}

/** Stops and removes a container that should no longer run on the node. */
export interface StopComponent extends StepBase {
  kind: 'stop-component';
  component: Exclude<Component, 'etcd'>;
  targets: ContainerTarget[];
}

export const componentSteps = {
  'prepare-nodes': onEachNode<PrepareNodes>({
    phase: 'prepare',
    title: (step) => `prepare ${nodeListText(step)}`,
    async run({ nodeMandate, activities }) {
      await activities.checkNode(nodeMandate);
      await activities.enrolNode(nodeMandate);
      await activities.pullImages(nodeMandate);
      await activities.createFileContainer(nodeMandate);
    },
    after: (draft, { node }, { predictPrepared }) => predictPrepared(draft, node),
  }),

  'run-component': onEachNode<RunComponent>({
    phase: phaseOfComponent('components'),
    title: (step) => `run ${step.component} on ${nodesAndReasons(step)}`,
    async run({ step: { component }, target: { containerId, first }, nodeMandate, activities }) {
      const componentMandate = { ...nodeMandate, component };
      await activities.installFiles(componentMandate);
      if (first === 'boot taints') await activities.taintBootedNode(nodeMandate);
      await activities.replaceContainer({ ...componentMandate, ...(containerId !== undefined && { containerId }) });
      await activities.awaitHealthy(componentMandate);
    },
    after: (draft, { node }, { predictComponentHealthy }, { component }) =>
      predictComponentHealthy(draft, node, component),
  }),

  'renew-certificates': onEachNode<RenewCertificates>({
    phase: phaseOfComponent('certificates'),
    title: (step) => `renew the certificates of ${step.component} on ${nodesAndReasons(step)}`,
    async run({ step: { component }, target: { containerId = '' }, nodeMandate, activities }) {
      await activities.installFiles({ ...nodeMandate, component });
      await activities.awaitCertificates({ ...nodeMandate, component, containerId });
    },
    after: (draft, { node }, { predictContainerRunning }, { component }) =>
      predictContainerRunning(draft, node, component),
  }),

  'start-component': onEachNode<StartComponent>({
    phase: phaseOfComponent('components'),
    title: (step) => `start ${step.component} on ${nodesAndReasons(step)}`,
    async run({ step: { component }, target: { containerId = '', first }, nodeMandate, activities }) {
      if (first === 'boot taints') await activities.taintBootedNode(nodeMandate);
      await activities.startContainer({ ...nodeMandate, component, containerId });
      await activities.awaitHealthy({ ...nodeMandate, component });
    },
    after: (draft, { node }, { predictComponentHealthy }, { component }) =>
      predictComponentHealthy(draft, node, component),
  }),

  'stop-component': onEachNode<StopComponent>({
    phase: phaseOfComponent('components'),
    title: (step) => `stop ${step.component} on ${nodesAndReasons(step)}`,
    run: ({ step: { component }, target: { containerId = '' }, nodeMandate, activities }) =>
      activities.stopContainer({ ...nodeMandate, component, containerId }),
    after: (draft, { node }, { predictContainerRemoved }, { component }) =>
      predictContainerRemoved(draft, node, component),
  }),
};

function phaseOfComponent(defaultPhase: Phase): (step: { component: Component }) => Phase {
  return ({ component }) => {
    if (component === 'rivers' || component === 'etcd-rivers') return 'proxies';
    return component === 'kube-apiserver' ? 'api-servers' : defaultPhase;
  };
}
