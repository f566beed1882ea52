/**
 * A subscriber that reconnects as a live view does, with the client's own choice of endpoints, backoff and time limits, but directly on a
 * socket. 10,000 real clients in one process would take so long to reconnect that the nodes would see no burst.
 */
import { connect, type Socket } from 'node:net';
import { backoffOf, pauseBefore, retryAfter } from '../../lib/client/transport/backoff.ts';
import { EndpointList } from '../../lib/client/transport/failover/endpoint-list.ts';
import type { Target } from '../../lib/client/transport/failover/endpoints.ts';
import { HISTORY_PROBLEMS } from '../../lib/contract/problem-types.ts';
import { headerOf } from '../load/connection.ts';
import { type RequestTemplate, requestText } from '../load/plan.ts';

/** The client's default limits: until the response's headers, and of silence in a stream. */
const OPENING_MS_MAX = 15_000;
const IDLE_MS_MAX = 16_000;

export interface WatchEvents {
  readonly onAttempt: () => void;
  readonly onRefusal: (code: string) => void;
  /** The stream cannot resume, so that a view would have to list its namespace again. */
  readonly onList: () => void;
  readonly onStatus: (isStale: boolean) => void;
}

export class ResumingWatch {
  /** Value of the last change; null before the first. */
  value: string | null = null;
  readonly #request: RequestTemplate;
  readonly #endpoints: EndpointList;
  readonly #events: WatchEvents;
  #token: string | null = null;
  #failures = 0;

  constructor(ports: readonly number[], request: RequestTemplate, events: WatchEvents) {
    this.#request = request;
    this.#endpoints = new EndpointList(ports.map(String), Infinity);
    this.#events = events;
    this.#connect();
  }

  #connect(): void {
    const target = this.#endpoints.begin(Date.now());
    const endpoint = target.url;
    const headers = { ...this.#request.headers, ...(this.#token === null ? {} : { 'Last-Event-ID': this.#token }) };
    const socket = connect({ host: '127.0.0.1', port: Number(endpoint), timeout: OPENING_MS_MAX }).setEncoding('latin1');
    socket.write(requestText({ ...this.#request, headers }, Number(endpoint)));
    this.#events.onAttempt();
    let retryAfterMs: number | null = null;
    socket.once('data', (head: string) => {
      if (head.startsWith('HTTP/1.1 200')) return this.#follow(socket, target, head);
      const code = /"code":"([\w-]+)"/.exec(head)?.[1] ?? head.slice(0, head.indexOf('\r'));
      this.#events.onRefusal(code);
      if ((HISTORY_PROBLEMS as ReadonlySet<string>).has(code)) this.#list();
      retryAfterMs = retryAfter((name) => headerOf(head, name), Date.now());
      socket.destroy();
    });
    socket.on('timeout', () => socket.destroy()).on('error', () => undefined);
    socket.on('close', () => {
      this.#events.onStatus(true);
      this.#endpoints.recordFailure(endpoint, 'down', Date.now(), Math.random(), true);
      setTimeout(() => this.#connect(), pauseBefore(this.#failures++, backoffOf(), retryAfterMs, Math.random));
    });
  }

  #follow(socket: Socket, target: Target, first: string): void {
    this.#endpoints.recordSuccess(target, Date.now());
    let [rest, count] = ['', 0];
    const take = (chunk: string): void => {
      const events = (rest + chunk).split('\n\n');
      rest = events.pop() ?? '';
      for (const event of events) {
        const name = /^event: (\w+)/m.exec(event)?.[1];
        if (name === undefined) continue;
        count += 1;
        this.#token = /^id: (\S+)/m.exec(event)?.[1] ?? this.#token;
        if (name === 'change') this.value = /"value":"([^"]*)"/.exec(event)?.[1] ?? null;
        if (name === 'compacted') this.#list();
        // The first bookmark precedes the changes that were missed.
        if (name !== 'bookmark' || count === 1) continue;
        if (event.includes('"stale":true')) return void socket.destroy();
        this.#failures = 0;
        this.#events.onStatus(false);
      }
    };
    socket.setTimeout(IDLE_MS_MAX).on('data', take);
    take(first);
  }

  #list(): void {
    this.#token = null;
    this.#events.onList();
  }
}
