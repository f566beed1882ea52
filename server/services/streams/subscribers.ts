/** Subscribers that follow namespaces on this node: by their open streams and their own reports. Kept in memory, never in the log. */
import { matchesPattern } from '../../../lib/contract/patterns.ts';
import { type Token, TokenError, formatToken, mergeTokens, parseToken } from '../../../lib/contract/token.ts';
import type { Rejection, ReportReaderRequest, ReportedRunning } from '../../../lib/contract/schemas/readers.ts';
import type { MonotonicMs, WallMs } from '../../clock/clock.ts';
import type { Sources } from '../settings.ts';
import { type PathSubject, type Scope, type Subject, concerns, folderOf, topicsConcerning, topicsOf } from './subjects.ts';
import { SubscriberChanges } from './subscriber-changes.ts';

/** How long a subscriber stays in the list after its stream has ended, so that a rolling update does not look like a failure. */
const DISCONNECTED_MS = 30_000;
/** Maximum number of subscribers in the list. Beyond that, those that have been disconnected longest are dropped early. */
const ROWS_MAX = 20_000;
/** Maximum number of confirmations kept per subscriber: its first ones and its latest. They date the revision that it runs. */
const REPORTS_MAX = 16;
/** Maximum number of characters of key patterns kept per list. A longer list counts as all keys. */
const PATTERN_CHARS_MAX = 4096;

/** A version that a subscriber has confirmed, and the wall time at which it first did. */
export interface Confirmation {
  readonly state: Token;
  readonly atMs: number;
}

/** One subscriber and what it follows. */
interface Row {
  readonly id: string;
  readonly name: string;
  readonly follows: Subject;
  open: number;
  /** Open streams, whose tokens may be newer than the version recorded as sent. */
  streams: Set<StreamTracker> | null;
  told: Token;
  has: Token;
  reports: Confirmation[];
  reportedAtMs: number | null;
  /** Patterns of the keys that the subscriber uses; null for all. */
  keys: readonly string[] | null;
  /** Keys that the subscriber still uses at an older version. */
  pinned: { readonly state: Token; readonly keys: readonly string[] | null } | null;
  /** Published versions that the subscriber cannot use, according to its latest report. */
  rejected: Rejection | undefined;
  /** What the program has, if its latest report says so. Unlike `has`, it can go back. */
  running: ReportedRunning | undefined;
  /** Last response to a blocking query: its index, and the state that it was read from; null if there was none. */
  lastResponse: { readonly index: number; readonly state: Token } | null;
  /** Whether a read was refused for lack of the reveal permission since the last stream began. */
  isRefused: boolean;
  seenAtMs: number;
}

/** An open stream. Its token is only parsed when somebody asks for the list, or when it ends. */
export interface StreamTracker {
  readonly token: string | null;
  /** The consumer for which it resolves inherited values; undefined if it takes own entries only. */
  readonly consumer: string | undefined;
  /** The id of the process, if it is an instance. */
  readonly process: string | undefined;
  /** Records that everything up to a token was sent. */
  sent(token: string): void;
  end(): void;
}

/** Functions with which a running blocking query reports on its subscriber. */
export interface PollTracker {
  /** Records that the subscriber has everything in this state. */
  has(state: Token): void;
  /** Records that a response is sent. The subscriber's next query will contain `index` if the response arrives. */
  sent(index: number, state: Token): void;
  end(): void;
}

export interface KnownSubscriber {
  readonly name: string;
  readonly told: Token;
  readonly has: Token;
  /** Oldest first. */
  readonly reports: readonly Confirmation[];
  readonly reportedAtMs: number | null;
  readonly connected: boolean;
  /** The ids of the connected instances that have this name. */
  readonly processes?: readonly string[] | undefined;
  /** Number of its Consul blocking queries, at least 1 if it makes any; 0 for a watcher. */
  readonly pollers?: number | undefined;
  /** Whether it is disconnected because it may not read a restricted key. */
  readonly lockedOut?: boolean | undefined;
  readonly rejected?: Rejection | undefined;
  readonly running?: ReportedRunning | undefined;
  /** Whether it has reported that it does not use the key. */
  readonly unaffected: boolean;
}

