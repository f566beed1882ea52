/** A live view: a namespace with its inherited values in memory, which streams keep current. */
import { type Failure, failureText } from '../../contract/instances.ts';
import type { RejectionReason } from '../../contract/rollouts.ts';
import { type LinkedSignal, linkedSignal, onAbort } from '../../kernel/on-abort.ts';
import { ConfmanError } from '../errors.ts';
import type { Exchange, Subscription } from '../transport/exchange.ts';
import { Permits, type WaitReason } from '../instance/permits.ts';
import type { FullEntry } from '../resources/config.ts';
import { type Conversion, type ValueSchema, convertValue } from '../typed-value.ts';
import type { CallOptions, CloseOptions } from '../types.ts';
import { ViewDriver } from './driver.ts';
import { includesVersion } from './freshness.ts';
import { ImportedVersions } from './imported-versions.ts';
import { Layers } from './layers.ts';
import { completeUpTo } from './merge.ts';
import { type SubscribeOptions, checkOptions, isPaced } from './options.ts';
import type { UsageReport } from './reporter.ts';
import { VisibleState } from './shown.ts';
import { type ListedLayer, SnapshotSource } from './source.ts';
import type { EntryChange, Snapshot } from './state.ts';

const conversionCache = new WeakMap<FullEntry, Conversion & { readonly value: unknown }>();

/** Converts an entry, and reuses the result for as long as the entry, the schema and the parsers stay the same. */
function cachedValue(entry: FullEntry, { schema, parseJson, parseYaml, parseNumber }: Conversion): unknown {
  const last = conversionCache.get(entry);
  if (
    last !== undefined &&
    last.schema === schema &&
    last.parseJson === parseJson &&
    last.parseYaml === parseYaml &&
    last.parseNumber === parseNumber
  )
    return last.value;
  const conversion = { schema, parseJson, parseYaml, parseNumber };
  const value = convertValue(entry, conversion);
  freeze(value);
  conversionCache.set(entry, { ...conversion, value });
  return value;
}

/** Freezes plain data, because all callers share it. */
function freeze(root: unknown): void {
  for (const stack = [root]; stack.length > 0;) {
    const value = stack.pop();
    if (Object.isFrozen(value) || !(Array.isArray(value) || Object.getPrototypeOf(value) === Object.prototype)) continue;
    for (const member of Object.values(Object.freeze(value as object))) stack.push(member);
  }
}

export type { SubscribeOptions };

const noConversion = {};

const waitReasons: Readonly<Record<WaitReason, string>> = {
  waiting: 'other instances of the service are switching or down',
  unreachable: 'the cluster does not respond',
};

export class View {
  readonly namespace: string;
  readonly #exchange: Exchange;
  readonly #source: SnapshotSource;
  readonly #layers: Layers;
  readonly #imported: ImportedVersions;
  readonly #shown: VisibleState;
  readonly #driver: ViewDriver;
  readonly #lifetime: LinkedSignal;
  readonly #changeListeners = new Set<(changes: readonly EntryChange[]) => unknown>();
  readonly #statusListeners = new Set<() => unknown>();
  #status: string;
  /** Whether `close` was told that the program has failed. */
  #hasFailed = false;

