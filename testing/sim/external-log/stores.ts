/**
 * The store that a simulated cluster keeps its log in, and how it fails: answers that never come, appends that arrive late or twice,
 * primaries that are replaced by a standby without the newest records, and old ones that go on answering.
 */
import { createHash } from 'node:crypto';
import type { LogPosition } from '../../../lib/contract/model.ts';
import { assert } from '../../../lib/kernel/assert.ts';
import { MemoryLog } from '../../../server/external-log/testing/memory-log.ts';
import { decodeRecord } from '../../../server/external-log/record.ts';
import { type Append, type LogRecord, type ExternalLog, StoreUnreachableError } from '../../../server/external-log/types.ts';
import type { Random } from '../random.ts';
import type { Lifeline, Scheduler } from '../scheduler.ts';

export interface StoreConditions {
  /** Share of the calls that never arrive, of the appends that arrive late, and of the responses that are lost. */
  readonly unheard: number;
  readonly late: number;
  readonly unanswered: number;
  /**
   * Part of the appends that end in the middle: the record can be read, but no standby has it, and it was not acknowledged. A database may
   * come back from a crash like that.
   */
  readonly soft: number;
  readonly delayMsMax: number;
}

export const CALM_STORE: StoreConditions = { unheard: 0, late: 0, unanswered: 0, soft: 0, delayMsMax: 3 };

/** The driver of a node gives up a call after so long. */
const TIMEOUT_MS = 400;
const LATE_MS_MAX = 2_000;
/** Longest time until a node talks to the new primary. */
const FIND_MS_MAX = 900;

/** What every term and index was ever seen to name, in any store and any history. */
class Names {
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
  readonly cut = new Set<string>();
  readonly #scheduler: Scheduler;
  readonly #random: Random;
  readonly #names = new Names();
  /** Whom each node talks to. */
  readonly #at = new Map<string, MemoryLog>();
  #primary: MemoryLog;
  /** Old primaries that answer nobody any more. */
  readonly #fenced = new Set<MemoryLog>();
  /** How many of its newest records the primary has alone. */
  #softRecords = 0;
  failovers = 0;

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
    this.#primary = old.copy(missing ?? this.#softRecords);
    this.#softRecords = 0;
    this.failovers += 1;
    for (const node of this.#at.keys()) this.#scheduler.after(this.#random.between(0, FIND_MS_MAX), null, () => this.#find(node));
  }

  /** Puts an empty store in the place of the one that there was. */
  replace(): void {
    this.#primary = new MemoryLog(() => this.#scheduler.nowMs);
    for (const node of this.#at.keys()) this.#find(node);
  }

  #find(node: string): void {
    this.#at.set(node, this.#primary);
  }

  heal(): void {
    this.conditions = CALM_STORE;
    this.cut.clear();
    for (const node of this.#at.keys()) this.#find(node);
  }

  #after(ms: number, lifeline: Lifeline | null): Promise<void> {
    return new Promise((resolve) => {
      this.#scheduler.after(ms, lifeline, resolve);
    });
  }

  /** The log as one process sees it. */
  connect(node: string, lifeline: Lifeline): ExternalLog {
    if (!this.#at.has(node)) this.#at.set(node, this.#primary);
    const at = (): MemoryLog => this.#at.get(node) ?? this.#primary;
    const ask = async <T>(question: (log: MemoryLog) => Promise<T>): Promise<T> => {
      const { unheard, unanswered, delayMsMax } = this.conditions;
      const [isHeard, isAnswered] = [!this.#random.chance(unheard), !this.#random.chance(unanswered)];
      await this.#after(this.#random.between(0, delayMsMax), lifeline);
      const log = at();
      if (isHeard && isAnswered && !this.cut.has(node) && !this.#fenced.has(log)) {
        const answer = await question(log);
        await this.#after(this.#random.between(0, delayMsMax), lifeline);
        if (!this.cut.has(node)) return answer;
      }
      await this.#after(TIMEOUT_MS, lifeline);
      throw new StoreUnreachableError('no answer');
    };
    return {
      recordBytesMax: 4096,
      identity: () => ask((log) => log.identity()),
      create: (identity, anchor) => ask((log) => log.create(identity, anchor)),
      head: () =>
        ask((log) => {
          // It waits for the standby, and so for all that stands before it.
          if (log === this.#primary) this.#softRecords = 0;
          return log.head();
        }),
      read: (from, recordsMax) => ask((log) => log.read(from, Math.min(recordsMax, 3))),
      bytesBehind: (index) => ask((log) => log.bytesBehind(index)),
      trim: (snapshot) => ask((log) => log.trim(snapshot)),
      putPart: (snapshot, part, bytes) => ask((log) => log.putPart(snapshot, part, bytes)),
      part: (snapshot, part) => ask((log) => log.part(snapshot, part)),
      putSnapshot: (card) => ask((log) => log.putSnapshot(card)),
      snapshots: () => ask((log) => log.snapshots()),
      dropSnapshot: (id) => ask((log) => log.dropSnapshot(id)),
      facts: () => ask((log) => log.facts()),
      announce: (card) => ask((log) => log.announce(card)),
      nodes: () => ask((log) => log.nodes()),
      forget: (name) => ask((log) => log.forget(name)),
      append: (after, record) => this.#append(node, lifeline, after, record),
      close: () => Promise.resolve(),
    };
  }

  async #append(node: string, lifeline: Lifeline, after: LogPosition, record: LogRecord): Promise<Append> {
    const { unheard, late, unanswered, soft, delayMsMax } = this.conditions;
    const random = this.#random;
    const fate = random.next();
    const unknown: Append = { kind: 'unknown', detail: 'no answer' };
    await this.#after(random.between(0, delayMsMax), lifeline);
    const log = this.#at.get(node) ?? this.#primary;
    if (fate < unheard || this.cut.has(node)) {
      await this.#after(TIMEOUT_MS, lifeline);
      return unknown;
    }
    if (fate < unheard + late) {
      // A proxy or a slow connection may also bring it to the successor of the store that it was sent to.
      const isMoved = random.chance(0.3);
      this.#scheduler.after(random.between(0, LATE_MS_MAX), null, () => void this.#put(isMoved ? this.#primary : log, after, record));
      await this.#after(TIMEOUT_MS, lifeline);
      return unknown;
    }
    const isSoft = fate >= 1 - soft;
    const answer = await this.#put(log, after, record, isSoft);
    await this.#after(random.between(0, delayMsMax), lifeline);
    if (fate >= unheard + late + unanswered && !isSoft && !this.cut.has(node)) return answer;
    await this.#after(TIMEOUT_MS, lifeline);
    return unknown;
  }

  async #put(log: MemoryLog, after: LogPosition, record: LogRecord, isSoft = false): Promise<Append> {
    if (this.#fenced.has(log)) return { kind: 'unknown', detail: 'it answers nobody any more' };
    const answer = await log.append(after, record);
    if (answer.kind !== 'appended') return answer;
    try {
      this.#names.learn(record);
    } catch (error) {
      this.#failed(error);
    }
    if (log === this.#primary) this.#softRecords = isSoft ? this.#softRecords + 1 : 0;
    return answer;
  }
}