type Usage = Pick<ReportReaderRequest, 'keys' | 'pinned' | 'rejected' | 'fallback'> & Pick<KnownSubscriber, 'running'>;

export class Subscribers {
  static readonly #Stream = class implements StreamTracker {
    token: string | null = null;
    readonly consumer: string | undefined;
    readonly process: string | undefined;
    readonly #subscribers: Subscribers;
    readonly #ensureRow: Row;

    constructor(subscribers: Subscribers, row: Row, consumer: string | undefined, process: string | undefined) {
      this.process = process;
      this.consumer = consumer;
      this.#subscribers = subscribers;
      this.#ensureRow = row;
    }

    sent(token: string): void {
      if (token !== this.token) this.#subscribers.changes.record(null);
      this.token = token;
    }

    end(): void {
      const [subscribers, row] = [this.#subscribers, this.#ensureRow];
      row.told = sentTokenOf(row.told, [this]);
      row.streams?.delete(this);
      subscribers.#recordChange(row);
      subscribers.#close(row);
    }
  };

  readonly #monotonicMs: () => MonotonicMs;
  readonly #wallMs: () => WallMs;
  readonly #rows = new Map<string, Row>();
  readonly #byTopic = new Map<string, Set<Row>>();
  /** Rows without an open stream or query, the one that was seen longest ago first. */
  readonly #disconnected = new Set<Row>();
  readonly changes: SubscriberChanges;

  /** @param startId random text that distinguishes this process from earlier ones */
  constructor({ monotonicMs, wallMs }: Pick<Sources, 'monotonicMs' | 'wallMs'>, startId: string) {
    this.#wallMs = wallMs;
    this.#monotonicMs = monotonicMs;
    this.changes = new SubscriberChanges(startId);
  }

  /** Changes the revision, for what the lists of some namespaces show from other sources. */
  touch(namespaces: readonly string[]): void {
    for (const namespace of namespaces) this.changes.record(namespace);
  }

  /** Text that changes whenever the list may have changed. */
  get revision(): string {
    this.#evictDisconnected();
    return this.changes.revision;
  }

  /** Records that a stream has begun. */
  follow(name: string, { namespace, subtree, prefix = '' }: Scope, consumer?: string, process?: string): StreamTracker {
    const row = this.#open(name, { namespace, subtree, prefix });
    const stream = new Subscribers.#Stream(this, row, consumer, process);
    row.isRefused = false;
    (row.streams ??= new Set()).add(stream);
    this.#recordChange(row);
    return stream;
  }

  /** Records that a subscriber may not read a restricted key of a namespace. */
  recordRefusal(name: string, namespace: string): void {
    const row = this.#ensureRow(name, { namespace, subtree: false, prefix: '' });
    if (row.isRefused || row.open > 0) return;
    row.isRefused = true;
    this.#recordChange(row);
  }

