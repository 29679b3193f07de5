import type Docker from 'dockerode';
import type { Declaration, NodeDeclaration } from '../../../cluster/declaration/declaration.ts';
import type { RuntimeFacts } from '../../../cluster/nodes/needs/facts.ts';
import { requirementsOf } from '../../../cluster/nodes/needs/requirements.ts';
import { unmetRequirementText } from '../../../cluster/nodes/needs/unmet-requirement.ts';
import { unmetRequirementsOf } from '../../../cluster/nodes/needs/unmet-requirements.ts';
import {
  awaitContainerExit,
  createContainer,
  tailContainerLog,
  removeContainer,
  startContainer,
} from '../docker/container-calls.ts';
import type { NodeDocker } from '../docker/docker.ts';
import { containerdVersion } from './docker-facts.ts';
import type { Engine } from '../docker/engine.ts';
import { factScript, parseFacts } from './preflight-facts.ts';
import { parseRuntimeFacts, runtimeScript } from './runtime-facts.ts';

const containerName = 'cke-preflight';

interface PreflightTarget {
  declaration: Declaration;
  node: NodeDeclaration;
}

/** Returns one sentence, including the fix, for each requirement that the node does not meet. Runs one short-lived container. */
export async function preflightNode(
  { engine, docker, pull }: { engine: Engine; docker: NodeDocker; pull: (image: string) => Promise<void> },
  { declaration, node }: PreflightTarget,
): Promise<string[]> {
  const { clockOffset, ...facts } = await docker.facts();
  const image = declaration.images.rivers;
  if (!(await docker.hasImage(image))) await pull(image);
  const lines = await runScript(engine, image, factScript('in a container'));
  const running = await runningComponents(docker, declaration.name);
  const nodeFacts = { ...parseFacts(lines), docker: { state: 'answers', ...facts } as const, clockOffset, running };
  return unmetRequirementsOf(nodeFacts, requirementsOf(declaration, node)).map(unmetRequirementText);
}

/** Names of this cluster's running containers. */
export async function runningComponents(docker: NodeDocker, cluster: string): Promise<string[]> {
  const listed = await docker.list();
  return listed
    .filter(({ state, labels }) => state === 'running' && labels['cke.cluster'] === cluster)
    .map(({ name }) => name);
}

/** Reads the facts that decide the cgroup driver. Runs one short-lived container from `image`, which needs a shell. */
export async function readRuntimeFacts(engine: Engine, image: string): Promise<RuntimeFacts> {
  const facts = parseRuntimeFacts(await runScript(engine, image, `host=/host\n${runtimeScript}`));
  const version = await containerdVersion(engine);
  return { ...facts, ...(version !== undefined && { version }) };
}

function runScript(engine: Engine, image: string, script: string): Promise<string[]> {
  return runOnce(engine, {
    Image: image,
    Entrypoint: ['/bin/sh', '-c'],
    Cmd: [script],
    User: '0:0',
    HostConfig: {
      NetworkMode: 'host',
      PidMode: 'host',
      // Disable SELinux confinement, which would hide the node's files from the container. Relabelling the files is not an option, because
      // all other programs would lose access to them.
      SecurityOpt: ['label=disable'],
      Binds: ['/etc', '/run', '/usr', '/var/lib'].map((path) => `${path}:/host${path}:ro`),
    },
  });
}

async function runOnce(engine: Engine, request: Docker.ContainerCreateOptions): Promise<string[]> {
  const { id, outcome } = await createContainer(engine, containerName, request);
  if (outcome === 'exists') {
    await removeContainer(engine, id, 'running too');
    return runOnce(engine, request);
  }
  try {
    await startContainer(engine, id);
    await awaitContainerExit(engine, id, engine.deadlines.call);
    return await tailContainerLog(engine, id, 5_000);
  } finally {
    await removeContainer(engine, id, 'running too');
  }
}
