/** One endpoint, which may be a load balancer. Only another connection can lead to another node. */
import { type Cause, Endpoint } from './endpoint.ts';
import { Endpoints, type Search, type Target, type Tried } from './endpoints.ts';

/** Connections of one call. A search opens more while they lead to the same node, as those through a random balancer may. */
export const CONNECTIONS = { usual: 3, sameNode: 8 } as const;

export class SingleAddress extends Endpoints {
  readonly count = 1;
  protected preferred: Endpoint;
  /** How often the connections have been given up, and whether the next attempt does so. */
  #reconnects = 0;
  #mustReconnect = false;

  constructor(url: string, hedgeMs: number) {
    super(hedgeMs);
    this.preferred = new Endpoint(url);
  }

  retry(_pending: readonly Target[], nowMs: number): Target {
    return this.target(this.preferred, nowMs);
  }

  hedge(silent: readonly Target[], _tried: readonly Tried[], nowMs: number): Target | null {
    const target = silent.length < CONNECTIONS.usual ? this.fromBudget(this.preferred, 'hedge', nowMs) : null;
    return target?.connection === 'any' ? { ...target, connection: 'own' } : target;
  }

  /** The address has failed only when no connection to it has helped. A stream has its own, and leaves those of calls alone. */
  search({ last, cause, staleNodes, isPaced }: Search, nowMs: number, random: number): Target | null {
    const endpoint = this.preferred;
    const mayBeUnlucky = new Set(staleNodes).size === 1 && (isPaced || endpoint.failure?.cause !== 'stale');
    const hasMore = staleNodes.length < (mayBeUnlucky ? CONNECTIONS.sameNode : CONNECTIONS.usual);
    if (isPaced) return hasMore ? this.target(endpoint, nowMs) : null;
    if (hasMore && endpoint.backoffCause(nowMs) !== 'stale') {
      // Of concurrent calls, only the first gives up the connections.
      this.#mustReconnect ||= last.reconnects === this.#reconnects;
      return this.target(endpoint, nowMs);
    }
    if (cause !== null) this.recordFailure(last.url, cause, nowMs, random);
    return null;
  }

  recordFailure(_url: string, cause: Cause, nowMs: number, random: number): void {
    this.#mustReconnect ||= cause !== 'down' && this.preferred.backoffCause(nowMs) === null;
    this.preferred.recordFailure(cause, nowMs, random);
  }

  /** Once a stream has found a current node, calls can too. Their connections may still lead to the stale one. */
  recordStream(_url: string, state: 'stale' | 'recovered'): void {
    this.#mustReconnect ||= state === 'recovered';
  }

  takeFailbackCheck(): null {
    return null;
  }

  shouldReturn(): boolean {
    return false;
  }

  protected at(): Endpoint {
    return this.preferred;
  }

  protected override target(endpoint: Endpoint, nowMs: number): Target {
    const connection = this.#mustReconnect ? 'replace' : 'any';
    if (this.#mustReconnect) this.#reconnects++;
    this.#mustReconnect = false;
    return { ...super.target(endpoint, nowMs), connection, reconnects: this.#reconnects };
  }
}
