import { get, type Agent, type IncomingMessage } from 'node:http';
import type Docker from 'dockerode';
import { collect } from '../collect.ts';
import { containerNames } from './our-names.ts';

/** Largest accepted answer. A list of our containers takes a fortieth of it. */
const mostBytes = 4 * 1024 * 1024;
const tooLong = () => new Error(`its answer is longer than ${mostBytes / 1024 / 1024} MB`);

const filters = JSON.stringify({ name: containerNames.map((name) => `^/?${name}$`) });
const path = `/containers/json?${new URLSearchParams({ all: 'true', filters }).toString()}`;

/**
 * All containers with our names. Every look lists them on every node, so this function bypasses dockerode. dockerode would take a fifth of
 * a look's CPU time, and it reads responses of any size into memory. Throws for an answer above 4 MB, and an error with `statusCode` for a
 * refusal.
 */
export async function readContainerList(agent: Agent, signal: AbortSignal): Promise<Docker.ContainerInfo[]> {
  const answer = await new Promise<IncomingMessage>((resolve, reject) => {
    get({ host: 'docker.invalid', path, agent, signal }, resolve).on('error', reject);
  });
  const text = (await collect(answer, { mostBytes, tooLong })).toString();
  if (answer.statusCode === 200) return JSON.parse(text) as Docker.ContainerInfo[];
  throw Object.assign(new Error(messageIn(text)), { statusCode: answer.statusCode });
}

/** Docker answers with JSON; a proxy in front of its socket may not. */
function messageIn(text: string): string {
  try {
    return (JSON.parse(text) as { message?: string }).message ?? text;
  } catch {
    return text;
  }
}
