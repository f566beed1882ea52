/** The states that the agent serves. They are those that the supervisor has switched to, which can be behind the views. */
import { hash } from 'node:crypto';
import { type ConfmanError, isConfmanError } from '../../../../../lib/client/errors.ts';
import type { FullEntry } from '../../../../../lib/client/resources/config.ts';
import { publishedOf } from '../../../../../lib/client/instance/switch.ts';
import { includesVersion } from '../../../../../lib/client/view/freshness.ts';
import { ID_SEPARATOR, completeUpTo } from '../../../../../lib/client/view/merge.ts';
import type { Snapshot } from '../../../../../lib/client/view/state.ts';
import type { View } from '../../../../../lib/client/view/view.ts';
import { MAX_WAIT_MS_DEFAULT } from '../../../../../lib/contract/headers.ts';
import type { ConsistencyMode } from '../../../../../lib/contract/model.ts';
import { HISTORY_PROBLEMS } from '../../../../../lib/contract/problem-types.ts';
import { TokenError, formatToken } from '../../../../../lib/contract/token.ts';
import { selectMode } from '../../../../consistency/mode.ts';
import { type ConsistencyRequest, checkWait } from '../../../../consistency/request.ts';
import { ServiceError } from '../../../../services/errors.ts';
import { Waits } from '../../../../services/routing/waits.ts';
import { Alarm } from '../../../../services/streams/stream-event.ts';
import { explain } from '../../../exit.ts';
import { Delivery } from './delivery.ts';

const WAITERS_MAX = 1024;
/** Longest wait of a long poll while the application has another value to fetch. */
const UNFETCHED_POLL_MS = 1000;
/** Longest wait of a read for a layer that is behind another. */
const ALIGN_MS = 500;
const TOKEN_PROBLEMS: ReadonlySet<string> = new Set([...HISTORY_PROBLEMS, 'version-of-unknown-group']);

/** A namespace as one read sees it. */
export interface State {
  readonly snapshot: Snapshot;
  readonly token: string | null;
  /** As `View.completeUpTo`. */
  readonly completeUpTo: string | null;
  /** Time since the cluster last confirmed the values, if they may be out of date; otherwise null. */
  readonly staleMs: number | null;
  readonly mode: ConsistencyMode;
}

interface Table {
  /** In the order of their keys' bytes, as nodes list them. */
  readonly entries: readonly FullEntry[];
  /** Hash of the keys, types and values. */
  readonly digest: string;
}

/** Whether a snapshot has a candidate that the view has dropped. A rollback changes no published entry, so only this shows it. */
function isWithdrawn({ rollout }: Snapshot, view: View): boolean {
  if (rollout === undefined) return false;
  const offered = view.snapshot().rollout?.id.split(ID_SEPARATOR) ?? [];
  return rollout.id.split(ID_SEPARATOR).some((id) => !offered.includes(id));
}

/** Whether a state is known to meet the requirement of its read without the cluster. */
function satisfies({ mode, completeUpTo: reached }: State, token: string): boolean {
  return mode !== 'linearizable' && includesVersion(reached, token);
}

/** Whether only the layers that were at its token have changed since a snapshot. */
function isUnchangedBelow(snapshot: Snapshot, view: View): boolean {
  const latest = view.snapshot().layers ?? [];
  const isSame = (layer: Snapshot): boolean => latest.some((one) => publishedOf(one) === publishedOf(layer));
  return !isWithdrawn(snapshot, view) && (snapshot.layers ?? []).every((layer) => layer.token === snapshot.token || isSame(layer));
}

export class ServedStates {
  readonly waits = new Waits(WAITERS_MAX, () => performance.now());
  readonly namespaces: readonly string[];
  /** Whether a key is served. */
  readonly includes: (key: string) => boolean;
  readonly delivery: Delivery;
  views: ReadonlyMap<string, View> = new Map();
  /** One snapshot for each namespace; empty until the first switch. */
  snapshots: readonly Snapshot[] = [];
  readonly #tables = new WeakMap<Snapshot, Table>();
  /** The last token under which a snapshot was current. It can be later than the token of its last change. */
  readonly #tokens = new WeakMap<Snapshot, Pick<State, 'token' | 'completeUpTo'>>();
  /** When a withdrawn candidate was last confirmed. The cluster keeps confirming the published entries beneath it. */
  readonly #withdrawnAtMs = new WeakMap<Snapshot, number>();
  /** Whether all layers of a snapshot have been confirmed up to its token. Each snapshot gets one attempt. */
  readonly #alignments = new WeakMap<Snapshot, boolean | Promise<void>>();
  readonly #alarms = new Set<Alarm>();

  constructor(namespaces: readonly string[], isIncluded: (key: string) => boolean, fetchMs: number | null) {
    this.namespaces = namespaces;
    this.includes = isIncluded;
    this.delivery = new Delivery(isIncluded, fetchMs);
  }

