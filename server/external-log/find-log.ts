/** Finds the log that belongs to a node's state. Until then, and once that log was replaced, the store is treated as unreachable. */
import { DEFAULT_GROUP } from '../../lib/contract/token.ts';
import type { OpenedState, StateStorage } from '../node/snapshots/state-storage.ts';
import type { Logger } from '../node/runtime.ts';
import { StateCorruptionError } from '../state/errors.ts';
import type { ReplacedMark } from './node-options.ts';
import type { StoreHealth } from './store-health.ts';
import { hasReplaced, historyId, isUnfinished, LogReplacedError } from './succession.ts';
import { type LogIdentity, type ExternalLog, LogAbsentError, StoreUnreachableError } from './types.ts';

/** Time between two attempts to find the log. */
const POLL_MS = 500;

/** Advice for a node that has a state. A new, empty log would not be the one that its state belongs to. */
const NO_LOG_HELP =
  'Copy the database there, or point --log back, and check --cluster-name. Only if the database is lost, create a new log from a data directory with "confman log create --from".';
const OTHER_LOG_HELP =
  'Keep the data directory: point --log back or at a copy of the database, and check --cluster-name. Only if this log was made with "confman log create --from" after the old one was lost, start the node with an empty data directory.';
const UNFINISHED_HELP =
  'Wait for "confman log create --from" to end. If it has failed or was interrupted, repeat it. The node then starts by itself.';

export interface FinderOptions {
  readonly clusterName: string;
  readonly store: ExternalLog;
  readonly health: StoreHealth;
  readonly replacedMark: ReplacedMark;
  readonly logger: Logger;
  readonly pause: (ms: number) => Promise<void>;
  readonly signal: AbortSignal;
  /** Called when `detail` has changed. */
  readonly changed: () => void;
}

export class LogFinder {
  readonly #options: FinderOptions;
  /** The store. Its calls fail with `StoreUnreachableError` until the log is found. */
  readonly store: ExternalLog;
  /** Why the log has not been found; null once it has. */
  #obstacle: StoreUnreachableError | null = new StoreUnreachableError('the store has not responded yet');
  /** `historyId` of the node's state; null while it has none. */
  #history: string | null = null;

  constructor(options: FinderOptions) {
    this.#options = options;
    this.store = gatedStore(
      options,
      () => this.#obstacle,
      () => this.#giveUp(),
    );
  }

  /** Why this node has stopped serving for good; null unless its log was replaced. */
  get replacement(): LogReplacedError | null {
    return this.#obstacle instanceof LogReplacedError ? this.#obstacle : null;
  }

