/** A node with one namespace behind an in-memory `fetch`, for tests of views with fake timers. It records what a client sends. */
import { type PermitState, isAvailability } from '../../contract/restarts.ts';
import type { ReportReaderRequest } from '../../contract/schemas/readers.ts';
import type { PermitRequest } from '../../contract/schemas/restarts.ts';
import { pause, systemEnvironment } from '../environment.ts';
import type { Fetch, FetchAnswer, FetchInit } from '../transport/fetch.ts';
import { entry } from './samples.ts';
import { eventText } from './scripted-server.ts';

export class MemoryNode {
  readonly watches: FetchInit['headers'][] = [];
  readonly reports: ReportReaderRequest[] = [];
  readonly availabilities: PermitRequest[] = [];
  readonly permits: PermitRequest[] = [];
  /** Response to requests for a permit. */
  permit: PermitState = 'granted';
  /** Whether it says that the other instances use up the limit. */
  atLimit = false;
  /** Time that such a response takes. */
  permitMs = 0;
  /** Number of the next reports that get no response, as from a frozen node behind a load balancer. */
  unansweredReports = 0;
  readonly #streams = new Set<(text: string) => void>();
  #value = 'good';
  #revision = 1;
  #skipped = 0;

  get token(): string {
    return `1:${this.#revision + this.#skipped}`;
  }

  readonly fetch: Fetch = async (url, init) => {
    const { pathname } = new URL(url);
    if (pathname.endsWith('/watch')) return this.#watch(init);
    if (pathname.endsWith('/permits')) return this.#permit(JSON.parse(init.body ?? '') as PermitRequest, init);
    if (pathname.endsWith('/readers') && this.unansweredReports > 0) {
      this.unansweredReports -= 1;
      await pause(systemEnvironment, 86_400_000, init.signal);
    }
    if (pathname.endsWith('/readers')) return this.#report(JSON.parse(init.body ?? '') as ReportReaderRequest);
    const items = [{ ...entry, key: 'a', value: this.#value, revision: this.#revision, version: `1:${this.#revision}` }];
    return this.#respond(200, { items, nextCursor: null });
  };

  /** Writes the entry `a`. @returns the token of the write */
  write(value: string, paced = false, publishes?: string): string {
    [this.#value, this.#revision] = [value, this.#revision + 1];
    const changes = [{ op: 'put', namespace: 'app', key: 'a', type: 'text', value, revision: this.#revision }];
    this.#send('change', { version: this.token, actor: '', message: '', hlc: String(Date.now()), changes, paced, publishes });
    return this.token;
  }

  /** Writes the entry `b`, which only streams show. */
  writeOther(paced: boolean): void {
    this.#skipped += 1;
    const changes = [{ op: 'put', namespace: 'app', key: 'b', type: 'text', value: this.token, revision: this.#skipped }];
    this.#send('change', { version: this.token, actor: '', message: '', hlc: String(Date.now()), changes, paced });
  }

  /** Offers a candidate for `a`, whose value is also the id of its rollout; null withdraws it. */
  offer(value: string | null): void {
    this.#send('rollout', { id: value, changes: [{ op: 'put', key: 'a', revision: this.#revision, type: 'text', value }] });
  }

  /** Ends the streams, which cannot resume past a write of `value`, or else a command such as a rollback. @returns its token */
  compact(value?: string): string {
    if (value === undefined) this.#skipped += 1;
    else [this.#value, this.#revision] = [value, this.#revision + 1];
    this.#send('compacted', { message: 'the history does not reach back' });
    return this.token;
  }

  #send(event: string, data: unknown): void {
    for (const send of this.#streams) send(eventText(event, this.token, data));
  }

  #respond(status: number, body: unknown): FetchAnswer {
    return {
      status,
      headers: new Headers({ 'x-confman-token': this.token }),
      body: null,
      text: () => Promise.resolve(JSON.stringify(body)),
    };
  }

  #watch({ headers, signal }: FetchInit): FetchAnswer {
    this.watches.push(headers);
    const start = (controller: ReadableStreamDefaultController<Uint8Array>): void => {
      const send = (text: string): void => controller.enqueue(new TextEncoder().encode(text));
      this.#streams.add(send);
      signal.addEventListener('abort', () => {
        this.#streams.delete(send);
        controller.error(signal.reason);
      });
    };
    const body = new ReadableStream({ start });
    return { ...this.#respond(200, null), body };
  }

  #report(report: ReportReaderRequest): FetchAnswer {
    this.reports.push(report);
    return this.#respond(200, { name: '' });
  }

  async #permit(request: PermitRequest, { signal }: FetchInit): Promise<FetchAnswer> {
    if (isAvailability(request.status)) {
      this.availabilities.push(request);
      return this.#respond(200, { state: 'none' });
    }
    this.permits.push(request);
    // A real node keeps these requests open.
    if (request.status === 'waiting') await new Promise((resolve) => void setTimeout(resolve, 1000));
    if (this.permitMs > 0) await pause(systemEnvironment, this.permitMs, signal);
    return this.#respond(200, { state: this.permit, atLimit: this.atLimit });
  }
}
