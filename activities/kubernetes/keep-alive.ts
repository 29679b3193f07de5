import { Agent, type AgentOptions } from 'node:https';
import type { Route } from '../http.ts';

/**
 * kube-apiserver closes a connection after 90 s without a request, so we close idle connections slightly earlier. A connection still
 * stays open from one periodic reconcile to the next (60 s by default).
 */
const idleMilliseconds = 85_000;

/** Creates an HTTPS agent that keeps its connections to API servers open for reuse. */
export const createKeepAliveAgent = (options: AgentOptions): Agent =>
  new Agent({ keepAlive: true, keepAliveMsecs: 10_000, timeout: idleMilliseconds, ...options });

/**
 * The route of a request to an API server. The request must be idempotent, because it is sent again if the server closes an idle
 * connection just as we reuse it.
 */
export const idempotentRoute = (agent: Agent): Route => ({ agent, resendAgent: agent });
