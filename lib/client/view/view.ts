/** A live view: a namespace in memory, which a stream keeps current. */
import { linkedSignal, onAbort } from '../../kernel/on-abort.ts';
import { pauseBefore } from '../backoff.ts';
import { startDeadline } from '../deadline.ts';
import { pause } from '../environment.ts';
import { ConfmanError, isConfmanError, staleReplicaError } from '../errors.ts';
import { watchLive } from '../watch.ts';
import { Acceptance } from './acceptance.ts';
import { Freshness } from './freshness.ts';
import { SnapshotSource } from './source.ts';
import { NamespaceState } from './state.ts';
import { cachedValue } from './values.ts';
import type { LinkedSignal } from '../../kernel/on-abort.ts';
import type { Exchange, Subscription } from '../exchange.ts';
import type { FullEntry } from '../resources/config.ts';
import type { Conversion, ValueSchema } from '../typed-value.ts';
import type { CallOptions, ReadOptions } from '../types.ts';
import type { LiveItem } from '../watch.ts';
import type { AcceptanceOptions, UsageReport } from './acceptance.ts';
import type { Demand } from './freshness.ts';
import type { Loaded, SourceOptions } from './source.ts';
import type { EntryChange, Snapshot } from './state.ts';
import { Candidate, type CandidateOptions } from './candidate.ts';
import type { RejectionReason } from '../../contract/rollouts.ts';

/** The read options apply to the first read. `signal` also closes the view. */
export interface SubscribeOptions extends ReadOptions, SourceOptions, AcceptanceOptions, CandidateOptions {}

/** Time in which the stream normally delivers a version, before the cluster is asked for it. */
const streamGraceMs = 25;
/** Pauses after a refusal. They are long, because somebody has to restore access first. */
const refusedRetry = { attemptsMax: Infinity, pauseMsBase: 1000, pauseMsMax: 30_000 };
const noConversion = {};

export class View {
  readonly namespace: string;
  readonly #exchange: Exchange;
  readonly #prefix: string | undefined;
  readonly #source: SnapshotSource;
  readonly #state: NamespaceState;
  readonly #acceptance: Acceptance;
  readonly #candidate: Candidate;
  readonly #isInstance: boolean;
  readonly #lifetime: LinkedSignal;
  readonly #freshness = new Freshness();
  readonly #changeListeners = new Set<(changes: readonly EntryChange[]) => unknown>();
  readonly #statusListeners = new Set<() => unknown>();
  /** Writes of this client that have resolved and that the view lacks. */
  readonly #missedWrites = new Set<Demand>();
  #error: ConfmanError | null;
  #status: string;
  /** The stream, once it has caught up. Only then is it reopened for a version, so that waiting callers cannot starve it. */
  #idleStream: LinkedSignal | null = null;
  /** Version that the node of the next stream must have. */
  #streamVersion: string | undefined;

