/** Several endpoints, each of them a node. The client stays with one until it fails, and returns to the first once that is ready. */
import { backoffMs } from '../../../kernel/backoff.ts';
import { type Cause, Endpoint, FORGET_MS } from './endpoint.ts';
import { Endpoints, type Search, type Target, type Tried } from './endpoints.ts';

/** Shortest time between two checks of the first endpoint. It doubles while returns fail, and jitter adds as much. */
const FAILBACK_MS = { first: 15_000, max: 960_000 } as const;

export class EndpointList extends Endpoints {
  readonly count: number;
  protected preferred: Endpoint;
  readonly #all: readonly Endpoint[];
  readonly #first: Endpoint;
  readonly #failback = { dueAtMs: 0, returnedAtMs: -Infinity, failures: 0 };

  /** @param urls different base URLs, in the order of preference */
  constructor(urls: readonly string[], hedgeMs: number) {
    super(hedgeMs);
    this.#all = urls.map((url) => new Endpoint(url));
    this.count = urls.length;
    this.#first = this.preferred = this.#all[0] as Endpoint;
  }

  retry(pending: readonly Target[], nowMs: number): Target {
    const isAwaited = pending.some(({ url }) => url === this.preferred.url);
    return this.target((isAwaited ? this.#ranked(pending, nowMs)[0] : undefined) ?? this.preferred, nowMs);
  }

  /**
   * A hedge is free if the silent endpoints have responded to nothing while another has served a later request. Before saved values, one
   * to an endpoint that has not been tried lately is free too.
   */
  hedge(silent: readonly Target[], tried: readonly Tried[], nowMs: number, hasSaved: boolean): Target | null {
    const others = this.#ranked([...silent, ...tried], nowMs);
    const isUntried = (one: Endpoint): boolean => nowMs - one.triedAtMs > FORGET_MS;
    const hasOvertaken = (one: Endpoint): boolean =>
      one.health(nowMs) === 'working' && silent.every(({ url, atMs }) => this.at(url).respondedAtMs <= atMs && one.succeededForMs > atMs);
    const free = others.find((one) => (hasSaved && isUntried(one)) || hasOvertaken(one));
    return free === undefined ? this.fromBudget(others[0], 'hedge', nowMs) : this.target(free, nowMs);
  }

  search({ last, cause, tried, spreads, isPaced }: Search, nowMs: number, random: number): Target | null {
    if (cause !== null) this.recordFailure(last.url, cause, nowMs, random, spreads);
    const others = this.#ranked(tried, nowMs);
    // Its last response was a failure, but not that of a stale node.
    const wasCurrent = (one: Endpoint): boolean => one.failure?.cause === 'down' && one.respondedAtMs >= one.triedAtMs;
    const free = others.find((one) => isPaced || one.health(nowMs) !== 'backing-off' || wasCurrent(one));
    // After an election, a node is current again before its backoff ends.
    const stale = others.find(({ failure }) => failure?.cause === 'stale');
    return free === undefined ? this.fromBudget(stale, 'search', nowMs) : this.target(free, nowMs);
  }

  recordFailure(url: string, cause: Cause, nowMs: number, random: number, spreads = false): void {
    const endpoint = this.at(url);
    endpoint.recordFailure(cause, nowMs, random);
    if (endpoint === this.#first) this.#postponeFailback(nowMs, random);
    if (endpoint !== this.preferred) return;
    const others = this.#ranked([endpoint], nowMs);
    const working = others.filter((one) => one.health(nowMs) === 'working');
    this.preferred = others[spreads ? Math.floor(random * working.length) : 0] ?? endpoint;
  }

  recordStream(url: string, state: 'stale' | 'recovered', nowMs: number, random: number): void {
    if (state === 'stale') this.recordFailure(url, 'stale', nowMs, random, true);
  }

  takeFailbackCheck(nowMs: number, random: () => number): string | null {
    if (this.#usesFirst() || nowMs < this.#failback.dueAtMs) return null;
    this.#failback.dueAtMs = nowMs + FAILBACK_MS.first * (1 + random());
    return this.#first.url;
  }

  override failBack(nowMs: number): void {
    this.preferred = this.#first;
    this.#failback.returnedAtMs = nowMs;
    super.failBack(nowMs);
  }

  shouldReturn(url: string): boolean {
    return url !== this.#first.url && this.#usesFirst();
  }

  protected at(url: string): Endpoint {
    return this.#all.find((one) => one.url === url) ?? this.#first;
  }

  /** Whether the first endpoint is preferred because it works, and not because all others have failed too. */
  #usesFirst(): boolean {
    return this.preferred === this.#first && this.#first.failure?.isOver !== false;
  }

  /** A node can be ready and still refuse this client, as when it has no room for a stream. */
  #postponeFailback(nowMs: number, random: number): void {
    const failback = this.#failback;
    if (failback.returnedAtMs > -Infinity)
      failback.failures = nowMs - failback.returnedAtMs < FAILBACK_MS.first ? failback.failures + 1 : 0;
    failback.returnedAtMs = -Infinity;
    failback.dueAtMs = nowMs + backoffMs(failback.failures, FAILBACK_MS.first, FAILBACK_MS.max) * (1 + random);
  }

  /** The other endpoints: first the working ones, from the preferred one on, and then the oldest failures. */
  #ranked(excluded: readonly Tried[], nowMs: number): readonly Endpoint[] {
    const at = this.#all.indexOf(this.preferred);
    const rankOf = (one: Endpoint): number => (one.health(nowMs) === 'working' ? nowMs - FORGET_MS : (one.failure?.atMs ?? 0));
    return [...this.#all.slice(at), ...this.#all.slice(0, at)]
      .filter((one) => !excluded.some(({ url }) => url === one.url))
      .toSorted((a, b) => rankOf(a) - rankOf(b));
  }
}
