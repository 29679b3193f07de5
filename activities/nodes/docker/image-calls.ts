import type Docker from 'dockerode';
import { z } from 'zod';
import type { CkeError } from '../../../cluster/errors.ts';
import { readAnswer } from '../../answer.ts';
import { dockerRefused } from './engine.ts';
import type { Engine } from './engine.ts';
import { asReadable, readJsonLines } from './json-lines.ts';
import { imageMissing, registryRefused } from '../node-errors.ts';
import type { RegistryRefusal } from '../node-errors.ts';
import type { NodeTarget } from '../target.ts';

export interface NodeImage {
  id: string;
  /** All names of an image: `name:tag` and `name@sha256:…`. */
  references: string[];
  bytes: number;
}

export interface RegistryLogin {
  username: string;
  password: string;
  serveraddress: string;
}

export interface PullOptions {
  auth?: RegistryLogin;
  /** The advice to show the operator if the registry refuses the login. */
  cure?: string;
  signal?: AbortSignal;
  /** Called for each of Docker's frequent progress messages. */
  onProgress?: (status: string) => void;
}

/** dockerode's types do not declare the `abortSignal` option of `listImages`. */
type DockerWithAbortSignal = Docker & {
  listImages(options: { abortSignal: AbortSignal }): Promise<Docker.ImageInfo[]>;
};

export async function hasImage(engine: Engine, image: string): Promise<boolean> {
  const doing = `look for image ${image}`;
  const answer = await engine.attempt({
    doing,
    repeat: 'when the channel broke',
    use: (docker) => docker.getImage(image).inspect(),
  });
  if (answer.state === 'answered') return true;
  if (answer.refusal.status === 404) return false;
  throw dockerRefused(engine.target, doing, answer.refusal);
}

const names = z.array(z.string()).default([]);
const imagesSchema = z.array(z.object({ Id: z.string(), RepoTags: names, RepoDigests: names, Size: z.number() }));

export async function listImages(engine: Engine): Promise<NodeImage[]> {
  const found = await engine.call({
    doing: 'list images',
    repeat: 'when the channel broke',
    use: async (docker: DockerWithAbortSignal, abortSignal) =>
      readAnswer(imagesSchema, await docker.listImages({ abortSignal })),
  });
  return found.map(({ Id, RepoTags, RepoDigests, Size }) => ({
    id: Id,
    references: [...RepoTags, ...RepoDigests].filter((reference) => !reference.startsWith('<none>')),
    bytes: Size,
  }));
}

/** Removes an image by name, unless a running or stopped container uses the image. */
export async function removeImage(engine: Engine, image: string): Promise<'removed' | 'in-use' | 'gone'> {
  const doing = `remove image ${image}`;
  const answer = await engine.attempt({ doing, use: (docker) => docker.getImage(image).remove() });
  if (answer.state === 'answered') return 'removed';
  if (answer.refusal.status === 404) return 'gone';
  if (answer.refusal.status === 409) return 'in-use';
  throw dockerRefused(engine.target, doing, answer.refusal);
}

const progressSchema = z.object({ status: z.string().optional(), error: z.string().optional() });

/**
 * Matches the messages that registries and Docker give for a wrong or missing login. Such a message is often just a word like `denied`, or
 * an HTTP status. Does not match `permission denied`, which is a file system error.
 */
const loginRequired =
  /unauthorized|unauthenticated|authentication required|no basic auth credentials|incorrect username or password|(^|: )denied(:|$)|access denied|insufficient_scope|not authorized|403 forbidden|http 40[13]|authorization token/i;

/** Matches the messages that registries give both for a private repository and for a repository that does not exist. */
const mayBeMissing = /repository does not exist|requested access to the resource is denied/i;

/** Matches Docker Hub's rate limit, which counts anonymous pulls per IP address. */
const rateLimited = /toomanyrequests|pull rate limit/i;

/**
 * Pulls one image by tag or digest. Throws CkeError ImageMissing when the image is not available, RegistryRefused when the login is not
 * accepted.
 */
export async function pullImage(
  engine: Engine,
  image: string,
  { auth, cure, signal, onProgress }: PullOptions = {},
): Promise<void> {
  let failure: string | undefined;
  const onLine = (line: unknown) => {
    const { status, error } = readAnswer(progressSchema, line);
    if (error !== undefined) failure = error;
    else if (status !== undefined) onProgress?.(status);
  };
  const answer = await engine.attempt({
    doing: `pull image ${image}`,
    channel: 'stream',
    milliseconds: engine.deadlines.pull,
    ...(signal && { signal }),
    use: async (docker, abortSignal) => {
      const options = { abortSignal, ...(auth && { authconfig: auth }) };
      const stream = await docker.pull(image, options);
      await readJsonLines(asReadable(stream), { idleTimeoutMilliseconds: engine.deadlines.idle, onLine });
    },
  });
  if (answer.state === 'refused') failure = answer.refusal.because;
  if (failure === undefined) return;
  throw pullFailed(engine.target, { image, got: failure, cure });
}

/** Turns Docker's message about a failed pull into an error. */
export function pullFailed(target: NodeTarget, refusal: RegistryRefusal): CkeError {
  const { image, got, cure = 'docker login' } = refusal;
  if (rateLimited.test(got)) return imageMissing(target, { image, got, fix: `wait some hours, or ${cure}` });
  if (!loginRequired.test(got)) return imageMissing(target, { image, got });
  if (!mayBeMissing.test(got)) return registryRefused(target, refusal);
  return registryRefused(target, { ...refusal, cure: `if ${image} is the right name, ${cure}` });
}
