/**
 * What calls and streams share when they leave a stale node. One address may stand for several nodes, so it is tried again on new connections.
 *
 * Without a quorum all nodes are stale, and a fleet that kept moving would load them with TLS handshakes while they try to recover. So a
 * client stays for a while after each round in which it has found no current node.
 */
import { ConfmanError } from './errors.ts';
import type { RawResponse } from './http.ts';
import { staleNodeOf } from './meta.ts';
import type { ReadOptions } from './types.ts';

/** Number of connections in a round of a single endpoint. */
const CONNECTIONS_PER_ADDRESS = 3;
/** Minimum time for which a client stays. Jitter adds up to as much. */
export const STAY_MS = 15_000;

export const roundSize = (endpointCount: number): number => (endpointCount === 1 ? CONNECTIONS_PER_ADDRESS : endpointCount);

/** Whether the caller has asked for what one node has. */
export const acceptsStale = ({ node, consistency, retry }: ReadOptions): boolean =>
  node !== undefined || consistency === 'eventual' || retry === false;

export type Outcome = RawResponse | ConfmanError;

/** The node whose stale state has decided a read; null if there is none. */
export function staleNodeIn(outcome: Outcome): string | null {
  if (outcome instanceof ConfmanError) return outcome.status < 500 && !outcome.retryable ? outcome.staleNode : null;
  return outcome.meta.consistency === 'linearizable' ? null : (staleNodeOf(outcome.meta.replicas) ?? null);
}