  follow(views: ReadonlyMap<string, View>): void {
    this.views = views;
    for (const [namespace, view] of views)
      view.onChange(() => {
        const snapshot = this.#snapshotOf(namespace);
        if (snapshot !== undefined && isWithdrawn(snapshot, view) && !this.#withdrawnAtMs.has(snapshot))
          this.#withdrawnAtMs.set(snapshot, publishedOf(snapshot).confirmedAtMs);
      });
  }

  #snapshotOf(namespace: string): Snapshot | undefined {
    return this.snapshots.find((one) => one.namespace === namespace);
  }

  show(snapshots: readonly Snapshot[]): void {
    if (snapshots.every((snapshot, at) => snapshot === this.snapshots[at])) return;
    this.delivery.recordSwitch(snapshots);
    this.snapshots = snapshots;
    for (const alarm of this.#alarms) alarm.wake();
  }

  table(snapshot: Snapshot): Table {
    let table = this.#tables.get(snapshot);
    if (table === undefined) {
      const entries = [...snapshot.entries.values()]
        .filter(({ key }) => this.includes(key))
        .map((entry) => ({ entry, bytes: Buffer.from(entry.key) }))
        .toSorted((a, b) => Buffer.compare(a.bytes, b.bytes))
        .map(({ entry }) => entry);
      table = { entries, digest: hash('sha256', entries.map(({ key, type, value }) => `${key}\0${type}${hash('sha256', value)}`).join()) };
      this.#tables.set(snapshot, table);
    }
    return table;
  }

  /** Whether the view has published values that are not served, or has dropped the candidate that is. */
  isBehind(view: View): boolean {
    const snapshot = this.#snapshotOf(view.namespace);
    return snapshot === undefined || publishedOf(snapshot) !== publishedOf(view.snapshot()) || isWithdrawn(snapshot, view);
  }

  /** What a read without a requirement gets; null until the namespace is loaded. */
  currentState(namespace: string, mode: ConsistencyMode = 'eventual'): State | null {
    const [snapshot, view] = [this.#snapshotOf(namespace), this.views.get(namespace)];
    if (snapshot === undefined || view === undefined) return null;
    if (this.isBehind(view)) {
      const tokens = this.#tokens.get(snapshot) ?? { token: snapshot.token, completeUpTo: completeUpTo(snapshot) };
      return { snapshot, ...tokens, staleMs: this.ageMs(snapshot), mode };
    }
    const tokens = { token: view.token, completeUpTo: snapshot.fromCache ? completeUpTo(snapshot) : view.completeUpTo };
    this.#tokens.set(snapshot, tokens);
    return { snapshot, ...tokens, staleMs: view.stale ? view.ageMs : null, mode };
  }

  /** Time since the cluster confirmed a snapshot. */
  ageMs(snapshot: Snapshot): number {
    return Math.max(0, Date.now() - (this.#withdrawnAtMs.get(snapshot) ?? publishedOf(snapshot).confirmedAtMs));
  }

  /**
   * Reads as a node does. A version that the served state lacks comes from the view: a permit or a fallback delays no token.
   *
   * @returns no promise unless the read has to wait
   */
  read(namespace: string, consistency: ConsistencyRequest, disconnectSignal: () => AbortSignal): State | Promise<State> {
    const mode = selectMode({ requested: consistency.mode, constrained: consistency.token.length > 0, defaultMode: 'eventual' });
    const state = this.currentState(namespace, mode);
    const token = mode === 'eventual' ? null : formatToken(consistency.token);
    const maxWaitMs = consistency.maxWaitMs ?? MAX_WAIT_MS_DEFAULT;
    if (state !== null && (token === null || satisfies(state, token))) return this.#align(state, maxWaitMs);
    checkWait(mode, maxWaitMs);
    const deadlineMs = this.waits.monotonicMs() + maxWaitMs;
    return this.#wait(namespace, mode, token, deadlineMs, disconnectSignal()).then(async (one) =>
      this.#align(one, this.waits.remainingMs(deadlineMs)),
    );
  }

  /** A state whose layers may not all have reached its token gets the one that they have, and is marked stale. */
  withConfirmedToken(state: State): State {
    if (this.#isAligned(state)) return state;
    return { ...state, token: state.completeUpTo, staleMs: state.staleMs ?? this.ageMs(state.snapshot) };
  }

  #isAligned({ snapshot, token, completeUpTo: reached }: State): boolean {
    return token === reached || this.#alignments.get(snapshot) === true;
  }

  /** Each layer has its own stream, so after a change of one, the others may lack earlier changes. */
  #align(state: State, maxWaitMs: number): State | Promise<State> {
    const { snapshot, token, staleMs } = state;
    const view = this.views.get(snapshot.namespace);
    if (this.#isAligned(state) || view === undefined || token === null || staleMs !== null) return this.withConfirmedToken(state);
    const attempt =
      this.#alignments.get(snapshot) ??
      view
        .atLeast(token, { timeoutMs: ALIGN_MS })
        .then(
          () => isUnchangedBelow(snapshot, view),
          () => false,
        )
        .then((isAligned) => void this.#alignments.set(snapshot, isAligned));
    this.#alignments.set(snapshot, attempt);
    return typeof attempt === 'boolean' || maxWaitMs < ALIGN_MS
      ? this.withConfirmedToken(state)
      : attempt.then(() => this.withConfirmedToken(state));
  }

  async #wait(
    namespace: string,
    mode: ConsistencyMode,
    requiredToken: string | null,
    deadlineMs: number,
    disconnected: AbortSignal,
  ): Promise<State> {
    const loaded = await this.waitUntilLoaded(namespace, deadlineMs, disconnected);
    if (requiredToken === null) return loaded;
    const view = await this.waitForVersion(namespace, mode, requiredToken, deadlineMs, disconnected);
    const state = this.currentState(namespace, mode) ?? loaded;
    const latest = view.snapshot();
    if (latest.deleted && latest.rollout === undefined) throw new ServiceError('namespace-not-found', `there is no namespace ${namespace}`);
    if (!this.isBehind(view) || satisfies(state, requiredToken)) return state;
    // A candidate is served only once the supervisor has switched to it.
    const snapshot = latest.rollout?.id === state.snapshot.rollout?.id ? latest : publishedOf(latest);
    return { snapshot, token: view.token, completeUpTo: view.completeUpTo, staleMs: view.stale ? view.ageMs : null, mode };
  }

  /** @throws ServiceError `node-not-ready` at the deadline */
  async waitUntilLoaded(namespace: string, deadlineMs: number, disconnected: AbortSignal): Promise<State> {
    for (let state = this.currentState(namespace); ; state = this.currentState(namespace)) {
      if (state !== null) return state;
      if (!(await this.waitForSwitch(deadlineMs, disconnected)))
        throw new ServiceError('node-not-ready', `the agent has not loaded ${namespace} yet`, { retryAfterMs: 1000 });
    }
  }

  /** Waits until the view has a version, or with `linearizable` the latest one. */
  async waitForVersion(
    namespace: string,
    mode: ConsistencyMode,
    requiredToken: string,
    deadlineMs: number,
    disconnected: AbortSignal,
  ): Promise<View> {
    const view = this.views.get(namespace);
    if (view === undefined) throw new ServiceError('node-not-ready', 'the agent is starting');
    const waitEnd = this.waits.signal(disconnected);
    const limits = (): { signal: AbortSignal; timeoutMs: number } => ({
      signal: waitEnd.signal,
      timeoutMs: Math.max(1, Math.ceil(this.waits.remainingMs(deadlineMs))),
    });
    return this.waits
      .runAsWaiter(async () => {
        await view.atLeast(requiredToken, limits());
        if (mode === 'linearizable') await view.catchUp(limits());
        return view;
      })
      .catch((error: unknown) => {
        this.waits.throwIfEnded(disconnected);
        throw isConfmanError(error) ? refusalOf(error, mode, namespace) : error;
      })
      .finally(() => waitEnd.release());
  }

  /**
   * As `waitForSwitch`, for a long poll that began at `sinceMs`. It ends early while other values are unfetched, because some libraries poll their
   * paths one after another, as Spring Cloud Consul does.
   */
  async waitInLongPoll(sinceMs: number, deadlineMs: number, disconnected: AbortSignal): Promise<boolean> {
    return this.waitForSwitch(Math.min(deadlineMs, Math.max(sinceMs, this.delivery.unfetchedSinceMs()) + UNFETCHED_POLL_MS), disconnected);
  }

  /** Waits for the next switch, or the deadline. @returns false at once if that has passed */
  async waitForSwitch(deadlineMs: number, disconnected: AbortSignal): Promise<boolean> {
    const remainingMs = this.waits.remainingMs(deadlineMs);
    if (remainingMs === 0) return false;
    const [alarm, waitEnd] = [new Alarm(), this.waits.signal(disconnected)];
    this.#alarms.add(alarm);
    try {
      await this.waits.runAsWaiter(async () => alarm.sleep(Math.ceil(remainingMs), waitEnd.signal));
    } finally {
      this.#alarms.delete(alarm);
      waitEnd.release();
    }
    this.waits.throwIfEnded(disconnected);
    return true;
  }
}

/** The cluster's verdict on a token is passed on. Its other errors concern the agent, and would mislead the application. */
function refusalOf(error: ConfmanError, mode: ConsistencyMode, namespace: string): ServiceError {
  const { problem, cause } = error;
  // The token contradicts a position that the client has seen.
  if (cause instanceof TokenError && cause.kind === 'conflict') return new ServiceError('version-of-another-history', cause.message);
  if (problem !== null && TOKEN_PROBLEMS.has(problem.code)) {
    const { type: _type, title: _title, status: _status, instance: _instance, retryable: _retryable, code, detail, ...extras } = problem;
    return new ServiceError(code, detail, extras);
  }
  const [code, what] =
    mode === 'linearizable' ? (['read-index-timeout', 'confirm'] as const) : (['version-not-reached', 'reach that version of'] as const);
  return new ServiceError(code, `the agent could not ${what} ${namespace}: ${explain(error).replace(/\n.*/s, '')}`, { retryAfterMs: 1000 });
}
