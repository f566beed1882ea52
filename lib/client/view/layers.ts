/**
 * The layers of a view, resolved: its own namespace, and the sources that it inherits from. Each has its own stream, so they are not atomic
 * together. A deletion therefore stays invisible until all layers have caught up, in case the key has moved.
 */
import type { Rejection } from '../../contract/schemas/readers.ts';
import type { Failure } from '../../contract/instances.ts';
import type { RejectionReason } from '../../contract/rollouts.ts';
import { onAbort } from '../../kernel/on-abort.ts';
import { pauseBefore } from '../transport/backoff.ts';
import { startDeadline } from '../transport/deadline.ts';
import { pause } from '../environment.ts';
import { type ConfmanError, isConfmanError } from '../errors.ts';
import type { FullEntry } from '../resources/config.ts';
import type { CallOptions } from '../types.ts';
import { Layer, type LayerDependencies } from './layer.ts';
import { ID_SEPARATOR, commonToken, completeUpTo, coveringToken, isWithoutEffect, mergeLayers } from './merge.ts';
import type { UsageReport } from './reporter.ts';
import type { ListedLayer, LoadedSnapshot } from './source.ts';
import { type EntryChange, type Snapshot, differences } from './state.ts';
import type { Trial } from './trial.ts';

interface LayersDependencies extends Omit<LayerDependencies, 'onChange' | 'onList' | 'pacedChanges'> {
  readonly onChange: (changes: readonly EntryChange[]) => void;
}

/** What has happened to a key since its first deletion. */
interface Deletion {
  readonly by: Set<Layer>;
  rounds: number;
  /** Whether it was deleted after the start of its last round. */
  isNew: boolean;
}

/** Deletions that wait until all layers have caught up. */
interface Barrier {
  /** A change of the links counts as the deletion of a key that cannot exist. */
  readonly deleted: Map<string, Deletion>;
  readonly waiting: Set<() => void>;
  error: ConfmanError | null;
}

interface Tokens {
  /** The tokens from which `complete` and `token` are computed. */
  readonly of: string;
  readonly complete: string | null;
  readonly token: string | null;
}

export class Layers {
  readonly #dependencies: LayersDependencies;
  readonly #ownLayer: Layer;
  #sources: readonly Layer[] = [];
  /** What readers see; null without sources, when that is the own layer. */
  #shown: Snapshot | null = null;
  #barrier: Barrier | null = null;
  #isLeaving = false;
  #relinks = 0;
  /** Above the count of every closed layer, because a program may still run the values of a source that is linked again. */
  #pacedChanges = 0;
  #cachedTokens: Tokens | null = null;

