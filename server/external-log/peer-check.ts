/**
 * Compares this node's store with what the other nodes have seen in theirs (rule L11). They differ if a standby was promoted without the
 * newest entries, while the old primary keeps running, or while an address moves to a copy of the database.
 *
 * An end of the log is compared only with reports that arrived before it was requested. A peer that is merely ahead is then no conflict.
 */
import type { LogPosition } from '../../lib/contract/model.ts';
import type { Logger, Runtime } from '../node/runtime.ts';
import type { FetchedLog } from './fetched-log.ts';
import { formatPosition, lacksEntry } from './log-regression.ts';
import { isOtherSystem, isPromotedAfter, type ServerIdentity } from './server-identity.ts';
import type { LogHead, MissingEntry } from './types.ts';

const ROUND_MS = 1_000;
/** Time for which the last report of a silent node counts. */
const REPORT_MS = 5_000;

/** Position up to which a node has read the log, and its server, if that responds. */
export interface PeerReport extends LogPosition, ServerIdentity {
  /** Last entry that its store has confirmed. Later ones were never acknowledged by this node. */
  readonly confirmed: LogPosition;
  /** Whether its server refuses writes. */
  readonly isRefused: boolean;
  /** Entries that it has found on its server: the last one there, and the last confirmed one of each peer. */
  readonly holds: readonly LogPosition[];
}

/** Responses by node; null from a node that has no state in service. */
export type PeerResponses = ReadonlyMap<string, PeerReport | null>;

interface ReceivedReport extends PeerReport {
  readonly node: string;
  readonly atMs: number;
}

/** What was known of the peers when an end of the log was requested. */
export interface PeerEvidence {
  readonly reports: readonly ReceivedReport[];
  /** Epoch in which the last complete round began; null if there was none. */
  readonly epoch: number | null;
}

export interface PeerCheckOptions {
  readonly self: string;
  readonly runtime: Runtime;
  readonly logger: Logger;
  readonly log: Pick<FetchedLog, 'position' | 'termAt'>;
  readonly confirmedIndex: () => number;
  /** Exchanges reports with the connected nodes. @returns null while a starting node still connects to them */
  readonly exchange: (own: PeerReport) => Promise<PeerResponses | null>;
  /** Asks the store for the end of the log. */
  readonly poll: () => void;
  readonly missing: (entry: MissingEntry) => void;
}

export class PeerCheck {
  readonly #options: PeerCheckOptions;
  #evidence: PeerEvidence = { reports: [], epoch: null };
  /** Last response of the store; null if the last request failed. */
  #head: LogHead | null = null;
  /** Epoch in which no reachable node has read more than the store holds. */
  #provenEpoch: number | null = null;
  /** Server of the last response. */
  #server: ServerIdentity = {};
  /** Server that was last compared with the peers, which have heard of it in that round; null before the first round. */
  #compared: ServerIdentity | null = null;
  /** Entries that the last comparison has found in the store; null before the first one. */
  #found: { readonly head: LogHead; readonly entries: readonly LogPosition[] } | null = null;
  #conflict: string | null = null;
  #isInRound = false;
  #nextRoundMs = Number.NEGATIVE_INFINITY;

  constructor(options: PeerCheckOptions) {
    this.#options = options;
  }

  get evidence(): PeerEvidence {
    return this.#evidence;
  }

  /** How a store that responds contradicts a peer, in words; null if it does not. */
  get conflict(): string | null {
    return this.#head === null ? null : this.#conflict;
  }

  /** Whether this node's server may be obsolete: a peer uses one that was promoted after it, or one of another system. */
  get isDisputed(): boolean {
    return this.#dispute(this.#evidence) !== null;
  }

