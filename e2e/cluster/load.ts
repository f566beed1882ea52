/**
 * Concurrent writers that know which data the cluster must contain. Each repeats a write with the same idempotency key until it is
 * acknowledged, and records the acknowledgement. No other client writes to a writer's keys, so they can have only one correct history.
 */
import { randomBytes } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import { entryPath } from '../../lib/contract/api-paths.ts';
import { until } from '../../testing/harness/until.ts';
import type { RealCluster } from './cluster.ts';
import type { RawResponse } from './http.ts';

const KEYS_PER_WRITER = 4;
const RETRY_MS = 50;
/** Pause between two writes. The long one leaves the processors to nodes that restart. */
const PAUSE_MS = { usual: 100, burst: 10 };
/** A `pauseMs` for tests that spend most of their time waiting for nodes, and have a `burst` before each fault. */
export const TRICKLE_MS = 1000;
/** Number of characters that distinguish a value from all others. */
const VALUE_START = 60;

export interface Acknowledged {
  readonly value: string;
  readonly version: string;
  readonly token: string;
}

class Writer {
  readonly namespace: string;
  /** Acknowledged writes of each key, in their order. */
  readonly written = new Map<string, Acknowledged[]>();
  readonly #load: Load;

  constructor(load: Load, name: string) {
    this.#load = load;
    this.namespace = `load/${name}`;
  }

  async run(): Promise<void> {
    for (let at = 0; this.#load.isRunning; at += 1) {
      const key = `k${at % KEYS_PER_WRITER}`;
      await this.#write(key, `${at}-${randomBytes(30).toString('hex')}${this.#load.padding}`);
      await this.#readBack(key);
      await this.#rest();
    }
  }

  /** Pauses in steps, so that a burst or the end cuts a long pause short. */
  async #rest(atLeastMs = 0): Promise<void> {
    const load = this.#load;
    const { pauseMs } = load;
    let restedMs = 0;
    const leftMs = (): number => Math.max(atLeastMs, Math.min(pauseMs, load.pauseMs)) - restedMs;
    do {
      const stepMs = Math.min(PAUSE_MS.usual, leftMs());
      await pause(stepMs);
      restedMs += stepMs;
    } while (load.isRunning && leftMs() > 0);
  }

  async #write(key: string, value: string): Promise<void> {
    const idempotencyKey = `${this.namespace} ${value.slice(0, VALUE_START)}`;
    for (;;) {
      const response = await this.#send('PUT', key, { value }, { 'idempotency-key': idempotencyKey, 'x-confman-max-wait': '2s' });
      if (response?.status === 200 || response?.status === 201) {
        const before = this.written.get(key) ?? [];
        this.written.set(key, [...before, { value, version: String(response.json['version']), token: response.token }]);
        if (response.json['revision'] !== before.length + 1)
          this.#load.addViolation(`revision ${String(response.json['revision'])} instead of ${before.length + 1}`, response);
        return;
      }
      if (response !== null && response.status !== 503 && response.status !== 421) this.#load.addViolation('a write was refused', response);
      await this.#rest(RETRY_MS);
    }
  }

  /** Reads a key from any node with the token of its last write. The response must show this write, or say that the node cannot. */
  async #readBack(key: string): Promise<void> {
    const last = this.written.get(key)?.at(-1);
    const response = await this.#send('GET', key, undefined, { 'x-confman-min-version': last?.token ?? '', 'x-confman-max-wait': '1s' });
    if (response === null || response.status === 503 || response.status === 421) return;
    if (response.status !== 200) this.#load.addViolation('a read with a token failed', response);
    else if (response.json['value'] !== last?.value || response.json['version'] !== last?.version)
      this.#load.addViolation(`a read with token ${last?.token ?? ''} shows another state`, response);
    else this.#load.readBack += 1;
  }

  async #send(method: string, key: string, body: unknown, headers: Readonly<Record<string, string>>): Promise<RawResponse | null> {
    try {
      return await this.#load.cluster.api(this.#load.nextNode(), entryPath(this.namespace, key), {
        method,
        body,
        headers,
        timeoutMs: 10_000,
      });
    } catch {
      // The request was cut off or refused, or got no response. Its result is unknown.
      return null;
    }
  }
}

export class Load {
  readonly cluster: RealCluster;
  /** Text at the end of every value, which makes it longer. */
  readonly padding: string;
  readonly #writers: readonly Writer[];
  readonly #runs: readonly Promise<void>[];
  readonly #violations: string[] = [];
  #turn = 0;
  isRunning = true;
  pauseMs = PAUSE_MS.usual;
  /** Number of reads with a token that returned the correct value. */
  readBack = 0;

  private constructor(cluster: RealCluster, writers: number, padding: string) {
    this.cluster = cluster;
    this.padding = padding;
    this.#writers = Array.from({ length: writers }, () => new Writer(this, randomBytes(4).toString('hex')));
    this.#runs = this.#writers.map(async (writer) => writer.run());
  }

  static begin(cluster: RealCluster, writers: number, padding = ''): Load {
    return new Load(cluster, writers, padding);
  }

  /** Responses that no injected fault can explain. */
  get violations(): readonly string[] {
    return this.#violations;
  }

  get acknowledged(): number {
    let sum = 0;
    for (const { written } of this.#writers) for (const list of written.values()) sum += list.length;
    return sum;
  }

  /** Writes at a high rate until so many more writes are acknowledged. A fault right after that meets writes in flight. */
  async burst(count: number): Promise<void> {
    const [goal, { pauseMs }] = [this.acknowledged + count, this];
    this.pauseMs = PAUSE_MS.burst;
    await until(`${goal} writes are acknowledged`, () => this.acknowledged >= goal);
    this.pauseMs = pauseMs;
  }

  /** Returns the writes that every node must contain, for each namespace and key. */
  *entries(): Iterable<{ readonly namespace: string; readonly key: string; readonly written: readonly Acknowledged[] }> {
    for (const { namespace, written } of this.#writers) for (const [key, list] of written) yield { namespace, key, written: list };
  }

  nextNode(): RealCluster['nodes'][number] {
    this.#turn += 1;
    return this.cluster.nodes[this.#turn % this.cluster.nodes.length] as RealCluster['nodes'][number];
  }

  addViolation(what: string, response: RawResponse): void {
    this.#violations.push(`${what}: ${response.status} ${response.version} ${response.text.slice(0, 500)}`);
  }

  /** Lets every writer finish its current write, so that the results of all writes are known. */
  async end(): Promise<void> {
    this.isRunning = false;
    await Promise.all(this.#runs);
  }
}