  /** @throws ConfmanError of the first read, or what `apply` throws for the first state */
  static async open(exchange: Exchange, namespace: string, options: SubscribeOptions): Promise<View> {
    const lifetime = linkedSignal(...(options.signal === undefined ? [] : [options.signal]));
    const earlyWrites: string[] = [];
    let view: View | null = null;
    const subscription: Subscription = {
      namespace,
      close: () => lifetime.abort(),
      leave: async () => view?.leave(),
      afterWrite: async (token) => (view === null ? void earlyWrites.push(token) : view.#afterWrite(token)),
    };
    exchange.subscriptions.add(subscription);
    onAbort(lifetime.signal, () => exchange.subscriptions.delete(subscription));
    try {
      const source = new SnapshotSource(exchange, namespace, options);
      const opened = new View(exchange, source, await source.first({ ...options, signal: lifetime.signal }), lifetime, options);
      view = opened;
      void opened.#run();
      await Promise.all([opened.#acceptance.offer(), ...earlyWrites.map(async (token) => opened.#afterWrite(token))]);
      return opened;
    } catch (error) {
      lifetime.abort();
      throw error;
    }
  }

  private constructor(exchange: Exchange, source: SnapshotSource, first: Loaded, lifetime: LinkedSignal, options: SubscribeOptions) {
    const { snapshot } = first;
    const { prefix } = options;
    this.namespace = snapshot.namespace;
    this.#exchange = exchange;
    this.#prefix = prefix;
    this.#source = source;
    this.#lifetime = lifetime;
    this.#state = new NamespaceState(snapshot);
    this.#error = first.error;
    this.#status = this.#statusText();
    if (!snapshot.fromCache) this.#freshness.advance(snapshot.token);
    const onError = (error: unknown): void => this.#callbackFailed(error);
    const candidate = new Candidate({
      exchange,
      state: this.#state,
      healthy: options.healthy,
      onReject: (reason) => void this.#call(() => options.onReject?.(reason)),
      onChange: (changes) => this.#changed(changes),
      onUnavailable: () => this.#idleStream?.abort(),
    });
    this.#candidate = candidate;
    this.#isInstance = options.apply !== undefined && options.rollouts !== false && (prefix ?? '') === '';
    onAbort(lifetime.signal, () => void candidate.leave());
    this.#acceptance = new Acceptance(
      { exchange, source, candidate, state: this.#state, prefix, closed: lifetime.signal, onError },
      options,
    );
    onAbort(lifetime.signal, () => this.#acceptance.close());
  }

  /**
   * Returns a value as `config.value` does, without a request. Objects and arrays are frozen.
   *
   * @throws ConfmanError `invalid-value`, or `entry-not-found` without a `fallback`
   */
  get<T>(key: string, options: Conversion & { readonly schema: ValueSchema<T>; readonly fallback?: T | undefined }): T;
  get(key: string, options?: Conversion & { readonly fallback?: unknown }): unknown;
  get(key: string, options: Conversion & { readonly fallback?: unknown } = noConversion): unknown {
    const entry = this.#candidate.entry(key);
    if (entry !== undefined) return cachedValue(entry, options);
    if (options.fallback !== undefined) return options.fallback;
    throw new ConfmanError('entry-not-found', `there is no entry ${key} in ${this.namespace}`);
  }

  /** Returns an entry with its text and metadata. */
  entry(key: string): FullEntry | undefined {
    return this.#candidate.entry(key);
  }

  /** Returns all entries, for reads that must agree across an `await`. */
  snapshot(): Snapshot {
    return this.#candidate.snapshot();
  }

  /** Version up to which the view has every change. */
  get token(): string | null {
    return this.#state.head.token;
  }

  /** Time since the cluster last confirmed the view. A healthy stream does that every 5 s. */
  get ageMs(): number {
    return Math.max(0, this.#exchange.environment.now() - this.#state.head.confirmedAtMs);
  }

  /** Whether the view is not being updated, or lacks a write of this client. */
  get stale(): boolean {
    return this.#error !== null || this.#missedWrites.size > 0 || this.#lifetime.signal.aborted;
  }

  /** Why the view is not being updated; null if it is. */
  get error(): ConfmanError | null {
    return this.#error;
  }

  /** Calls back once per write or batch, after all of it is visible. @returns a function that removes the listener */
  onChange(listener: (changes: readonly EntryChange[]) => unknown): () => void {
    this.#changeListeners.add(listener);
    return () => void this.#changeListeners.delete(listener);
  }

  /** Calls back when `stale` or the code of `error` changes. @returns a function that removes the listener */
  onStatus(listener: () => unknown): () => void {
    this.#statusListeners.add(listener);
    return () => void this.#statusListeners.delete(listener);
  }

  /**
   * Resolves once the view is at least as fresh as `token`, which may come from any client and any namespace.
   *
   * @throws ConfmanError as a read with `minVersion` does
   */
  async atLeast(token: string, { signal, timeoutMs }: Pick<CallOptions, 'signal' | 'timeoutMs'> = {}): Promise<void> {
    let reached = false;
    const demand = this.#freshness.demand(token, () => {
      reached = true;
      waiting.abort();
    });
    if (demand === null) return;
    const { environment, timeouts } = this.#exchange;
    const waiting = linkedSignal(this.#lifetime.signal, ...(signal === undefined ? [] : [signal]));
    const deadline = startDeadline(environment, timeoutMs ?? timeouts.totalMs, waiting.signal);
    let failure: unknown = null;
    try {
      await pause(environment, streamGraceMs, deadline.signal);
      this.#freshness.resolve(demand, await this.#source.resolve(token, deadline.signal));
      this.#reopenIfRequested();
      await new Promise<void>((resolve) => void onAbort(deadline.signal, resolve));
    } catch (error) {
      failure = error;
    }
    this.#freshness.demands.delete(demand);
    deadline.close();
    waiting.release();
    if (!(reached as boolean)) throw deadline.signal.aborted ? deadline.error(failure) : failure;
  }

  /** Saves a snapshot as last known good, and reports it as in use. For views with `autoAccept: false`. */
  accept(snapshot: Snapshot, usage?: Partial<UsageReport>): void {
    this.#acceptance.accept(snapshot, usage);
  }

  /** Reports what the program uses, without saving anything. */
  report(usage: UsageReport): void {
    this.#acceptance.report(usage);
  }

  /** Rejects the candidate in a snapshot, or reports that the program does not use it. The view returns to the published entries. */
  decline({ rollout }: Snapshot, why: RejectionReason | 'unaffected'): void {
    if (rollout !== undefined) this.#candidate.decline(rollout.id, why);
  }

  /** Leaves rollouts before a shutdown, which would otherwise look like a crash. `close` does the same, but does not wait for the report. */
  async leave(): Promise<void> {
    await this.#candidate.leave();
  }

  /** Stops the updates. The entries stay readable. */
  close(): void {
    this.#lifetime.abort();
  }

  /** Waits until a write of this client is visible. If it cannot become so in time, the view is stale until it is. */
  async #afterWrite(token: string): Promise<void> {
    // The write may have come from a client with a session of its own. The next list has to include it.
    this.#exchange.session.observe(token);
    try {
      if (!this.stale) return await this.atLeast(token, { timeoutMs: this.#exchange.timeouts.beforeCacheMs });
    } catch {
      // The write has succeeded, so its caller gets no error.
    }
    const missed: Demand | null = this.#freshness.demand(token, () => void (missed !== null && this.#missedWrites.delete(missed)));
    if (missed !== null) this.#missedWrites.add(missed);
    this.#publishStatus();
  }

  /** A new stream reports its position as soon as it has caught up, whereas an idle one does so only every 5 s. */
  #reopenIfRequested(): void {
    const version = this.#idleStream === null ? null : this.#freshness.takeRequest();
    if (version === null) return;
    this.#streamVersion = version;
    this.#idleStream?.abort();
    this.#idleStream = null;
  }

  async #run(): Promise<void> {
    const { environment, retry } = this.#exchange;
    const { signal } = this.#lifetime;
    const instance = this.#isInstance ? this.#candidate.instance : undefined;
    let mustList = this.#state.head.fromCache;
    for (let failures = 0; !signal.aborted;) {
      const stream = linkedSignal(signal);
      try {
        if (mustList) await this.#relist();
        mustList = false;
        const since = this.token ?? undefined;
        const options = {
          namespace: this.namespace,
          prefix: this.#prefix,
          restricted: this.#source.restricted,
          since,
          minVersion: this.#streamVersion,
          signal: stream.signal,
        };
        for await (const item of watchLive(this.#exchange, { ...options, instance })) {
          if (stream.signal.aborted) break;
          failures = 0;
          this.#receive(item, stream);
          // A missed write that the stream has not delivered by now changed nothing, or the node lags. A list settles both.
          mustList = item.type === 'compacted' || (item.type === 'heartbeat' && this.#missedWrites.size > 0);
          if (mustList) break;
        }
      } catch (cause) {
        if (stream.signal.aborted) continue;
        this.#error = isConfmanError(cause) ? cause : new ConfmanError('invalid-answer', String(cause), { cause });
        this.#publishStatus();
        const delayMs = pauseBefore(failures++, this.#error.retryable ? retry : refusedRetry, null, () => environment.random());
        await pause(environment, delayMs, signal).catch(() => undefined);
      } finally {
        stream.release();
        this.#idleStream = null;
      }
    }
  }

  async #relist(): Promise<void> {
    // The list demands the session's token, which includes these.
    const included = [...this.#missedWrites];
    const { snapshot, error } = await this.#source.relist(this.#lifetime.signal);
    const changes = this.#candidate.rebase(this.#state.replace(snapshot));
    [this.#error, this.#streamVersion] = [error, undefined];
    for (const demand of included) this.#freshness.release(demand);
    this.#changed(changes);
    this.#publishStatus();
  }

  #receive(item: LiveItem, stream: LinkedSignal): void {
    const nowMs = this.#exchange.environment.now();
    switch (item.type) {
      case 'change':
        this.#changed(this.#candidate.rebase(this.#state.apply(item.change, item.token, nowMs)));
        break;
      case 'rollout':
        this.#state.confirm(item.token, null);
        this.#candidate.receive(item.rollout);
        break;
      case 'heartbeat':
        this.#state.confirm(item.token, item.stale ? null : nowMs);
        this.#freshness.advance(item.token);
        [this.#error, this.#idleStream] = [item.stale ? staleReplicaError() : null, stream];
        this.#source.refresh();
        this.#reopenIfRequested();
        break;
      case 'disconnected':
        [this.#error, this.#idleStream] = [item.error, null];
        break;
      case 'compacted':
        this.#error = new ConfmanError('unreachable', `the stream cannot resume: ${item.message}`, { retryable: true });
        break;
      case 'bookmark':
    }
    this.#publishStatus();
  }

  #changed(changes: readonly EntryChange[]): void {
    this.#freshness.advance(this.token);
    if (changes.length > 0) for (const listener of this.#changeListeners) void this.#call(() => listener(changes));
    void this.#call(async () => this.#acceptance.offer());
  }

  #statusText(): string {
    return this.#error?.code ?? String(this.stale);
  }

  #publishStatus(): void {
    if (this.#status === this.#statusText()) return;
    this.#status = this.#statusText();
    for (const listener of this.#statusListeners) void this.#call(listener);
  }

  /** Runs a callback of the program, whose failure must not stop the view. */
  async #call(callback: () => unknown): Promise<void> {
    try {
      await callback();
    } catch (error) {
      this.#callbackFailed(error);
    }
  }

  #callbackFailed(error: unknown): void {
    const message = `a callback of the view of ${this.namespace} failed: ${error instanceof Error ? error.message : String(error)}`;
    this.#exchange.notify({ type: 'callback-failed', namespace: this.namespace, message, error });
  }
}
