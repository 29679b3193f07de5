import { nothing, type Contribution, type Facts } from '../../reconcile/facts.ts';
import { secondsBetween } from '../../reconcile/seconds-between.ts';
import type { ContainerTarget } from '../../reconcile/step-base.ts';
import { kubernetesNode } from '../../view.ts';
import { hasWantedSpec } from './placement.ts';
import type { Placement } from './placement.ts';

/** Seconds that a kubelet may take to register its node after it starts. */
const registrationSeconds = 60;

/**
 * Seconds of uptime after which a kubelet that has not initialized its CSINode counts as stuck. The initialization fails until the Node
 * object exists, and the kubelet waits 0.03, 0.24, 1.9, 15 and 123 seconds between attempts. The first four waits total about 17 seconds.
 * A kubelet that registers its node later than that is "too late": it waits the full 123 seconds, during which the node is not Ready.
 */
const csiNodeStuckSeconds = 25;

/**
 * A kubelet that registered too late is restarted only within this many seconds after its node became not Ready. After a restart, the
 * Node object may keep its old status for a while. Without this limit, that old status would trigger a second restart.
 */
const restartWindowSeconds = 30;

/**
 * Restarts kubelets without a Node object (KubeletUnrecognized in Cybozu's CKE), and kubelets that registered too late and are now
 * in a two-minute backoff. A restart is needed because a kubelet registers its node and prepares its CSINode only when it starts.
 */
export function kubeletRegistration(facts: Facts, kubelets: Placement[]): Contribution {
  if (facts.observation.kubernetes.state !== 'observed') return nothing;
  const running = kubelets.filter(
    (one) => one.failedStep === undefined && hasWantedSpec(one) && one.condition === 'healthy',
  );
  const unregistered = running.filter(({ node }) => kubernetesNode(facts.observation, node.name) === undefined);
  const targets = [
    ...unregistered.filter(hasRunLongerThan(registrationSeconds)).map(restartOf('its Node object is gone')),
    ...running
      .filter(({ node }) => registeredTooLate(facts, node.name))
      .filter(hasRunLongerThan(csiNodeStuckSeconds))
      .map(restartOf('it registered its node too late to initialize its CSINode')),
  ];
  return {
    ...nothing,
    steps:
      targets.length === 0 ? [] : [{ kind: 'run-component', component: 'kubelet', targets, disruption: 'restart' }],
    waits: unregistered
      .filter((one) => !hasRunLongerThan(registrationSeconds)(one))
      .map(({ node }) => ({
        on: node.name,
        kind: 'unregistered',
        because: 'its kubelet has not registered it yet',
        until: 'started',
      })),
  };
}

function registeredTooLate({ observation }: Facts, name: string): boolean {
  const node = kubernetesNode(observation, name);
  if (node?.ready !== 'false' || !/failed to initialize CSINode.*not found/.test(node.readyMessage)) return false;
  return secondsBetween(node.readySince ?? observation.at, observation.at) <= restartWindowSeconds;
}

const hasRunLongerThan =
  (seconds: number) =>
  ({ container }: Placement): boolean =>
    (container?.upSeconds ?? 0) > seconds;

const restartOf =
  (because: string) =>
  ({ node, container }: Placement): ContainerTarget => ({
    node: node.name,
    because,
    ...(container && { containerId: container.id }),
  });