  /**
   * Records that a subscriber uses a namespace as it was at a version. With `0:0`, it has started and confirms nothing yet.
   *
   * @throws TokenError if the text is no version
   */
  report(
    name: string,
    namespace: string,
    version: string,
    { keys, pinned, rejected, fallback, running = fallback && { version, pinned: pinned?.version } }: Usage = {},
  ): void {
    const state = parseToken(version).filter(({ index }) => index > 0n);
    const older = pinned === undefined ? null : { state: parseToken(pinned.version), keys: normalizePatterns(pinned.keys) };
    for (const text of [rejected?.first, rejected?.last, running?.version, running?.pinned]) if (text !== undefined) parseToken(text);
    const row = this.#ensureRow(name, { namespace, subtree: false, prefix: '' });
    if (JSON.stringify([rejected, running]) !== JSON.stringify([row.rejected, row.running])) this.#recordChange(row);
    [row.keys, row.pinned, row.rejected, row.running] = [normalizePatterns(keys), older, rejected, running];
    if (state.length === 0 && (row.has.length > 0 || row.reports.length === 0)) {
      [row.has, row.reports] = [[], [{ state, atMs: this.#wallMs() }]];
      this.#recordChange(row);
    }
    this.#advance(row, 'has', state);
  }

  /**
   * Records that a blocking query has begun.
   *
   * @param index index in the query. If the last response had the same index, the subscriber has received it
   */
  poll(name: string, { path, isPrefix }: PathSubject, index: number): PollTracker {
    const row = this.#open(name, { path, isPrefix });
    if (row.lastResponse?.index === index) this.#advance(row, 'has', row.lastResponse.state);
    return {
      has: (state) => this.#advance(row, 'has', state),
      sent: (next, state) => {
        row.lastResponse = { index: next, state };
        this.#advance(row, 'told', state);
      },
      end: () => this.#close(row),
    };
  }

  /** Subscribers that follow a namespace, or one entry of it, each once. */
  followersOf(namespace: string, key: string | null = null): readonly KnownSubscriber[] {
    return mergeSubscribers(this.#rowsOf(namespace, key).map((row) => subscriberOf(row, key)));
  }

  /**
   * The connected subscribers of a namespace: the consumer of each stream that follows it as a source, and the names of those that do not
   * resolve.
   */
  layering(namespace: string): { readonly inheriting: readonly string[]; readonly ownOnly: readonly string[] } {
    const rows = this.#rowsOf(namespace, null).filter(({ open }) => open > 0);
    const consumersOf = ({ streams }: Row): readonly (string | undefined)[] =>
      streams === null ? [undefined] : Array.from(streams, ({ consumer }) => consumer);
    return {
      inheriting: rows.flatMap(consumersOf).flatMap((consumer) => (consumer === undefined || consumer === namespace ? [] : consumer)),
      ownOnly: rows.filter((row) => consumersOf(row).includes(undefined)).map(({ name }) => name),
    };
  }

  #rowsOf(namespace: string, key: string | null): readonly Row[] {
    this.#evictDisconnected();
    const topics = topicsConcerning(namespace);
    const rows = new Set(topics.flatMap((topic) => [...(this.#byTopic.get(topic) ?? [])]));
    return [...rows].filter(({ follows }) => concerns(follows, namespace, key));
  }

  #recordChange({ follows }: Row): void {
    this.changes.record('path' in follows ? folderOf(follows) : (follows.namespace ?? ''));
  }

  #open(name: string, follows: Subject): Row {
    const row = this.#ensureRow(name, follows);
    row.open++;
    this.#disconnected.delete(row);
    return row;
  }

  #close(row: Row): void {
    row.open--;
    this.#markSeen(row);
  }

  #markSeen(row: Row): void {
    row.seenAtMs = this.#monotonicMs();
    this.#disconnected.delete(row);
    if (row.open === 0) this.#disconnected.add(row);
  }

  #ensureRow(name: string, follows: Subject): Row {
    const id = JSON.stringify([name, follows]);
    let row = this.#rows.get(id);
    if (row === undefined) {
      this.#evictDisconnected();
      row = {
        id,
        name,
        follows,
        open: 0,
        streams: null,
        told: [],
        has: [],
        reports: [],
        reportedAtMs: null,
        keys: null,
        pinned: null,
        rejected: undefined,
        running: undefined,
        lastResponse: null,
        isRefused: false,
        seenAtMs: 0,
      };
      this.#rows.set(id, row);
      for (const topic of topicsOf(follows)) this.#byTopic.set(topic, (this.#byTopic.get(topic) ?? new Set<Row>()).add(row));
      this.#recordChange(row);
    }
    this.#markSeen(row);
    return row;
  }

  #advance(row: Row, field: 'told' | 'has', state: Token): void {
    if (field === 'has') row.reportedAtMs = this.#wallMs();
    const before = row[field];
    const after = merge(before, state);
    if (formatToken(after) === formatToken(before)) return;
    row[field] = after;
    if (field === 'has' && row.reports.push({ state: after, atMs: this.#wallMs() }) > REPORTS_MAX) row.reports.splice(2, 1);
    this.#recordChange(row);
  }

  #evictDisconnected(): void {
    const nowMs = this.#monotonicMs();
    for (const row of this.#disconnected) {
      if (nowMs - row.seenAtMs < DISCONNECTED_MS && this.#rows.size <= ROWS_MAX) break;
      this.#disconnected.delete(row);
      this.#rows.delete(row.id);
      for (const topic of topicsOf(row.follows)) {
        const rows = this.#byTopic.get(topic);
        if (rows?.delete(row) === true && rows.size === 0) this.#byTopic.delete(topic);
      }
      this.#recordChange(row);
    }
  }
}

function sentTokenOf(sent: Token, streams: Iterable<StreamTracker>): Token {
  const tokens = new Set(Array.from(streams, ({ token }) => token));
  return [...tokens].reduce((all, token) => (token === null ? all : merge(all, parseToken(token))), sent);
}

/** In reports, `*` also matches slashes. */
function normalizePatterns(patterns: readonly string[] | undefined): readonly string[] | null {
  return patterns === undefined || patterns.join().length > PATTERN_CHARS_MAX
    ? null
    : patterns.map((pattern) => pattern.replaceAll(/\*+/g, '**'));
}

function subscriberOf(row: Row, key: string | null): KnownSubscriber {
  const { name, has, reports, reportedAtMs, open, keys, pinned } = row;
  const told = sentTokenOf(row.told, row.streams ?? []);
  const pollers = 'path' in row.follows ? Math.max(1, open) : 0;
  const matches = (patterns: readonly string[] | null): boolean =>
    key === null || patterns === null || patterns.some((pattern) => matchesPattern(pattern, key));
  const used = pinned !== null && matches(pinned.keys) ? pinned.state : has;
  return {
    name,
    told,
    has: used,
    reports,
    reportedAtMs,
    connected: open > 0,
    processes: [...new Set(Array.from(row.streams ?? [], ({ process }) => process ?? []).flat())],
    pollers,
    rejected: row.rejected,
    running: row.running,
    unaffected: !matches(keys),
    lockedOut: row.isRefused && open === 0,
  };
}

/** The later of two tokens. After a restore, positions in the old history no longer count. */
function merge(before: Token, after: Token): Token {
  try {
    return mergeTokens(before, after);
  } catch (error) {
    if (!(error instanceof TokenError)) throw error;
    return after;
  }
}

function mergeSubscriber(a: KnownSubscriber, b: KnownSubscriber): KnownSubscriber {
  const { name, reportedAtMs, unaffected, rejected, running } = (a.reportedAtMs ?? -1) >= (b.reportedAtMs ?? -1) ? a : b;
  const reports = [...a.reports, ...b.reports].toSorted((x, y) => x.atMs - y.atMs);
  reports.splice(2, reports.length - REPORTS_MAX);
  const connected = a.connected || b.connected;
  const lockedOut = !connected && (a.lockedOut === true || b.lockedOut === true);
  const pollers = Math.max(a.pollers ?? 0, b.pollers ?? 0);
  return {
    name,
    told: merge(a.told, b.told),
    has: merge(a.has, b.has),
    reports,
    reportedAtMs,
    connected,
    processes: [...new Set([...(a.processes ?? []), ...(b.processes ?? [])])],
    pollers,
    unaffected,
    lockedOut,
    rejected,
    running,
  };
}

/** Merges subscribers of the same name, on whatever nodes and streams they are. */
export function mergeSubscribers(subscribers: readonly KnownSubscriber[]): readonly KnownSubscriber[] {
  const byName = new Map<string, KnownSubscriber>();
  for (const subscriber of subscribers) {
    const known = byName.get(subscriber.name);
    byName.set(subscriber.name, known === undefined ? subscriber : mergeSubscriber(known, subscriber));
  }
  return [...byName.values()];
}
