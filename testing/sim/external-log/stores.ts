/**
 * The store that a simulated cluster keeps its log in, and how it fails: answers that never come, appends that arrive late or twice,
 * primaries that are replaced by a standby without the newest records, and old ones that go on answering.
 */
import { createHash } from 'node:crypto';
import type { LogPosition } from '../../../lib/contract/model.ts';
import { assert } from '../../../lib/kernel/assert.ts';
import { type Candidate, chooseServer } from '../../../server/external-log/postgres/choose-server.ts';
import { MemoryLog } from '../../../server/external-log/testing/memory-log.ts';
import { decodeRecord } from '../../../server/external-log/record.ts';
import { historyId } from '../../../server/external-log/succession.ts';
import {
  type AppendResult,
  type LogIdentity,
  type LogRecord,
  type ExternalLog,
  StoreUnreachableError,
} from '../../../server/external-log/types.ts';
import type { Random } from '../random.ts';
import type { Lifeline, Scheduler } from '../scheduler.ts';

export interface StoreConditions {
  /** Share of the calls that never arrive, of the appends that arrive late, and of the responses that are lost. */
  readonly lostRequests: number;
  readonly late: number;
  readonly lostResponses: number;
  /**
   * Part of the appends that end in the middle: the record can be read, but no standby has it, and it was not acknowledged. A database may
   * come back from a crash like that.
   */
  readonly unreplicated: number;
  readonly delayMsMax: number;
}

export const CALM_STORE: StoreConditions = { lostRequests: 0, late: 0, lostResponses: 0, unreplicated: 0, delayMsMax: 3 };

/** The driver of a node gives up a call after so long. */
const TIMEOUT_MS = 400;
const LATE_MS_MAX = 2_000;
/** Longest time until a node talks to the new primary. */
const FIND_MS_MAX = 900;

/** What every term and index was ever seen to name, in any store and any history. */
class EntryDigests {
  readonly #digests = new Map<string, string>();

  learn(record: LogRecord): void {
    for (const [offset, data] of decodeRecord(record).entries.entries()) {
      const name = `${record.term}:${record.first + offset}`;
      const digest = createHash('sha1').update(data).digest('base64');
      const known = this.#digests.get(name) ?? digest;
      assert(known === digest, () => `${name} names two entries`);
      this.#digests.set(name, digest);
    }
  }
}

export class Stores {
  conditions = CALM_STORE;
  /** Nodes that cannot reach any store. */
  readonly isolated = new Set<string>();
  /** Nodes that find no new primary until everything is healed. */
  readonly pinned = new Set<string>();
  readonly #scheduler: Scheduler;
  readonly #random: Random;
  readonly #digests = new EntryDigests();
  /** Whom each node talks to. */
  readonly #connectedTo = new Map<string, MemoryLog>();
  #primary: MemoryLog;
  /** Old primaries that answer nobody any more. */
  readonly #fenced = new Set<MemoryLog>();
  /** How many of its newest records the primary has alone. */
  #unreplicatedRecords = 0;
  failovers = 0;
  /** Servers that the address has led to before a move. They keep running. */
  readonly #left: MemoryLog[] = [];
  /** Every server that a node has reached. Its index stands for its start time. */
  readonly #instances: MemoryLog[] = [];
  /** The log that `replaceLog` has ended. Every server keeps it. */
  #replaced: { readonly log: MemoryLog; readonly history: string } | null = null;

  readonly #failed: (error: unknown) => void;

  constructor(scheduler: Scheduler, random: Random, failed: (error: unknown) => void) {
    this.#scheduler = scheduler;
    this.#random = random;
    this.#failed = failed;
    this.#primary = new MemoryLog(() => scheduler.nowMs);
  }

  get primary(): MemoryLog {
    return this.#primary;
  }

  /**
   * Promotes a standby. Nodes find it one after the other.
   *
   * @param missing records that it lacks; null: none that were acknowledged, and the old primary answers nobody any more
   */
  failOver(missing: number | null): void {
    const old = this.#primary;
    if (missing === null) this.#fenced.add(old);
    this.#primary = old.copy(missing ?? this.#unreplicatedRecords);
    this.#unreplicatedRecords = 0;
    this.failovers += 1;
    this.#announce();
  }