  /** Notes the replacement on the disk, so that it also holds after a restart during which the store is down. */
  #giveUp(): void {
    const { replacedMark, logger, changed } = this.#options;
    if (this.replacement !== null || this.#history === null) return;
    const error = new LogReplacedError();
    this.#obstacle = error;
    logger('error', 'log-replaced', { detail: error.message, help: error.help });
    changed();
    if (replacedMark.history !== this.#history) replacedMark.save(this.#history);
  }

  /** Takes note of the state that the node serves from now on. */
  adopt({ machine }: OpenedState): void {
    this.#history = historyId(machine.identity);
    if (this.#options.replacedMark.history === this.#history) this.#giveUp();
  }

  /** What an administrator can do about `detail`; null if there is no special advice. */
  get help(): string | null {
    return helpOf(this.#obstacle);
  }

  /** What the node is waiting for, in words; empty if nothing. */
  get detail(): string {
    return this.#obstacle?.message ?? '';
  }

  /**
   * Waits for the log that belongs to the state. A node without a state accepts any finished log. A node never creates one.
   *
   * @returns null if the node stops first, or its log was replaced
   */
  async find(state: OpenedState | null): Promise<LogIdentity | null> {
    const { pause, signal, changed, logger } = this.#options;
    while (!signal.aborted && this.replacement === null) {
      const before = this.#obstacle;
      const identity = await this.#poll(state);
      if (identity !== null) {
        this.#obstacle = null;
        return identity;
      }
      if (this.replacement !== null) break;
      const { help } = this;
      if (this.detail !== before?.message || help !== helpOf(before)) {
        const advice = help === null ? {} : { help };
        logger('warn', 'log-awaited', { detail: this.detail, ...advice });
        changed();
      }
      await pause(POLL_MS);
    }
    return null;
  }

  async #poll(state: OpenedState | null): Promise<LogIdentity | null> {
    const { store, clusterName } = this.#options;
    try {
      const identity = await store.identity();
      if (identity === null) this.#obstacle = noLogError(clusterName, await store.names(), state);
      else if (state === null ? !(await isUnfinished(store, identity)) : historyId(identity) === this.#history) return identity;
      else if (state === null)
        this.#obstacle = new LogAbsentError(`the log of "${clusterName}" is unfinished: it has no data yet`, UNFINISHED_HELP);
      else if (hasReplaced(identity, state.machine.identity)) this.#giveUp();
      else this.#obstacle = otherLogError(state);
    } catch (error) {
      if (!(error instanceof StoreUnreachableError)) throw error;
      this.#obstacle = new StoreUnreachableError(`the store cannot be reached: ${error.message}`);
    }
    return null;
  }
}

function helpOf(obstacle: StoreUnreachableError | null): string | null {
  return obstacle instanceof LogAbsentError ? obstacle.help : null;
}

/** The message is shown by the open health checks, so only the help names the logs of other clusters. */
function noLogError(clusterName: string, names: readonly string[], state: OpenedState | null): LogAbsentError {
  const noLog = `the store responds, but has no log of this cluster, "${clusterName}"`;
  const others = names.filter((name) => name !== clusterName).map((name) => `"${name}"`);
  const existing = others.length === 0 ? '' : `The store has the logs of ${others.join(', ')}. `;
  if (state !== null) return new LogAbsentError(noLog, `${existing}${NO_LOG_HELP}`);
  const create = `create it with "confman log create" and that --cluster-name`;
  if (others.length === 0) return new LogAbsentError(`${noLog}: ${create}`, 'If the cluster has data, check --log, or add --from.');
  return new LogAbsentError(
    `${noLog}. It has others, which the event log-awaited names: check cluster-name. Only for a new, empty cluster, ${create}`,
    `${existing}If one of them has the data of this cluster, start the node with that --cluster-name.`,
  );
}

function otherLogError({ machine }: OpenedState): LogAbsentError {
  const detail = `the store has the log of another cluster than the data directory, which is of ${machine.identity.clusterId}`;
  return new LogAbsentError(detail, OTHER_LOG_HELP);
}

/** Opens the state on this disk; null if there is none. A damaged state is set aside, because the log has everything that it held. */
export function openState(storage: StateStorage, logger: Logger): OpenedState | null {
  try {
    return storage.open(DEFAULT_GROUP);
  } catch (error) {
    if (!(error instanceof StateCorruptionError)) throw error;
    logger('error', 'state-set-aside', { group: DEFAULT_GROUP, reason: error.message });
    storage.setAside(DEFAULT_GROUP, { code: 'state-set-aside', text: error.message, applied: null });
    return null;
  }
}

/** Wraps the store, so that calls fail with `StoreUnreachableError` while there is an obstacle. */
function gatedStore({ store, health }: FinderOptions, obstacle: () => StoreUnreachableError | null, replaced: () => void): ExternalLog {
  const ifFound = <T>(request: () => Promise<T>): Promise<T> => {
    const error = obstacle();
    return error === null ? request() : Promise.reject(error);
  };
  const head = (): ReturnType<ExternalLog['head']> =>
    store.head().catch((error: unknown) => {
      if (error instanceof LogReplacedError) replaced();
      throw error;
    });
  const append: ExternalLog['append'] = (after, record) => {
    const detail = obstacle()?.message;
    return detail === undefined ? store.append(after, record) : Promise.resolve({ kind: 'refused', code: 'forbidden', detail });
  };
  return {
    recordBytesMax: store.recordBytesMax,
    identity: () => store.identity(),
    names: () => store.names(),
    create: (identity, anchor) => store.create(identity, anchor),
    head: () => health.observeHead(ifFound(head)),
    append: (after, record) => health.observeAppend(record.first, append(after, record)),
    read: (from, recordsMax) => ifFound(() => store.read(from, recordsMax)),
    bytesAfter: (index) => ifFound(() => store.bytesAfter(index)),
    trim: (snapshot) => ifFound(() => store.trim(snapshot)),
    putPart: (snapshot, part, bytes) => ifFound(() => store.putPart(snapshot, part, bytes)),
    part: (snapshot, part) => ifFound(() => store.part(snapshot, part)),
    putSnapshot: (descriptor) => ifFound(() => store.putSnapshot(descriptor)),
    snapshots: () => ifFound(() => store.snapshots()),
    dropSnapshot: (id) => ifFound(() => store.dropSnapshot(id)),
    facts: () => ifFound(() => store.facts()),
    announce: (descriptor) => ifFound(() => store.announce(descriptor)),
    nodes: () => ifFound(() => store.nodes()),
    forget: (name) => ifFound(() => store.forget(name)),
    noteMissing: (entry) => ifFound(() => store.noteMissing(entry)),
    missing: () => ifFound(() => store.missing()),
    forgetMissing: (node) => ifFound(() => store.forgetMissing(node)),
    close: () => store.close(),
  };
}
