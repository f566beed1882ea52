/** Metrics of the API for Prometheus. Labels are route patterns, never names of namespaces or keys. */
import { setTimeout } from 'node:timers/promises';
import { Counter, Gauge, type Metric, Registry, collectDefaultMetrics } from 'prom-client';
import { type Durations, RequestDurations } from './request-durations.ts';

/** Interval at which the delays of the event loop are measured: that of the library unless told otherwise. */
const LOOP_MS = 10;

export interface MetricSources {
  readonly waiters: () => number;
  readonly blockingQueries: () => number;
  /** The state of each active rollout. */
  readonly rollouts: () => readonly string[];
  readonly belowFloor: () => number;
  /** When certificates run out, in seconds since 1970, by the setting that names their file. */
  readonly certificateExpiries: () => ReadonlyMap<string, number>;
}

export class ApiMetrics {
  readonly #registry = new Registry();
  readonly #requests = new RequestDurations({
    name: 'confman_http_request_duration_seconds',
    help: 'Time from the headers of a request until its answer was handed to the network',
  });
  readonly #streams: Gauge<'route'>;
  readonly #signIns: Counter<'result'>;
  /** Beginning of the metrics of the process. They wake it a hundred times a second, so they begin with the first question. */
  #ofProcess: Promise<void> | null = null;

  constructor(sources: MetricSources) {
    const registers = [this.#registry];
    // The registry prints whatever has a name and `get`, but its type lists the classes of the library.
    this.#registry.registerMetric(this.#requests as unknown as Metric);
    this.#streams = new Gauge({ name: 'confman_event_streams', help: 'Event streams that are open', labelNames: ['route'], registers });
    this.#signIns = new Counter({ name: 'confman_sign_ins_total', help: 'Attempts to sign in', labelNames: ['result'], registers });
    this.#registry.registerMetric(
      new Gauge({
        name: 'confman_rollouts',
        help: 'Rollouts in progress, in the groups of this node',
        labelNames: ['state'],
        registers: [],
        collect() {
          for (const state of ['running', 'paused']) this.set({ state }, 0);
          for (const state of sources.rollouts()) this.inc({ state });
        },
      }),
    );
    registers[0]?.registerMetric(
      new Gauge({
        name: 'confman_read_waiters',
        help: 'Reads that are waiting for a version or a quorum',
        registers: [],
        collect() {
          this.set(sources.waiters());
        },
      }),
    );
    registers[0]?.registerMetric(
      new Gauge({
        name: 'confman_blocking_queries',
        help: 'Blocking queries of the Consul protocol that wait for a change',
        registers: [],
        collect() {
          this.set(sources.blockingQueries());
        },
      }),
    );
    registers[0]?.registerMetric(
      new Gauge({
        name: 'confman_certificate_expiry_timestamp_seconds',
        help: 'Time at which the certificate in the file of this setting runs out, in seconds since 1970',
        labelNames: ['setting'],
        registers: [],
        collect() {
          this.reset();
          for (const [setting, seconds] of sources.certificateExpiries()) this.set({ setting }, seconds);
        },
      }),
    );
    registers[0]?.registerMetric(
      new Gauge({
        name: 'confman_tokens_below_floor',
        help: 'Token elements accepted although the terms table no longer reaches back to them, since the start',
        registers: [],
        collect() {
          this.set(sources.belowFloor());
        },
      }),
    );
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

  async text(): Promise<string> {
    this.#ofProcess ??= this.#measureProcess();
    await this.#ofProcess;
    return this.#registry.metrics();
  }

  async #measureProcess(): Promise<void> {
    collectDefaultMetrics({ register: this.#registry, eventLoopMonitoringPrecision: LOOP_MS });
    // A delay is the time between two looks at the event loop, however late they are.
    for (let look = 0; look < 2; look += 1) await setTimeout(LOOP_MS + 1);
  }
}
