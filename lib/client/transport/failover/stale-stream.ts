/** Decides when an open stream leaves a stale node. Where it goes is up to `machine.ts`, as for a call. Pure. */
import { backoffMs } from '../../../kernel/backoff.ts';
import { BACKOFF_MS } from './endpoint.ts';
import { CONNECTIONS } from './single-address.ts';

/** Heartbeats are the stream's clock, which unlike the wall clock cannot go back. */
const HEARTBEAT_MS = 5000;

export interface Connection {
  readonly url: string;
  readonly node: string;
}

/** README.md describes the states. `left` has the connections that the stream has given up since it was current, or stranded. */
export type StreamState =
  | { readonly name: 'current'; readonly toleratesHeartbeat: boolean }
  | { readonly name: 'searching' | 'moving'; readonly stays: number; readonly left: readonly Connection[] }
  | { readonly name: 'stranded'; readonly stays: number; readonly remainingMs: number };

export interface StaleHeartbeat extends Connection {
  /** Whether the connection's headers were marked too, so that it is the result of a search. Some causes show only in heartbeats. */
  readonly wasMarked: boolean;
  /** Whether the endpoints have led to several nodes at all. */
  readonly hasMetOthers: boolean;
}

export const NEW_STREAM: StreamState = { name: 'current', toleratesHeartbeat: false };

/** At one address, a stale heartbeat is tolerated once. It may be that of an election, which no other connection avoids. */
export const afterCurrentHeartbeat = (endpointCount: number): StreamState => ({ name: 'current', toleratesHeartbeat: endpointCount === 1 });

export function afterStaleHeartbeat(state: StreamState, beat: StaleHeartbeat, endpointCount: number, random: number): StreamState {
  if (state.name === 'current') return state.toleratesHeartbeat ? NEW_STREAM : { name: 'searching', stays: 0, left: [beat] };
  const { stays } = state;
  if (state.name === 'stranded')
    return state.remainingMs > 0 ? { ...state, remainingMs: state.remainingMs - HEARTBEAT_MS } : { name: 'moving', stays, left: [beat] };
  const left = [...state.left, beat];
  const hasUntried = left.length < (endpointCount > 1 ? endpointCount : CONNECTIONS.usual);
  if (!beat.wasMarked && hasUntried && avoids(state, beat.node, beat.hasMetOthers)) return { ...state, left };
  const stayMs = backoffMs(stays, 2 * HEARTBEAT_MS, BACKOFF_MS.max) * (0.8 + 0.4 * random);
  return { name: 'stranded', stays: stays + 1, remainingMs: stayMs - HEARTBEAT_MS };
}

/** Whether a new connection to a stale node continues the search. A stream that moves takes any other node, because its last search has failed. */
export function avoids(state: StreamState, staleNode: string, hasMetOthers: boolean): boolean {
  return state.name === 'searching' || (state.name === 'moving' && hasMetOthers && staleNode === state.left[0]?.node);
}