  /** @throws ConfmanError of the first read, or what `apply` throws for the first state */
  static async open(exchange: Exchange, namespace: string, options: SubscribeOptions): Promise<View> {
    checkOptions(options);
    const lifetime = linkedSignal(exchange.channel.closed, ...(options.signal === undefined ? [] : [options.signal]));
    const earlyWrites: [token: string, namespace: string][] = [];
    let view: View | null = null;
    const subscription: Subscription = {
      namespace,
      close: (closeOptions) => (view === null ? lifetime.abort() : view.close(closeOptions)),
      leave: async () => view?.leave(),
      afterWrite: async (...write) => (view === null ? void earlyWrites.push(write) : view.#layers.afterWrite(...write)),
    };
    exchange.subscriptions.add(subscription);
    onAbort(lifetime.signal, () => exchange.subscriptions.delete(subscription));
    try {
      const source = new SnapshotSource(exchange, namespace, options);
      const imported = new ImportedVersions(exchange, lifetime.signal);
      const loaded = await source.first({ ...options, signal: lifetime.signal });
      const opened = new View(exchange, { source, loaded }, imported, lifetime, options);
      view = opened;
      opened.#layers.run();
      await Promise.all([opened.#driver.open(), ...earlyWrites.map(async (write) => opened.#layers.afterWrite(...write))]);
      return opened;
    } catch (error) {
      lifetime.abort();
      throw error;
    }
  }

  private constructor(
    exchange: Exchange,
    first: ListedLayer,
    imported: ImportedVersions,
    lifetime: LinkedSignal,
    options: SubscribeOptions,
  ) {
    const closed = lifetime.signal;
    const { source } = first;
    const permits = isPaced(options) ? new Permits(exchange, { service: options.service, onWait: (why) => this.#notifyDelay(why) }) : null;
    const layers = new Layers(
      {
        exchange,
        options: { ...options, processId: permits?.id ?? options.processId },
        closed,
        onChange: (changes) => this.#onLayersChange(changes),
        onStatus: () => this.#publishStatus(),
        onReject: (reason) => void this.#runCallback(() => options.onReject?.(reason)),
      },
      first,
    );
    this.namespace = layers.namespace;
    this.#exchange = exchange;
    this.#source = source;
    this.#layers = layers;
    this.#lifetime = lifetime;
    this.#imported = imported;
    imported.attach(layers, () => this.#publishStatus());
    this.#shown = new VisibleState(layers);
    this.#driver = new ViewDriver(
      {
        exchange,
        source,
        layers,
        closed,
        permits,
        shown: this.#shown,
        onFallback: (failure) => this.#onFallback(failure),
        onError: (error) => this.#reportCallbackError(error),
      },
      options,
    );
    this.#status = this.#statusText();
    onAbort(lifetime.signal, () => this.#driver.close(this.#hasFailed));
  }

  /**
   * Returns a value as `config.value` does, without a request. Objects and arrays are frozen.
   *
   * @throws ConfmanError `invalid-value`, or `entry-not-found` without a `fallback`
   */
  get<T>(key: string, options: Conversion & { readonly schema: ValueSchema<T>; readonly fallback?: T | undefined }): T;
  get(key: string, options?: Conversion & { readonly fallback?: unknown }): unknown;
  get(key: string, options: Conversion & { readonly fallback?: unknown } = noConversion): unknown {
    const entry = this.#shown.entry(key);
    if (entry !== undefined) return cachedValue(entry, options);
    if (options.fallback !== undefined) return options.fallback;
    throw new ConfmanError('entry-not-found', `there is no entry ${key} in ${this.namespace}`);
  }

  /** Returns an entry with its text and metadata. */
  entry(key: string): FullEntry | undefined {
    return this.#shown.entry(key);
  }

  /** Returns all entries, for reads that must agree across an `await`. */
  snapshot(): Snapshot {
    return this.#shown.snapshot();
  }

  /** Version of what the view shows. A read that requires it gets nothing older. */
  get token(): string | null {
    return (this.#shown.fallback ?? this.#layers.head).token;
  }

  /** Version up to which the view has every change. It is earlier than `token` only while its layers are at different versions. */
  get completeUpTo(): string | null {
    const good = this.#shown.fallback;
    return good === null ? this.#layers.completeUpTo : completeUpTo(good);
  }

  /** Time since the cluster last confirmed the view. A healthy stream does that every 5 s. */
  get ageMs(): number {
    return Math.max(0, this.#exchange.environment.now() - (this.#shown.fallback ?? this.#layers.head).confirmedAtMs);
  }

  /** Whether the view is not being updated, lacks a write or an imported token of this client, or is on fallback. */
  get stale(): boolean {
    return this.#layers.stale || this.#shown.fallback !== null || this.#imported.missing() !== null;
  }

  /** Why the view is not being updated; null if it is. */
  get error(): ConfmanError | null {
    return this.#layers.error;
  }

  /** What has failed with the published entries, while the view shows the last known good ones instead; otherwise null. */
  get fallback(): Failure | null {
    return this.#shown.fallback?.fallback?.failure ?? null;
  }

  /** The state that this view has saved last, or else the one that it found at its start. */
  get lastKnownGood(): Snapshot | null {
    return this.#source.lastKnownGood;
  }

  /** Calls back once per write or batch, after all of it is visible. @returns a function that removes the listener */
  onChange(listener: (changes: readonly EntryChange[]) => unknown): () => void {
    this.#changeListeners.add(listener);
    return () => void this.#changeListeners.delete(listener);
  }

  /** Calls back when `stale`, `fallback` or the code of `error` changes. @returns a function that removes the listener */
  onStatus(listener: () => unknown): () => void {
    this.#statusListeners.add(listener);
    return () => void this.#statusListeners.delete(listener);
  }

  /**
   * Resolves once the view is at least as fresh as `token`, which may come from any client and any namespace.
   *
   * @throws ConfmanError as a read with `minVersion` does, or `on-fallback` if the last known good entries in use may be older
   */
  async atLeast(token: string, options: Pick<CallOptions, 'signal' | 'timeoutMs'> = {}): Promise<void> {
    await this.#layers.atLeast(token, options);
    if (this.fallback === null || includesVersion(this.completeUpTo, token)) return;
    const message = `the view of ${this.namespace} shows last known good values, because ${failureText(this.fallback)} with the published ones`;
    throw new ConfmanError('on-fallback', message);
  }

  /** Resolves once the published state has every write that was acknowledged before, in all layers. @throws as a linearizable read does */
  async catchUp(options: Pick<CallOptions, 'signal' | 'timeoutMs'> = {}): Promise<void> {
    await this.#layers.atLeast(null, options);
  }

  /** Saves a snapshot as last known good or accepts its candidate, and reports it as in use. For views with `autoAccept: false`. */
  accept(snapshot: Snapshot, usage?: Partial<UsageReport>): void {
    this.#driver.accept(snapshot, usage);
  }

  /** Reports that the program no longer has the candidate that it has accepted. The bake time starts again with the next `accept`. */
  revokeAcceptance(): void {
    this.#layers.revokeAcceptance();
  }

  /** Reports what the program uses, without saving anything. */
  report(usage: UsageReport): void {
    this.#layers.report(usage);
  }

  /** Reports that the program has got a snapshot, before it is known to work. For views with `autoAccept: false`. */
  reportRunning(snapshot: Snapshot, usage: Partial<UsageReport> = {}): void {
    this.#layers.reportRunning(snapshot, usage);
  }

  /** Reports that the program cannot use a published snapshot, until it accepts that or a later one. For views with `autoAccept: false`. */
  reportRejection(snapshot: Snapshot, failure: Failure): void {
    this.#driver.reportRejection(snapshot, failure);
  }

  /** Reports that the program's own check fails with the state that `apply` got last, or with null that it passes again. */
  setFailing(failure: Failure | null): void {
    this.#driver.setFailing(failure);
  }

  /** Rejects the candidate in a snapshot, or reports that the program does not use it. The view returns to the published entries. */
  decline(snapshot: Snapshot, why: RejectionReason | 'unaffected' | 'left', failure?: Failure): void {
    this.#driver.decline(snapshot, why, failure);
  }

  /**
   * Leaves rollouts before a shutdown, which would otherwise look like a crash. With a candidate, `healthy` runs once more. The candidate is
   * rejected if that or the latest check fails, or with `failed`.
   */
  async leave(options?: CloseOptions): Promise<void> {
    await this.#driver.leave(options?.failed ?? false);
  }

  /** Stops the updates, and leaves rollouts without a further check and without waiting for the report. The entries stay readable. */
  close(options?: CloseOptions): void {
    this.#hasFailed = options?.failed ?? false;
    if (this.#hasFailed && this.#lifetime.signal.aborted) void this.#driver.leave(true);
    this.#lifetime.abort();
  }

  #onLayersChange(underlying: readonly EntryChange[]): void {
    const changes = this.#shown.update(underlying);
    if (changes.length > 0) for (const listener of this.#changeListeners) void this.#runCallback(() => listener(changes));
    this.#driver.offer();
    if (this.#status.startsWith('fallback') !== (this.fallback !== null)) this.#publishStatus();
  }

  #onFallback(failure: Failure): void {
    const { namespace } = this;
    const message = `${failureText(failure)} with the published values of ${namespace}: returning to the last known good values`;
    this.#onLayersChange([]);
    this.#exchange.notify({ type: 'fallback', namespace, failure, message });
  }

  #notifyDelay(reason: WaitReason): void {
    const { namespace } = this;
    const message = `new values of ${namespace} are not applied yet: ${waitReasons[reason]}`;
    this.#exchange.notify({ type: 'apply-delayed', namespace, reason, message });
  }

  #statusText(): string {
    return `${this.fallback === null ? 'published' : 'fallback'} ${this.error?.code ?? this.stale}`;
  }

  #publishStatus(): void {
    if (this.#status === this.#statusText()) return;
    this.#status = this.#statusText();
    for (const listener of this.#statusListeners) void this.#runCallback(listener);
  }

  /** Runs a callback of the program, whose failure must not stop the view. */
  async #runCallback(callback: () => unknown): Promise<void> {
    try {
      await callback();
    } catch (error) {
      this.#reportCallbackError(error);
    }
  }

  #reportCallbackError(error: unknown): void {
    const message = `a callback of the view of ${this.namespace} failed: ${error instanceof Error ? error.message : String(error)}`;
    this.#exchange.notify({ type: 'callback-failed', namespace: this.namespace, message, error });
  }
}