  /** Points the address at a new system, restored from a dump that lacks the newest records. The old server keeps accepting writes. */
  move(missing: number): void {
    this.#left.push(this.#primary);
    this.#primary = this.#primary.copy(missing, { system: `moved ${this.#left.length}`, epoch: 1000 * this.#left.length });
    this.#unreplicatedRecords = 0;
    this.#announce();
  }

  /** Points the address at the server of before the last move. */
  moveBack(): void {
    const server = this.#left.at(-1);
    if (server === undefined) return;
    this.#left.push(this.#primary);
    this.#primary = server;
    this.#unreplicatedRecords = 0;
    this.#announce();
  }

  /** Keeps a node at a server. */
  pin(node: string, server: MemoryLog): void {
    this.pinned.add(node);
    this.#connectedTo.set(node, server);
  }

  #announce(): void {
    for (const node of this.#connectedTo.keys()) this.#scheduler.after(this.#random.between(0, FIND_MS_MAX), null, () => this.#find(node));
  }

  /** Puts an empty store in the place of the one that there was. */
  replace(): void {
    this.#primary = new MemoryLog(() => this.#scheduler.nowMs);
    for (const node of this.#connectedTo.keys()) if (!this.pinned.has(node)) this.#connectedTo.set(node, this.#primary);
  }

  /** Ends the log, and begins another one with its name on the same server. */
  replaceLog(old: LogIdentity, identity: LogIdentity, anchor: LogPosition): void {
    const log = this.#primary;
    this.#replaced = { log, history: historyId(old) };
    this.#primary = log.replace(identity, anchor);
    this.#unreplicatedRecords = 0;
    for (const [node, server] of this.#connectedTo) if (server === log) this.#connectedTo.set(node, this.#primary);
  }

  /** A node resolves the address again, and decides as it does with PostgreSQL. */
  #find(node: string): void {
    const current = this.#connectedTo.get(node);
    if (current === undefined || this.pinned.has(node)) return;
    const { server } = chooseServer([this.#candidate(this.#primary)], this.#candidate(current), !this.#fenced.has(current));
    this.#connectedTo.set(node, server?.log ?? current);
  }

  #candidate(log: MemoryLog): Candidate & { readonly log: MemoryLog } {
    if (!this.#instances.includes(log)) this.#instances.push(log);
    return { ...log.server, log, address: 'store', instance: String(this.#instances.indexOf(log)), hasLog: true, isWritable: true };
  }

  heal(): void {
    this.conditions = CALM_STORE;
    this.isolated.clear();
    this.pinned.clear();
    for (const node of this.#connectedTo.keys()) this.#find(node);
  }

  #after(ms: number, lifeline: Lifeline | null): Promise<void> {
    return new Promise((resolve) => {
      this.#scheduler.after(ms, lifeline, resolve);
    });
  }

  /** The log as one process sees it. */
  connect(node: string, lifeline: Lifeline): ExternalLog {
    if (!this.#connectedTo.has(node)) this.#connectedTo.set(node, this.#primary);
    const at = (): MemoryLog => this.#connectedTo.get(node) ?? this.#primary;
    let history: string | null = null;
    const followed = (server: MemoryLog): MemoryLog =>
      this.#replaced?.history === history && !this.#fenced.has(server) ? this.#replaced.log : server;
    const call = async <T>(request: (log: MemoryLog) => Promise<T>): Promise<T> => {
      const { lostRequests, lostResponses, delayMsMax } = this.conditions;
      const [isDelivered, hasResponse] = [!this.#random.chance(lostRequests), !this.#random.chance(lostResponses)];
      await this.#after(this.#random.between(0, delayMsMax), lifeline);
      const log = followed(at());
      if (isDelivered && hasResponse && !this.isolated.has(node) && !this.#fenced.has(log)) {
        const response = await request(log);
        await this.#after(this.#random.between(0, delayMsMax), lifeline);
        if (!this.isolated.has(node)) return response;
      }
      await this.#after(TIMEOUT_MS, lifeline);
      throw new StoreUnreachableError('no answer');
    };
    return {
      recordBytesMax: 4096,
      identity: () =>
        call(async () => {
          const identity = await at().identity();
          history = identity === null ? history : historyId(identity);
          return identity;
        }),
      names: () => call((log) => log.names()),
      create: (identity, anchor) => call((log) => log.create(identity, anchor)),
      head: () =>
        call((log) => {
          // It waits for the standby, and so for all that stands before it.
          if (log === this.#primary) this.#unreplicatedRecords = 0;
          return log.head();
        }),
      read: (from, recordsMax) => call((log) => log.read(from, Math.min(recordsMax, 3))),
      bytesAfter: (index) => call((log) => log.bytesAfter(index)),
      trim: (snapshot) => call((log) => log.trim(snapshot)),
      putPart: (snapshot, part, bytes) => call((log) => log.putPart(snapshot, part, bytes)),
      part: (snapshot, part) => call((log) => log.part(snapshot, part)),
      putSnapshot: (card) => call((log) => log.putSnapshot(card)),
      snapshots: () => call((log) => log.snapshots()),
      dropSnapshot: (id) => call((log) => log.dropSnapshot(id)),
      facts: () => call((log) => log.facts()),
      announce: (card) => call((log) => log.announce(card)),
      nodes: () => call((log) => log.nodes()),
      forget: (name) => call((log) => log.forget(name)),
      noteMissing: (entry) => call((log) => log.noteMissing(entry)),
      missing: () => call((log) => log.missing()),
      forgetMissing: (name) => call((log) => log.forgetMissing(name)),
      append: (after, record) => this.#append(node, lifeline, followed, after, record),
      close: () => Promise.resolve(),
    };
  }

  async #append(
    node: string,
    lifeline: Lifeline,
    followed: (server: MemoryLog) => MemoryLog,
    after: LogPosition,
    record: LogRecord,
  ): Promise<AppendResult> {
    const { lostRequests, late, lostResponses, unreplicated, delayMsMax } = this.conditions;
    const random = this.#random;
    const roll = random.next();
    const unknown: AppendResult = { kind: 'unknown', detail: 'no answer' };
    await this.#after(random.between(0, delayMsMax), lifeline);
    const log = this.#connectedTo.get(node) ?? this.#primary;
    if (roll < lostRequests || this.isolated.has(node)) {
      await this.#after(TIMEOUT_MS, lifeline);
      return unknown;
    }
    if (roll < lostRequests + late) {
      // A proxy or a slow connection may also bring it to the successor of the store that it was sent to.
      const isMoved = random.chance(0.3);
      this.#scheduler.after(
        random.between(0, LATE_MS_MAX),
        null,
        () => void this.#put(followed(isMoved ? this.#primary : log), after, record),
      );
      await this.#after(TIMEOUT_MS, lifeline);
      return unknown;
    }
    const isUnreplicated = roll >= 1 - unreplicated;
    const response = await this.#put(followed(log), after, record, isUnreplicated);
    await this.#after(random.between(0, delayMsMax), lifeline);
    if (roll >= lostRequests + late + lostResponses && !isUnreplicated && !this.isolated.has(node)) return response;
    await this.#after(TIMEOUT_MS, lifeline);
    return unknown;
  }

  async #put(log: MemoryLog, after: LogPosition, record: LogRecord, isUnreplicated = false): Promise<AppendResult> {
    if (this.#fenced.has(log)) return { kind: 'unknown', detail: 'it answers nobody any more' };
    const response = await log.append(after, record);
    if (response.kind !== 'appended') return response;
    try {
      this.#digests.learn(record);
    } catch (error) {
      this.#failed(error);
    }
    if (log === this.#primary) this.#unreplicatedRecords = isUnreplicated ? this.#unreplicatedRecords + 1 : 0;
    return response;
  }
}
