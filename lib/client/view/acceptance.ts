/** Decides which state of a view has worked. Only that state is saved as last known good and reported to the cluster. */
import { isConfmanError } from '../errors.ts';
import { Readers } from '../resources/readers.ts';
import { Throttle } from './throttle.ts';
import type { Exchange } from '../exchange.ts';
import type { ReaderUsage } from '../resources/readers.ts';
import type { SnapshotSource } from './source.ts';
import type { NamespaceState, Snapshot } from './state.ts';
import type { Candidate } from './candidate.ts';

export interface AcceptanceOptions {
  /**
   * Puts a state to use. It gets the first state and every later one, one call at a time; states that are superseded during a call are
   * skipped. A state is accepted only if this succeeds. With `apply`, a view of a whole namespace takes part in rollouts.
   */
  readonly apply?: ((snapshot: Snapshot) => unknown) | undefined;
  /** With `false`, only `view.accept` accepts a state. */
  readonly autoAccept?: boolean | undefined;
}

export interface AcceptanceParts {
  readonly exchange: Exchange;
  readonly source: SnapshotSource;
  readonly state: NamespaceState;
  readonly candidate: Candidate;
  readonly prefix: string | undefined;
  readonly closed: AbortSignal;
  readonly onError: (error: unknown) => void;
}

/** What the program runs: the version, and the keys for which it counts. */
export type UsageReport = ReaderUsage & { readonly version: string };

/** Nodes hold reports in memory only, so they are resent. */
const reportMs = 10_000;

export class Acceptance {
  readonly #parts: AcceptanceParts;
  readonly #options: AcceptanceOptions;
  readonly #throttle: Throttle;
  #applying = false;
  #cancelReport: (() => void) | null = null;

  constructor(parts: AcceptanceParts, options: AcceptanceOptions) {
    this.#parts = parts;
    this.#options = options;
    this.#throttle = new Throttle(parts.exchange.environment);
  }

  /** Offers the current state to the program. @throws what `apply` throws */
  async offer(): Promise<void> {
    const { state, candidate, source, closed, onError } = this.#parts;
    const { apply } = this.#options;
    if (apply === undefined) {
      this.#soon(() => (source.isPersistent ? this.accept(state.snapshot()) : this.report({ version: state.changeToken ?? '0:0' })));
      return;
    }
    if (this.#applying || closed.aborted) return;
    const snapshot = candidate.snapshot();
    this.#applying = true;
    try {
      await apply(snapshot);
      if (snapshot.rollout === undefined) this.#soon(() => this.accept(snapshot));
      else if (this.#options.autoAccept !== false) this.accept(snapshot);
    } catch (error) {
      if (snapshot.rollout !== undefined) candidate.decline(snapshot.rollout.id, 'invalid');
      throw error;
    } finally {
      this.#applying = false;
      if (candidate.snapshot() !== snapshot) this.offer().catch(onError);
    }
  }

  accept(snapshot: Snapshot, usage: Partial<UsageReport> = {}): void {
    if (snapshot.rollout === undefined) this.#parts.source.save(snapshot);
    else this.#parts.candidate.applied(snapshot.rollout.id);
    this.report({ version: snapshot.token ?? '0:0', ...usage });
  }

  report(usage: UsageReport): void {
    const { exchange, closed } = this.#parts;
    if (closed.aborted) return;
    this.#cancelReport?.();
    this.#cancelReport = exchange.environment.after(reportMs, () => this.report(usage));
    // A lost report only affects the list of readers, and the next one replaces it.
    this.#send(usage).catch(() => undefined);
  }

  close(): void {
    this.#cancelReport?.();
    this.#throttle.flush();
    this.#parts.source.refresh(0);
  }

  #soon(accept: () => void): void {
    if (this.#options.autoAccept !== false && !this.#parts.closed.aborted) this.#throttle.schedule(this.#parts.state.entries.size, accept);
  }

  async #send({ version, ...usage }: UsageReport): Promise<void> {
    const { exchange, state, prefix, closed } = this.#parts;
    const readers = new Readers(exchange);
    // A view with a prefix gets no event for other keys, and is up to date all the same.
    const reached = prefix !== undefined && version === state.changeToken ? (state.head.token ?? version) : version;
    const options = { signal: closed, retry: false };
    try {
      await readers.report(state.head.namespace, reached, {
        keys: prefix === undefined ? undefined : [`${prefix}*`],
        ...usage,
        ...options,
      });
    } catch (error) {
      // Nodes of earlier releases accept only a version.
      if (isConfmanError(error) && [400, 413, 422].includes(error.status))
        await readers.report(state.head.namespace, usage.pinned?.version ?? version, options);
    }
  }
}