  constructor(dependencies: LayersDependencies, first: ListedLayer) {
    this.#dependencies = dependencies;
    first.source.adopt(first.loaded);
    this.#ownLayer = this.#open(first);
    this.#sources = (first.loaded.sources ?? []).flatMap((one) => (typeof one === 'string' ? [] : this.#open(one)));
    if (this.#sources.length > 0) this.#shown = this.#merge();
  }

  get #allLayers(): readonly Layer[] {
    return [...this.#sources, this.#ownLayer];
  }

  get namespace(): string {
    return this.#ownLayer.namespace;
  }

  get isLinked(): boolean {
    return this.#shown !== null;
  }

  run(): void {
    for (const { feed } of this.#allLayers) void feed.run();
  }

  /** The rollout whose candidate the view has; null if it has none. */
  get id(): string | null {
    return this.#shown === null ? this.#ownLayer.candidate.id : (this.#shown.rollout?.id ?? null);
  }

  entry(key: string): FullEntry | undefined {
    return this.#shown === null ? this.#ownLayer.candidate.entry(key) : this.#shown.entries.get(key);
  }

  /** Returns the same object until the entries change. */
  snapshot(): Snapshot {
    return this.#shown ?? this.#ownLayer.candidate.snapshot();
  }

  /** The snapshot without any candidate. */
  published(): Snapshot {
    return this.#shown === null ? this.#ownLayer.state.snapshot() : (this.#shown.rollout?.published ?? this.#shown);
  }

  get size(): number {
    return (this.#shown ?? this.#ownLayer.state).entries.size;
  }

  /** Version of the last change of the own layer. */
  get changeToken(): string | null {
    return this.#ownLayer.state.changeToken;
  }

  get head(): Pick<Snapshot, 'token' | 'confirmedAtMs'> {
    if (this.#shown === null) return this.#ownLayer.state.head;
    return { token: this.#tokens(this.#shown).token, confirmedAtMs: this.#shown.confirmedAtMs };
  }

  /** Version up to which every layer has all changes. */
  get completeUpTo(): string | null {
    if (this.#shown === null) return this.#ownLayer.state.head.token;
    return this.#tokens(this.#shown).complete;
  }

  /** An agent needs this at every read, so the result is cached until a layer advances. */
  #tokens(shown: Snapshot): Tokens {
    const heads = this.#barrier === null ? this.#allLayers.map(({ state }) => state.head.token) : [completeUpTo(shown)];
    const of = [shown.token, ...heads].join(' ');
    if (this.#cachedTokens?.of === of) return this.#cachedTokens;
    const complete = commonToken(heads);
    return (this.#cachedTokens = { of, complete, token: coveringToken([complete, shown.token]) });
  }

  /** A source may learn that it is unlinked a moment before the own layer does, which then removes it. */
  get #linkedLayers(): readonly Layer[] {
    return this.#allLayers.filter(({ feed }) => feed.error?.code !== 'not-linked');
  }

  get error(): ConfmanError | null {
    return this.#linkedLayers.find(({ feed }) => feed.error !== null)?.feed.error ?? this.#barrier?.error ?? null;
  }

  get stale(): boolean {
    return this.#linkedLayers.some(({ feed }) => feed.stale) || (this.#barrier?.error ?? null) !== null;
  }

  /** The own layer comes first, because the version may have changed the links. @param token null for the latest version */
  async atLeast(token: string | null, { signal, timeoutMs }: Pick<CallOptions, 'signal' | 'timeoutMs'>): Promise<void> {
    const { environment, timeouts } = this.#dependencies.exchange;
    const endMs = environment.now() + (timeoutMs ?? timeouts.totalMs);
    const limits = (): { signal?: AbortSignal | undefined; timeoutMs: number } => ({
      signal,
      timeoutMs: Math.max(1, endMs - environment.now()),
    });
    const reach = async ({ feed }: Layer): Promise<void> => (token === null ? feed.catchUp(limits()) : feed.atLeast(token, limits()));
    await reach(this.#ownLayer);
    for (let done: readonly Layer[] = []; this.#sources.some((layer) => !done.includes(layer));) {
      done = this.#sources;
      await this.#forEachLayer(done, reach);
    }
    await this.#untilShown(limits());
  }

  /** Waits until a write of this client to one of the layers is visible, as `Feed.afterWrite` does. */
  async afterWrite(token: string, namespace: string): Promise<void> {
    const writtenLayer = this.#allLayers.find((layer) => layer.namespace === namespace);
    if (writtenLayer === undefined) return;
    await writtenLayer.feed.afterWrite(token);
    await this.#untilShown({ timeoutMs: this.#dependencies.exchange.timeouts.beforeCacheMs }).catch((error: unknown) => {
      if (this.#barrier !== null && isConfmanError(error)) this.#fail(this.#barrier, error);
    });
  }

  /** The trials of the candidates in a snapshot, unless it has been superseded by others. */
  trials(snapshot: Snapshot | null): readonly Trial[] {
    if (snapshot?.rollout?.id !== this.id) return [];
    return snapshot.rollout.id.split(ID_SEPARATOR).flatMap((id) => this.#allLayers.flatMap(({ candidate }) => candidate.trial(id) ?? []));
  }

  revokeAcceptance(): void {
    for (const { candidate } of this.#allLayers) candidate.trial(candidate.id ?? '')?.revoke();
  }

  /** @param onlyLayers limits this to some layers, because rollouts that start in the same millisecond can have the same id */
  decline(id: string, why: RejectionReason | 'unaffected' | 'left', failure?: Failure, onlyLayers?: Snapshot['layers']): void {
    const layers = this.#allLayers.filter(({ namespace }) => onlyLayers?.some((one) => one.namespace === namespace) ?? true);
    for (const part of id.split(ID_SEPARATOR)) for (const { candidate } of layers) candidate.decline(part, why, failure);
    this.#withdraw();
  }

  async leave(): Promise<void> {
    this.#isLeaving = true;
    await Promise.all(this.#allLayers.map(async ({ candidate }) => candidate.leave()));
  }

  /** Reports to each layer its own version in `used`. Without that, the version counts for the own layer alone. */
  report(usage: UsageReport, used?: Snapshot): void {
    if (used?.layers === undefined) {
      this.#ownLayer.reporter.report(usage);
      if (usage.version === '0:0' || usage.fallback !== undefined)
        for (const { reporter } of this.#sources) reporter.report({ ...usage, version: '0:0', pinned: undefined });
    }
    for (const { namespace, token } of used?.layers ?? [])
      this.#allLayers.find((layer) => layer.namespace === namespace)?.reporter.report({ ...usage, version: token ?? '0:0' });
  }

  /** Tells each layer which of its versions the program has now, and which candidates. */
  reportRunning(snapshot: Snapshot, { version, pinned }: Partial<UsageReport>): void {
    const { layers = [snapshot] } = snapshot;
    const candidates = layers.flatMap(({ namespace, rollout }) => (rollout === undefined ? [] : { namespace, id: rollout.id }));
    for (const { namespace, reporter } of this.#allLayers) {
      const token = snapshot.layers?.find((layer) => layer.namespace === namespace)?.token ?? version ?? completeUpTo(snapshot);
      reporter.setRunning({
        version: token ?? '0:0',
        pinned: pinned?.version,
        candidates: candidates.length === 0 ? undefined : candidates,
      });
    }
  }

  /** A program takes all layers or none, so each of them gets the rejection. */
  setRejection(rejected: Rejection | undefined): void {
    for (const { reporter } of this.#allLayers) reporter.setRejection(rejected);
  }

  #open(listed: ListedLayer): Layer {
    const onChange = (layer: Layer, changes: readonly EntryChange[]): void => this.#onLayerChange(layer, changes);
    return new Layer(
      { ...this.#dependencies, pacedChanges: this.#pacedChanges, onChange, onList: (loaded) => this.#relink(loaded) },
      listed,
    );
  }

  #relink({ sources }: LoadedSnapshot): void {
    if (sources === undefined) return;
    if (sources.length > 0) this.#shown ??= this.#ownLayer.candidate.snapshot();
    const before = this.#sources;
    this.#sources = sources.flatMap((one) =>
      typeof one === 'string' ? before.filter(({ namespace }) => namespace === one) : this.#open(one),
    );
    for (const layer of before.filter((one) => !this.#sources.includes(one))) {
      this.#pacedChanges = Math.max(this.#pacedChanges, (layer.state.head.pacedChanges ?? 0) + 1);
      layer.close();
    }
    // The new links may rely on writes that a stream has yet to deliver, and a key may have moved between the lists of two layers.
    const haveLinksChanged = before.length !== this.#sources.length || before.some((layer, at) => layer !== this.#sources[at]);
    if (haveLinksChanged && this.#sources.length > 0) this.#addToBarrier([`\0${++this.#relinks}`], this.#ownLayer);
    for (const layer of this.#sources.filter((one) => !before.includes(one))) {
      if (this.#isLeaving) void layer.candidate.leave();
      void layer.feed.run();
    }
  }

  #onLayerChange(layer: Layer, changes: readonly EntryChange[]): void {
    if (layer !== this.#ownLayer && !this.#sources.includes(layer)) return;
    layer.feed.advance();
    if (this.#shown === null) return this.#dependencies.onChange(changes);
    // A key that only a withdrawn candidate had does not count, so nothing delays a rollback.
    const isShown = (key: string): boolean =>
      this.#barrier?.deleted.has(key) === true ||
      [this.#shown, this.published()].every((one) => one?.entries.get(key)?.namespace === layer.namespace);
    const deleted = [
      ...changes.filter(({ key, entry }) => entry === null && isShown(key)).map(({ key }) => key),
      ...this.#uncoveredKeys(layer),
    ];
    if (deleted.length > 0 && this.#sources.length > 0 && !this.#ownLayer.state.head.deleted) this.#addToBarrier(deleted, layer);
    if (this.#barrier === null) this.#show();
    else if (this.#barrier.error !== null) this.#withdraw();
  }

  /** The omitted keys that a layer has newly deleted. That is no change of its entries, but may uncover an outdated value below. */
  #uncoveredKeys({ namespace, state }: Layer): readonly string[] {
    const { omitted = [] } = this.#shown?.layers?.find((one) => one.namespace === namespace) ?? {};
    if (omitted === state.head.omitted) return [];
    const isDeleted = (key: string): boolean => state.head.omitted?.has(key) !== true && !state.entries.has(key);
    return [...omitted].filter((key) => isDeleted(key) && this.#barrier?.deleted.has(key) !== true);
  }

  /** Shows nothing new until all layers have caught up. Even `by` may lag, and have the key again. */
  #addToBarrier(keys: readonly string[], by: Layer): void {
    const isFirst = this.#barrier === null;
    this.#barrier ??= { deleted: new Map(), waiting: new Set(), error: null };
    for (const key of keys) {
      const deletion = this.#barrier.deleted.get(key) ?? { by: new Set(), rounds: 0 };
      this.#barrier.deleted.set(key, Object.assign(deletion, { by: deletion.by.add(by), isNew: true }));
    }
    if (isFirst) void this.#catchUp(this.#barrier);
  }

  /**
   * A key that is deleted again during its round may have moved on. If only one layer deletes it, a second round proves that it was really
   * absent, so the rounds end however often that layer puts and deletes it.
   */
  #dueDeletions({ deleted }: Barrier): readonly Deletion[] {
    const isAbsent = (key: string): boolean => !this.#allLayers.some(({ state }) => state.entries.has(key));
    return [...deleted]
      .filter(([key, { by, rounds, isNew }]) => isNew && (rounds === 0 || (isAbsent(key) && (rounds === 1 || by.size > 1))))
      .map(([, deletion]) => deletion);
  }

  async #catchUp(barrier: Barrier): Promise<void> {
    const { exchange, closed } = this.#dependencies;
    const { environment, retry } = exchange;
    for (
      let [failures, round] = [0, this.#dueDeletions(barrier)];
      round.length > 0 && !closed.aborted;
      round = this.#dueDeletions(barrier)
    ) {
      for (const deletion of round) deletion.isNew = false;
      try {
        await this.#forEachLayer(this.#allLayers, async ({ feed }) => feed.catchUp());
        for (const deletion of round) deletion.rounds += 1;
      } catch (error) {
        for (const deletion of round) deletion.isNew = true;
        if (isConfmanError(error)) this.#fail(barrier, error);
        await pause(
          environment,
          pauseBefore(failures++, retry, null, () => environment.random()),
          closed,
        ).catch(() => undefined);
      }
    }
    if (closed.aborted) return;
    this.#barrier = null;
    this.#show();
    for (const resolve of barrier.waiting) resolve();
    this.#dependencies.onStatus();
  }

  #fail(barrier: Barrier, error: ConfmanError): void {
    barrier.error = error;
    this.#withdraw();
    this.#dependencies.onStatus();
  }

  /** The failure of a layer that has been unlinked meanwhile does not count. */
  async #forEachLayer(layers: readonly Layer[], work: (layer: Layer) => Promise<void>): Promise<void> {
    const run = async (layer: Layer): Promise<void> =>
      work(layer).catch((error: unknown) => {
        if (!layer.isClosed || this.#dependencies.closed.aborted) throw error;
      });
    await Promise.all(layers.map(run));
  }

  async #untilShown({ signal, timeoutMs }: { readonly signal?: AbortSignal | undefined; readonly timeoutMs: number }): Promise<void> {
    const barrier = this.#barrier;
    if (barrier === null) return;
    const deadline = startDeadline(this.#dependencies.exchange.environment, timeoutMs, signal);
    const releases: (() => void)[] = [];
    await new Promise<void>((resolve) => {
      barrier.waiting.add(resolve);
      releases.push(() => barrier.waiting.delete(resolve), onAbort(deadline.signal, resolve), onAbort(this.#dependencies.closed, resolve));
    });
    for (const release of releases) release();
    deadline.close();
    if (this.#barrier === barrier) throw deadline.error(barrier.error);
  }

  #merge(): Snapshot {
    return mergeLayers(
      this.#sources.map(({ candidate }) => candidate.snapshot()),
      this.#ownLayer.candidate.snapshot(),
      this.#shown,
    );
  }

  #show(): void {
    const snapshots = this.#allLayers.map(({ candidate }) => candidate.snapshot());
    const unaffectedLayer = this.#allLayers.find(
      ({ candidate }) => candidate.id !== null && isWithoutEffect(snapshots, candidate.snapshot(), candidate.keys),
    );
    // Declining is itself a change, which calls this method again.
    if (unaffectedLayer !== undefined) return unaffectedLayer.candidate.decline(unaffectedLayer.candidate.id ?? '', 'unaffected');
    this.#switchTo(this.#merge());
  }

  /** While a deletion waits, takes away a shown candidate that has ended. */
  #withdraw(): void {
    const rollout = this.#shown?.rollout;
    const hasEnded = (id: string): boolean => !this.#allLayers.some(({ candidate }) => candidate.id === id);
    if (rollout?.id.split(ID_SEPARATOR).some(hasEnded) === true) this.#switchTo(rollout.published);
  }

  #switchTo(next: Snapshot): void {
    const before = this.#shown;
    this.#shown = this.#sources.length === 0 && this.#barrier === null ? null : next;
    if (before !== null && before !== next) this.#dependencies.onChange(differences(before.entries, next.entries));
  }
}
