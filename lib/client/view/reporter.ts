/** Reports to the cluster which version of a namespace the program uses. */
import type { Rejection } from '../../contract/schemas/readers.ts';
import { isConfmanError } from '../errors.ts';
import type { Exchange } from '../transport/exchange.ts';
import { type ReaderUsage, Readers } from '../resources/readers.ts';
import { SignIn } from '../resources/sign-in.ts';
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

/** Whether a node may have refused a report for a field that its release does not have. */
export function isUnknownField(error: unknown): boolean {
  return isConfmanError(error) && [400, 413, 422].includes(error.status);
}

export class Reporter {
  readonly #dependencies: ReporterDependencies;
  #cancel: (() => void) | null = null;
  #usage: UsageReport = { version: '0:0' };
  #rejected: Rejection | undefined;
  /** Whether the cluster is known to have that capability. */
  #hasRejections = false;
  #sendCount = 0;

  constructor(dependencies: ReporterDependencies) {
    this.#dependencies = dependencies;
  }

  report(usage: UsageReport): void {
    const { exchange, closed } = this.#dependencies;
    if (closed.aborted) return;
    this.stop();
    this.#usage = usage;
    this.#cancel = exchange.environment.after(reportMs, () => this.report(usage));
    // A lost report only affects the list of readers, and the next one replaces it.
    this.#send(usage).catch(() => undefined);
  }

  /** Adds a rejection to all reports, or removes it. A report that follows at once takes it along, so that the two cannot overtake each other. */
  setRejection(rejected: Rejection | undefined): void {
    const { exchange, closed } = this.#dependencies;
    if (closed.aborted) return;
    this.stop();
    this.#rejected = rejected;
    this.#cancel = exchange.environment.after(0, () => this.report(this.#usage));
  }

  stop(): void {
    this.#cancel?.();
  }

  async #send({ version, ...usage }: UsageReport): Promise<void> {
    const { exchange, state, prefix, closed } = this.#dependencies;
    const readers = new Readers(exchange);
    // A view with a prefix gets no event for other keys, and is up to date all the same.
    const reached = prefix !== undefined && version === state.changeToken ? (state.head.token ?? version) : version;
    const options = { signal: closed, retry: false };
    const { namespace } = state.head;
    const sendCount = ++this.#sendCount;
    if (this.#rejected !== undefined && !this.#hasRejections) {
      const session = await new SignIn(exchange).whoAmI({ ...options, session: false }).catch(() => null);
      this.#hasRejections ||= session?.data.capabilities?.hasRejections === true;
      // A newer report has taken the place of this one.
      if (sendCount !== this.#sendCount) return;
    }
    const rejected = this.#hasRejections ? this.#rejected : undefined;
    const report = { keys: prefix === undefined ? undefined : [`${prefix}*`], ...usage, rejected, ...options };
    try {
      await readers.report(namespace, reached, report);
    } catch (error) {
      if (!isUnknownField(error)) return;
      // The cluster may have been restored to an older release. Nodes of every release accept a version alone.
      this.#hasRejections = false;
      await readers.report(namespace, usage.pinned?.version ?? version, options);
    }
  }
}
