/** Records all requests and responses of the clients in a run, so that they can be checked afterwards. */
import type { RecordedOperation } from '../../testing/history/record.ts';

/** An event that a consumer has received. It contains the changes of one applied command. */
export interface WatchedEvent {
  readonly version: string;
  readonly changes: readonly { readonly key: string; readonly value: string | null; readonly revision: number | null }[];
}

/** Parameters of a watch that does not get everything. */
export interface WatchFilter {
  readonly namespace: string;
  readonly prefix: string;
  readonly values: boolean;
}

export interface Watched {
  readonly consumer: string;
  readonly filter?: WatchFilter | undefined;
  readonly events: WatchedEvent[];
  /** Version after which the first stream started. */
  readonly since: string;
  /** Number of times that the consumer has continued after the end of a stream. */
  resumed: number;
}

/** Returns the name of a key in histories, which includes its namespace. */
export function keyName(namespace: string, key: string): string {
  return `${namespace} ${key}`;
}

export class Recorder {
  readonly operations: RecordedOperation[] = [];
  /** Values of writes that were definitely refused. Nobody may ever see them. */
  readonly refused = new Map<string, string>();
  /** Values of each batch, by its name. Either all of them were written, or none. */
  readonly batches = new Map<string, readonly { readonly key: string; readonly value: string }[]>();
  readonly watched: Watched[] = [];
  /** Responses that no fault can explain. */
  readonly unexpected: string[] = [];
  readonly #counts = new Map<string, number>();
  readonly #startMs = performance.now();
  /** The newest token that any client has received. Clients can take it over. */
  sharedToken = '';

  /** Milliseconds since the start of the run. */
  get now(): number {
    return performance.now() - this.#startMs;
  }

  count(what: string): void {
    this.#counts.set(what, (this.#counts.get(what) ?? 0) + 1);
  }

  counts(): Readonly<Record<string, number>> {
    return Object.fromEntries([...this.#counts].toSorted(([a], [b]) => (a < b ? -1 : 1)));
  }

  reportUnexpected(what: string): void {
    this.unexpected.push(what);
  }
}
