import type { Agent } from 'node:http';
import { z } from 'zod';
import { parseJsonAnswer, readAnswer } from '../../answer.ts';
import { sendRequest } from '../../http.ts';
import { containerNames } from './container-names.ts';

/** Size limit of the response. A list of our containers is about 100 KB. */
const maxBytes = 4 * 1024 * 1024;
const tooLong = () => new Error(`its answer is longer than ${maxBytes / 1024 / 1024} MB`);

const filters = JSON.stringify({ name: containerNames.map((name) => `^/?${name}$`) });
const url = `http://docker.invalid/containers/json?${new URLSearchParams({ all: 'true', filters }).toString()}`;

const listSchema = z.array(
  z.object({
    Id: z.string(),
    Names: z.array(z.string()),
    Labels: z.record(z.string(), z.string()).default({}),
    State: z.string(),
    // These two only describe a container. If one of them is unreadable, the node's containers can still be managed.
    Image: z.string().catch(''),
    Status: z.string().catch(''),
  }),
);

/**
 * Lists this program's containers, selected by name. Throws if the response exceeds 4 MB. If Docker refuses the request, throws an error
 * with `statusCode`.
 * Every observation calls this function for every node, so the function bypasses dockerode. dockerode would take a fifth of an
 * observation's CPU time, and it reads responses of any size into memory.
 */
export async function readContainerList(agent: Agent, signal: AbortSignal): Promise<z.infer<typeof listSchema>> {
  const { status, text } = await sendRequest(url, { agent, signal, maxBytes, tooLong });
  if (status === 200) return readAnswer(listSchema, parseJsonAnswer(text));
  throw Object.assign(new Error(messageIn(text)), { statusCode: status });
}

/** Extracts the error message from a response. Docker sends JSON, but a proxy in front of its socket may send plain text. */
function messageIn(text: string): string {
  try {
    return (JSON.parse(text) as { message?: string }).message ?? text;
  } catch {
    return text;
  }
}
