/**
 * A consumer of changes. When its stream ends or is interrupted, it continues after the last event on another node. One without a filter
 * changes nodes often, so it mostly catches up. One with a filter stays until a fault ends its stream, so the dispatcher serves it.
 */
import { createParser } from 'eventsource-parser';
import type { RealCluster } from '../cluster/cluster.ts';
import type { NodeProcess } from '../cluster/node-process.ts';
import type { SeededRandom } from '../cluster/seeded-random.ts';
import { until } from '../../testing/harness/until.ts';
import { type Recorder, type WatchFilter, type Watched, keyName } from './recorder.ts';
import { isOwnTimeout } from './stalls.ts';

/** Range of the time after which the consumer ends a stream. It is short, so that consumers continue often. */
const STREAM_MS = { min: 300, max: 3_000 };
const PAUSE_MS = 50;
const CATCH_UP_MS_MAX = 60_000;

export interface ConsumerOptions {
  readonly name: string;
  readonly cluster: RealCluster;
  readonly recorder: Recorder;
  readonly seeded: SeededRandom;
  readonly since: string;
  /** Index of the node with which the consumer starts. */
  readonly first: number;
  readonly filter?: WatchFilter | undefined;
}

interface ChangeData {
  readonly version: string;
  readonly changes: readonly {
    readonly namespace: string;
    readonly key: string | null;
    readonly value?: string | null;
    readonly revision: number | null;
  }[];
}

export class Consumer {
  readonly #options: ConsumerOptions;
  readonly #watched: Watched;
  readonly #run: Promise<void>;
  #lastEventId: string;
  #isRunning = true;
  #streamAbort = new AbortController();

  private constructor(options: ConsumerOptions) {
    this.#options = options;
    this.#watched = { consumer: options.name, filter: options.filter, events: [], since: options.since, resumed: 0 };
    options.recorder.watched.push(this.#watched);
    this.#lastEventId = options.since;
    this.#run = this.#follow();
  }

  static start(options: ConsumerOptions): Consumer {
    return new Consumer(options);
  }

  abandon(): void {
    this.#isRunning = false;
    this.#streamAbort.abort();
  }

  async end(version: string): Promise<void> {
    try {
      const { filter, events } = this.#watched;
      const indexOf = (token: string): number => Number(token.slice(token.lastIndexOf(':') + 1));
      const seen = (): boolean =>
        filter === undefined ? events.some((event) => event.version === version) : indexOf(this.#lastEventId) >= indexOf(version);
      // A new stream has a bookmark at once.
      if (!seen()) this.#streamAbort.abort();
      await until(`${this.#watched.consumer} has seen ${version}, having seen ${this.#lastEventId}`, seen, CATCH_UP_MS_MAX);
    } finally {
      this.abandon();
      await this.#run;
    }
  }

  async #follow(): Promise<void> {
    const { cluster, seeded, first, recorder, filter } = this.#options;
    for (let turn = first; this.#isRunning; turn += 1) {
      const node = cluster.nodes[turn % cluster.nodes.length] as NodeProcess;
      this.#streamAbort = new AbortController();
      const signal =
        filter === undefined ? AbortSignal.timeout(STREAM_MS.min + seeded.below(STREAM_MS.max - STREAM_MS.min)) : this.#streamAbort.signal;
      try {
        await this.#stream(node, signal);
      } catch {
        // The stream was interrupted, or the node is not running. The consumer continues with the next node.
      }
      this.#watched.resumed += 1;
      recorder.count('watch resumed');
      await new Promise((resolve) => {
        setTimeout(resolve, PAUSE_MS);
      });
    }
  }

  async #stream(node: NodeProcess, signal: AbortSignal): Promise<void> {
    const { cluster, recorder, filter } = this.#options;
    const query = filter === undefined ? { values: 'true' } : { ...filter, values: String(filter.values), subtree: 'false' };
    const response = await fetch(`${node.url}/api/v1/watch?${new URLSearchParams(query).toString()}&maxWait=1s`, {
      headers: { authorization: `Bearer ${cluster.adminKey}`, 'last-event-id': this.#lastEventId },
      signal,
    });
    if (response.status !== 200 || response.body === null) {
      if (response.status !== 503 && !isOwnTimeout(response.status))
        recorder.reportUnexpected(
          `${this.#watched.consumer} at ${node.id} was answered with ${response.status}: ${(await response.text()).slice(0, 300)}`,
        );
      await response.body?.cancel();
      return;
    }
    const parser = createParser({ onEvent: ({ event, id, data }) => this.#onEvent(node, event ?? '', id ?? '', data) });
    const text = new TextDecoder();
    for await (const bytes of response.body as unknown as AsyncIterable<Uint8Array>) {
      parser.feed(text.decode(bytes, { stream: true }));
      if (!this.#isRunning) return;
    }
  }

  #onEvent(node: NodeProcess, event: string, id: string, data: string): void {
    const { recorder } = this.#options;
    recorder.count(`watch ${event}`);
    if (event === 'bookmark') this.#lastEventId = id === '' ? this.#lastEventId : id;
    else if (event === 'change') {
      this.#lastEventId = id;
      const { version, changes } = JSON.parse(data) as ChangeData;
      this.#watched.events.push({
        version,
        changes: changes.map(({ namespace, key, value, revision }) => ({
          key: keyName(namespace, key ?? ''),
          value: value ?? null,
          revision,
        })),
      });
    } else recorder.reportUnexpected(`${this.#watched.consumer} at ${node.id} got ${event}: ${data.slice(0, 200)}`);
  }
}