  /** A peer at the server to which the database has moved: that one accepts writes and has all entries of this one, which refuses them. */
  get movedPeer(): string | null {
    const head = this.#head;
    if (head?.refusal === undefined) return null;
    const hasAll = ({ holds }: PeerReport): boolean =>
      [head, confirmedEntry({ ...this.ownReport(), node: this.#options.self })].every((own) =>
        holds.some(({ term, index }) => term === own.term && index >= own.index),
      );
    // A copy may have the same system identifier.
    const hasMoved = (report: PeerReport): boolean =>
      (head.isRevoked === true || isOtherSystem(report, head)) && !report.isRefused && hasAll(report);
    const { reports } = this.#evidence;
    if (reports.some((report) => isPromotedAfter(report, head) && !hasMoved(report))) return null;
    return reports.find(hasMoved)?.node ?? null;
  }

  /** Whether the store was compared with the peers, and none contradicts it. After a move, they must first stop reading at the old system. */
  get agrees(): boolean {
    return this.#compared !== null && !isOtherSystem(this.#compared, this.#server) && this.#conflict === null && !this.isDisputed;
  }

  /** Whether the log may continue on another server, among peers that are out of sight from this one. */
  get mayBeLeft(): boolean {
    return this.#head !== null && mayBeLeft(this.#head);
  }

  /** Whether an end of the log, by default the last one, shows what is current. Linearizable reads and freshness both depend on that. */
  vouchesFor(head: LogHead | null = this.#head): boolean {
    return head !== null && !mayBeLeft(head) && this.#isProven(head);
  }

  /** A server that has taken over needs a new round first. */
  #isProven({ epoch }: LogHead): boolean {
    return epoch === this.#provenEpoch && this.agrees;
  }

  ownReport(): PeerReport {
    const { log, confirmedIndex } = this.#options;
    const index = confirmedIndex();
    const { system, timeline, refusal } = this.#head ?? {};
    const server = { system, timeline, isRefused: refusal !== undefined, holds: this.#heldEntries() };
    return { ...log.position, confirmed: { term: log.termAt(index) ?? log.position.term, index }, ...server };
  }

  #heldEntries(): readonly LogPosition[] {
    const [head, found] = [this.#head, this.#found];
    if (head === null || found === null || this.#conflict !== null) return [];
    return head.epoch === found.head.epoch && head.index >= found.head.index ? found.entries : [];
  }

  receive(node: string, report: PeerReport | null): void {
    const others = this.#evidence.reports.filter((each) => each.node !== node);
    const reports = report === null ? others : [...others, { ...report, node, atMs: this.#options.runtime.monotonicMs() }];
    this.#evidence = { ...this.#evidence, reports };
  }

  tick(): void {
    if (this.#head?.epoch !== this.#provenEpoch || this.#options.runtime.monotonicMs() >= this.#nextRoundMs) void this.#runRound();
  }

  /** Asks the peers now. @returns the highest index that any of them has read */
  async furthestIndex(): Promise<number> {
    const { exchange, runtime } = this.#options;
    const [epoch, startedMs] = [this.#head?.epoch ?? null, runtime.monotonicMs()];
    const responses = await exchange(this.ownReport());
    if (responses === null) return Number.POSITIVE_INFINITY;
    for (const [node, report] of responses) this.receive(node, report);
    // A silent node cannot write unconfirmed entries again, so nobody waits for those.
    const reports = this.#evidence.reports
      .filter(({ atMs }) => startedMs - atMs < REPORT_MS)
      .map((report) => (responses.has(report.node) ? report : { ...report, ...report.confirmed }));
    this.#evidence = { reports, epoch };
    return Math.max(0, ...reports.map(({ index }) => index));
  }

  async #runRound(): Promise<void> {
    const head = this.#head;
    if (this.#isInRound || head === null) return;
    this.#isInRound = true;
    await this.furthestIndex();
    this.#isInRound = false;
    this.#nextRoundMs = this.#options.runtime.monotonicMs() + ROUND_MS;
    if (!this.#isProven(head)) this.#options.poll();
  }

  /** Takes note of a response of the store, or of a failure. */
  observe(head: LogHead | null, evidence: PeerEvidence): void {
    const isNewEpoch = head?.epoch !== this.#head?.epoch;
    this.#head = head;
    this.#server = head ?? this.#server;
    if (isNewEpoch) void this.#runRound();
    const dispute = this.#dispute(evidence);
    if (head === null || dispute === null) return;
    this.#setConflict(dispute);
    // This server may be the one that survives, so it gets the notes. Its log is not read, and only its end can be compared.
    const own = { ...this.ownReport(), node: this.#options.self };
    for (const entry of [own, ...evidence.reports].map(confirmedEntry))
      if (entry.index > head.index || entry.term > head.term || this.#isContradicted(head, entry)) this.#options.missing(entry);
  }

  /** Whether the store has another entry at an index, as far as this node has read the store's history. */
  #isContradicted(head: LogHead, entry: LogPosition): boolean {
    const { log } = this.#options;
    return log.termAt(head.index) === head.term && lacksEntry(log, head.index, entry);
  }

  /** Compares an end of the log, up to which this node has read, with the reports of the peers. */
  compare(head: LogHead, { reports, epoch }: PeerEvidence): void {
    if (this.isDisputed) return;
    const missing = reports.map(confirmedEntry).filter((entry) => lacksEntry(this.#options.log, head.index, entry));
    for (const entry of missing) this.#options.missing(entry);
    const entries = [head, ...reports.map(confirmedEntry)].map(({ term, index }) => ({ term, index }));
    this.#found = { head, entries: entries.filter(({ term, index }) => index <= head.index && this.#options.log.termAt(index) === term) };
    const [first] = missing;
    this.#setConflict(first === undefined ? null : `it lacks the entry ${formatPosition(first)}, which ${first.node} has read`);
    if (epoch !== head.epoch) return;
    this.#compared = head;
    if (reports.every(({ index }) => index <= head.index)) this.#provenEpoch = epoch;
  }

  /** Why a peer's server puts this node's in doubt; null if none does. */
  #dispute({ reports }: PeerEvidence): string | null {
    const own: ServerIdentity = this.#head ?? {};
    const newer = reports.find((report) => isPromotedAfter(report, own));
    if (newer !== undefined)
      return `it is a replaced primary on timeline ${own.timeline}, and ${newer.node} uses timeline ${newer.timeline}`;
    // A server that refuses writes yields to one that accepts them, so that nodes can change over one by one.
    const other = reports.find((report) => isOtherSystem(report, own) && (!report.isRefused || this.#head?.refusal !== undefined));
    return other === undefined
      ? null
      : `its system identifier is ${own.system}, and ${other.node} uses another server, with ${other.system}`;
  }

  #setConflict(detail: string | null): void {
    if (this.#conflict === null && detail !== null) this.#options.logger('error', 'store-went-back', { detail });
    if (this.#conflict !== null && detail === null) this.#options.logger('info', 'store-is-back');
    this.#conflict = detail;
  }
}

function mayBeLeft({ isRevoked, hasRival }: LogHead): boolean {
  return isRevoked === true || hasRival === true;
}

function confirmedEntry({ node, confirmed }: PeerReport & { readonly node: string }): MissingEntry {
  return { node, ...confirmed };
}
