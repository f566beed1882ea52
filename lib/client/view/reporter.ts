/** Reports to the cluster which version of a namespace the program uses. */
import type { Rejection, ReportedRunning } from '../../contract/schemas/readers.ts';
import { isConfmanError } from '../errors.ts';
import type { Exchange } from '../transport/exchange.ts';
import { type ReaderUsage, Readers } from '../resources/readers.ts';
import type { NamespaceState } from './state.ts';

interface ReporterDependencies {
  readonly exchange: Exchange;
  readonly state: NamespaceState;
  readonly prefix: string | undefined;
  readonly closed: AbortSignal;
}

/** What the program runs: the version, and the keys for which it counts. */
export type UsageReport = ReaderUsage & { readonly version: string };

/** Nodes hold reports in memory only, so they are resent. */
const reportMs = 10_000;

export class Reporter {
  readonly #dependencies: ReporterDependencies;
  #cancel: (() => void) | null = null;
  #usage: UsageReport = { version: '0:0' };
  #rejected: Rejection | undefined;
  #running: ReportedRunning | undefined;
  #isSending = false;
  #isDue = false;

  constructor(dependencies: ReporterDependencies) {
    this.#dependencies = dependencies;
  }

  report(usage: UsageReport): void {
    const { exchange, closed } = this.#dependencies;
    if (closed.aborted) return;
    this.stop();
    this.#usage = usage;
    this.#cancel = exchange.environment.after(reportMs, () => this.report(usage));
    this.#isDue = true;
    if (!this.#isSending) void this.#sendDue();
  }

  /** Adds a rejection to all reports, or removes it. */
  setRejection(rejected: Rejection | undefined): void {
    this.#rejected = rejected;
    this.#reportSoon();
  }

  /** Adds to all reports what the program has now. */
  setRunning(running: ReportedRunning): void {
    if (JSON.stringify(running) === JSON.stringify(this.#running)) return;
    this.#running = running;
    this.#reportSoon();
  }

  stop(): void {
    this.#cancel?.();
  }

  /** A report that follows at once takes the change along. */
  #reportSoon(): void {
    const { exchange, closed } = this.#dependencies;
    if (closed.aborted) return;
    this.stop();
    this.#cancel = exchange.environment.after(0, () => this.report(this.#usage));
  }

  /** Sends one report at a time, because a node believes the one that arrives last. */
  async #sendDue(): Promise<void> {
    this.#isSending = true;
    while (this.#isDue && !this.#dependencies.closed.aborted) {
      this.#isDue = false;
      // A lost report only affects the list of readers, and the next one replaces it.
      await this.#send(this.#usage).catch(() => undefined);
    }
    this.#isSending = false;
  }

  async #send({ version, ...usage }: UsageReport): Promise<void> {
    const { exchange, state, prefix, closed } = this.#dependencies;
    const readers = new Readers(exchange);
    // A view with a prefix gets no event for other keys, and is up to date all the same.
    const reached = (token: string): string => (prefix !== undefined && token === state.changeToken ? (state.head.token ?? token) : token);
    const running = this.#running && { ...this.#running, version: reached(this.#running.version) };
    const options = { signal: closed, retry: false, running };
    const { namespace } = state.head;
    const report = { keys: prefix === undefined ? undefined : [`${prefix}*`], ...usage, rejected: this.#rejected, ...options };
    try {
      await readers.report(namespace, reached(version), report);
    } catch (error) {
      // Many long keys exceed the size of a request.
      if (isConfmanError(error) && error.status === 413) await readers.report(namespace, usage.pinned?.version ?? version, options);
    }
  }
}
