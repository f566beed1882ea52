/** Metrics of the API for Prometheus. Labels are route patterns, never names of namespaces or keys. */
import { setTimeout } from 'node:timers/promises';
import { Counter, Gauge, Registry, collectDefaultMetrics } from 'prom-client';
import type { MetricSample } from '../../engine/types.ts';
import { type MetricFamily, familiesOf, renderMetrics } from './families.ts';
import { type Durations, RequestDurations } from './request-durations.ts';

/** Interval at which the delays of the event loop are measured: the default of the library. */
const LOOP_MS = 10;

export type ReadCacheUsage = Readonly<Record<'hits' | 'misses' | 'items' | 'bytes' | 'bytesMax', number>>;

const gauge = (name: string, help: string, value: number): MetricFamily => ({ name, type: 'gauge', help, values: [{ value }] });
const counter = (name: string, help: string, value: number): MetricFamily => ({ name, type: 'counter', help, values: [{ value }] });

function readCacheFamilies({ hits, misses, items, bytes, bytesMax }: ReadCacheUsage): readonly MetricFamily[] {
  return [
    counter('confman_read_cache_hits_total', 'Reads that the read cache has served', hits),
    counter('confman_read_cache_misses_total', 'Cacheable reads that went to the database', misses),
    gauge('confman_read_cache_items', 'Entries and lists in the read cache', items),
    gauge('confman_read_cache_bytes', 'Memory that the items of the read cache take', bytes),
    gauge('confman_read_cache_max_bytes', 'Size limit of the read cache', bytesMax),
  ];
}

export interface MetricSources {
  readonly waiters: () => number;
  readonly blockingQueries: () => number;
  /** The state of each active rollout. */
  readonly rollouts: () => readonly string[];
  readonly webhooks: () => readonly MetricSample[];
  readonly readCache: () => ReadCacheUsage;
  /** This node's instances by their condition. */
  readonly restarts: () => Readonly<Record<string, number>>;
  readonly belowFloor: () => number;
}

export class ApiMetrics {
  readonly #registry = new Registry();
  readonly #requests = new RequestDurations();
  readonly #sources: MetricSources;
  readonly #streams: Gauge<'route'>;
  readonly #signIns: Counter<'result'>;
  /** Resolves once process metrics are collected. They wake the process a hundred times a second, so they start with the first scrape. */
  #processMetrics: Promise<void> | null = null;

  constructor(sources: MetricSources) {
    const registers = [this.#registry];
    this.#sources = sources;
    this.#streams = new Gauge({ name: 'confman_event_streams', help: 'Event streams that are open', labelNames: ['route'], registers });
    this.#signIns = new Counter({ name: 'confman_sign_ins_total', help: 'Attempts to sign in', labelNames: ['result'], registers });
  }

  /** The durations of requests with these labels. `route` is the pattern of the route. */
  durations(method: string, route: string, status: number): Durations {
    return this.#requests.of(method, route, status);
  }

  streamOpened(route: string): void {
    this.#streams.inc({ route });
  }

  streamClosed(route: string): void {
    this.#streams.dec({ route });
  }

  signIn(result: 'accepted' | 'refused' | 'limited'): void {
    this.#signIns.inc({ result });
  }

  /** Renders the metrics of the API and the process, together with those of the engine. */
  async text(engine: readonly MetricSample[]): Promise<string> {
    this.#processMetrics ??= this.#measureProcess();
    await this.#processMetrics;
    return renderMetrics([...this.#families(), ...familiesOf([...engine, ...this.#sources.webhooks()])], this.#registry);
  }

  #families(): readonly MetricFamily[] {
    const sources = this.#sources;
    const rollouts = sources.rollouts();
    const counts = sources.restarts();
    return [
      this.#requests.family({
        name: 'confman_http_request_duration_seconds',
        help: 'Time from the headers of a request until its answer was handed to the network',
      }),
      {
        name: 'confman_rollouts',
        type: 'gauge',
        help: 'Rollouts in progress, in the groups of this node',
        values: [...new Set(['running', 'paused', ...rollouts])].map((state) => ({
          labels: { state },
          value: rollouts.filter((one) => one === state).length,
        })),
      },
      {
        name: 'confman_instances_behind',
        type: 'gauge',
        help: 'Instances on this node that run on last known good values, or wait for a restart permit',
        values: Object.entries(counts).map(([condition, value]) => ({ labels: { condition }, value })),
      },
      gauge('confman_read_waiters', 'Reads that are waiting for a version or a quorum', sources.waiters()),
      ...readCacheFamilies(sources.readCache()),
      gauge('confman_blocking_queries', 'Blocking queries of the Consul protocol that wait for a change', sources.blockingQueries()),
      gauge(
        'confman_tokens_below_floor',
        'Token elements accepted although the terms table no longer reaches back to them, since the start',
        sources.belowFloor(),
      ),
    ];
  }

  async #measureProcess(): Promise<void> {
    collectDefaultMetrics({ register: this.#registry, eventLoopMonitoringPrecision: LOOP_MS });
    // A delay is the time between two samples of the event loop, however late they are.
    for (let sample = 0; sample < 2; sample += 1) await setTimeout(LOOP_MS + 1);
  }
}
