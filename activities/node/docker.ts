import type { ContainerSpec } from '../../cluster/components/spec.ts';
import type { ContainerObservation } from '../../cluster/observation.ts';
import {
  createContainer,
  inspectContainer,
  lastLines,
  listContainers,
  removeContainer,
  startContainer,
  stopContainer,
} from './container-calls.ts';
import { followEvents } from './container-events.ts';
import type { FollowEvents } from './container-events.ts';
import { containerRequest } from './container-request.ts';
import { dockerFacts } from './docker-facts.ts';
import type { DockerFacts } from './docker-facts.ts';
import type { Engine } from './engine.ts';
import { hasImage, listImages, pullImage, removeImage } from './image-calls.ts';
import type { NodeImage, PullOptions } from './image-calls.ts';
import { withLessPatience } from './less-patience.ts';

export type ContainerState = ContainerObservation['state'];

/** A container with one of our names, as Docker lists it: one request returns all containers of a node. */
export interface ListedContainer {
  id: string;
  name: string;
  image: string;
  labels: Record<string, string>;
  state: ContainerState;
  /** Seconds since the container was started, rounded down as Docker's list rounds; 0 when it is not running. */
  upSeconds: number;
  exitCode?: number;
  /** Seconds since the container ended by itself, rounded down as Docker's list rounds. */
  endedSeconds?: number;
}

/** The details of one container. */
export interface InspectedContainer {
  id: string;
  name: string;
  image: string;
  labels: Record<string, string>;
  state: ContainerState;
  /** RFC 3339; absent when it was never started. */
  startedAt?: string;
  exitCode: number;
  /** Restarts by Docker's restart policy since the container was created. */
  restarts: number;
  /** Docker's error message if the container could not be started. */
  startFailure?: string;
}

export interface CreateContainer {
  name: string;
  spec: ContainerSpec;
  labels: Record<string, string>;
}

/**
 * Docker on one node. All methods throw CkeError: NodeUnreachable, NodeAuthentication, NodeHostKeyChanged, DockerMissing, DockerDenied,
 * DockerForwardingOff, DockerFailed. A call that comes too late to have an effect returns a result such as `gone` instead of throwing.
 */
export interface NodeDocker {
  /** All containers with our names, running or not, ours or not. */
  list: () => Promise<ListedContainer[]>;
  inspect: (idOrName: string) => Promise<InspectedContainer | undefined>;
  /** Creates a container. If the name is taken, returns the existing container as `exists`. Throws ImageMissing too. */
  create: (wanted: CreateContainer) => Promise<{ outcome: 'created' | 'exists'; id: string }>;
  start: (id: string) => Promise<'started' | 'already-running' | 'gone'>;
  /** Sends SIGTERM, then SIGKILL after `graceSeconds`. */
  stop: (id: string, graceSeconds: number) => Promise<'stopped' | 'already-stopped' | 'gone'>;
  /** Removes a stopped container; a running one is refused with DockerFailed. */
  remove: (id: string) => Promise<'removed' | 'being-removed' | 'gone'>;
  /** The last lines of stdout and stderr; empty when the container is gone. */
  logs: (id: string, lines: number) => Promise<string[]>;
  hasImage: (image: string) => Promise<boolean>;
  /** Pulls an image. Throws ImageMissing when the image is not available, RegistryRefused when the login is not accepted. */
  pull: (image: string, options?: PullOptions) => Promise<void>;
  images: () => Promise<NodeImage[]>;
  /** Removes a name from an image, and the image itself if that was its last name. Images of existing containers stay. */
  removeImage: (image: string) => Promise<'removed' | 'in-use' | 'gone'>;
  /** Follows what happens to containers with our names until the signal aborts; throws CkeError when the stream breaks. */
  events: (follow: FollowEvents) => Promise<void>;
  facts: () => Promise<DockerFacts>;
}

/** Docker's calls over one engine. */
export function createNodeDocker(engine: Engine): NodeDocker {
  let last: ListedContainer[] = [];
  /**
   * Reuses the labels of the last list: they never change, and take kilobytes. The new copies then become garbage at once, which is cheap
   * to collect.
   */
  const list = async () => {
    const found = await listContainers(engine);
    last = found.map((one) => ({ ...one, labels: last.find(({ id }) => id === one.id)?.labels ?? one.labels }));
    return last;
  };
  return {
    list: withLessPatience(list),
    inspect: (idOrName) => inspectContainer(engine, idOrName),
    create: ({ name, spec, labels }) => createContainer(engine, name, containerRequest(spec, labels)),
    start: (id) => startContainer(engine, id),
    stop: (id, graceSeconds) => stopContainer(engine, id, graceSeconds),
    remove: (id) => removeContainer(engine, id, 'stopped only'),
    logs: (id, lines) => lastLines(engine, id, lines),
    hasImage: (image) => hasImage(engine, image),
    pull: (image, options) => pullImage(engine, image, options),
    images: () => listImages(engine),
    removeImage: (image) => removeImage(engine, image),
    events: (follow) => followEvents(engine, follow),
    facts: () => dockerFacts(engine),
  };
}
