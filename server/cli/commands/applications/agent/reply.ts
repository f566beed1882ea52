/** Requests and responses of the agent, apart from their protocols. */
import type { IncomingMessage } from 'node:http';
import type { AgentRoute } from './routes.ts';
import type { State } from './served.ts';

export interface AgentRequest {
  readonly request: IncomingMessage;
  readonly path: string;
  readonly route: AgentRoute | null;
  /** The query string, without its `?`. */
  readonly search: string;
  /** Returns a signal that aborts when the client leaves. */
  readonly disconnectSignal: () => AbortSignal;
}

export interface Reply {
  readonly status: number;
  /** Names and values in turn. */
  readonly headers: readonly string[];
  readonly body: string | Buffer;
}

export function jsonReply(value: unknown, status = 200, headers: readonly string[] = []): Reply {
  return { status, headers: [...headers, 'content-type', 'application/json'], body: JSON.stringify(value) };
}

/** Says whether a response has a candidate, and how old it is if it may be out of date. */
export function stateHeaders({ snapshot: { rollout }, staleMs }: Pick<State, 'snapshot' | 'staleMs'>): string[] {
  const headers = rollout === undefined ? [] : ['x-confman-rollout', rollout.id];
  if (staleMs !== null) headers.push('age', String(Math.floor(staleMs / 1000)));
  return headers;
}
