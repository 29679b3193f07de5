import type { ContainerSpec } from '../../../cluster/components/spec.ts';
import { DeadlineExceeded, awaitWithTimeout } from '../deadlines.ts';
import { dockerFacts } from '../needs/docker-facts.ts';
import type { DockerFacts } from '../needs/docker-facts.ts';
import {
  createContainer,
  inspectContainer,
  tailContainerLog,
  listContainers,
  removeContainer,
  startContainer,
  stopContainer,
} from './container-calls.ts';
import type { InspectedContainer, ListedContainer } from './container-calls.ts';
import { followEvents } from './container-events.ts';
import type { FollowEventsOptions } from './container-events.ts';
import { containerRequest } from './container-request.ts';
import type { Engine } from './engine.ts';
import { hasImage, listImages, pullImage, removeImage } from './image-calls.ts';
import type { NodeImage, PullOptions } from './image-calls.ts';

export interface CreateContainer {
  name: string;
  spec: ContainerSpec;
  labels: Record<string, string>;
}

/**
 * A client for Docker on one node. Every method can throw these CkeErrors: NodeUnreachable, NodeAuthentication, NodeHostKeyChanged,
 * DockerMissing, DockerDenied, DockerForwardingOff, DockerFailed. If there is nothing left to do, a method returns a result such as `gone`
 * or `already-stopped` instead of throwing.
 */
export interface NodeDocker {
  /** Lists all containers that have one of this program's container names, even if they are stopped or somebody else created them. */
  list: () => Promise<ListedContainer[]>;
  inspect: (idOrName: string) => Promise<InspectedContainer | undefined>;
  /**
   * Creates a container. If the name is taken, returns the existing container's id with the outcome `exists`. Can also throw ImageMissing.
   */
  create: (wanted: CreateContainer) => Promise<{ outcome: 'created' | 'exists'; id: string }>;
  start: (id: string) => Promise<'started' | 'already-running' | 'gone'>;
  /** Sends SIGTERM, then SIGKILL after `graceSeconds`. */
  stop: (id: string, graceSeconds: number) => Promise<'stopped' | 'already-stopped' | 'gone'>;
  /** Removes a stopped container. Throws DockerFailed if the container is running. */
  remove: (id: string) => Promise<'removed' | 'being-removed' | 'gone'>;
  /** The last lines of stdout and stderr; empty when the container is gone. */
  logs: (id: string, lines: number) => Promise<string[]>;
  hasImage: (image: string) => Promise<boolean>;
  /** Pulls an image. Throws ImageMissing when the image is not available, RegistryRefused when the login is not accepted. */
  pull: (image: string, options?: PullOptions) => Promise<void>;
  images: () => Promise<NodeImage[]>;
  /** Untags an image, and deletes the image if that was its last name. An image that a container still uses is kept. */
  removeImage: (image: string) => Promise<'removed' | 'in-use' | 'gone'>;
  /** Follows the events of our containers until the signal aborts. Throws CkeError if the stream breaks. */
  events: (follow: FollowEventsOptions) => Promise<void>;
  facts: () => Promise<DockerFacts>;
}

/** Creates the Docker client for one node. All requests go through `engine`. */
export function createNodeDocker(engine: Engine): NodeDocker {
  let lastList: ListedContainer[] = [];
  /**
   * Lists the containers, and reuses the label objects of the previous list. A container's labels take kilobytes and never change.
   * The freshly parsed labels are then short-lived, which makes them cheap to garbage-collect.
   */
  const list = async () => {
    const found = await listContainers(engine);
    lastList = found.map((one) => ({ ...one, labels: lastList.find(({ id }) => id === one.id)?.labels ?? one.labels }));
    return lastList;
  };
  return {
    list: failFastAfterFailures(list),
    inspect: (idOrName) => inspectContainer(engine, idOrName),
    create: ({ name, spec, labels }) => createContainer(engine, name, containerRequest(spec, labels)),
    start: (id) => startContainer(engine, id),
    stop: (id, graceSeconds) => stopContainer(engine, id, graceSeconds),
    remove: (id) => removeContainer(engine, id, 'stopped only'),
    logs: (id, lines) => tailContainerLog(engine, id, lines),
    hasImage: (image) => hasImage(engine, image),
    pull: (image, options) => pullImage(engine, image, options),
    images: () => listImages(engine),
    removeImage: (image) => removeImage(engine, image),
    events: (follow) => followEvents(engine, follow),
    facts: () => dockerFacts(engine),
  };
}

/**
 * After this many consecutive failures, the next call is expected to fail too. One failure is not enough, because it may only mean that
 * this process was busy.
 */
const failureThreshold = 2;

const shortTimeoutMilliseconds = 1_000;

/**
 * Wraps a request so that a slow node does not delay the other nodes. After two consecutive failures, callers wait at most one second. If
 * no answer arrives in that second, they get the previous error. Any successful answer, even a late one, restores the normal deadline.
 */
export function failFastAfterFailures<T>(request: () => Promise<T>): () => Promise<T> {
  let failures = 0;
  let lastError: unknown;
  return async () => {
    const expectsFailure = failures >= failureThreshold;
    const answer = request();
    answer.then(
      () => (failures = 0),
      (error: unknown) => {
        failures += 1;
        lastError = error;
      },
    );
    if (!expectsFailure) return answer;
    return awaitWithTimeout(shortTimeoutMilliseconds, answer).catch((error: unknown) => {
      throw error instanceof DeadlineExceeded ? lastError : error;
    });
  };
}
