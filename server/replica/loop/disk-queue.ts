import type { GroupWrite, LogStore } from '../../log/types.ts';

interface QueuedWrite {
  readonly group: string;
  readonly number: number;
  readonly write: GroupWrite | null;
}

/** A write that comes from no core: the beginning or the end of a group's log. */
interface StandaloneWrite {
  readonly group: string;
  /** Returns the write, or null for none. Called when the append begins, so that it sees everything written before. */
  readonly write: () => GroupWrite | null;
  readonly done: () => void;
}

/**
 * Group commit: all writes that arrive while the disk is busy share the next append and its `fdatasync`. There is one append at a time, and
 * each group's writes keep their order.
 */
export class DiskQueue {
  readonly #log: LogStore;
  readonly #onPersisted: (group: string, number: number, count: number) => void;
  readonly #onFailed: (error: Error) => void;
  #queued: QueuedWrite[] = [];
  #standalone: StandaloneWrite[] = [];
  #isWriting = false;
  #wantsTrim = false;
  #counters = { appends: 0, entries: 0 };

  /**
   * @param onPersisted called when everything of the group up to `number` is durable, with the number of `Ready`s since the last call
   * @param onFailed called when the log accepts nothing more; the process has to end (rules D5, D6)
   */
  constructor(log: LogStore, onPersisted: (group: string, number: number, count: number) => void, onFailed: (error: Error) => void) {
    this.#log = log;
    this.#onPersisted = onPersisted;
    this.#onFailed = onFailed;
  }

  get counters(): Readonly<{ appends: number; entries: number }> {
    return this.#counters;
  }

  get idle(): boolean {
    return !this.#isWriting && this.#queued.length === 0 && this.#standalone.length === 0;
  }

  /** Queues a write. If `write` is null, nothing is written, but the confirmation still comes after those of earlier writes. */
  push(group: string, number: number, write: GroupWrite | null): void {
    this.#queued.push({ group, number, write });
  }

  /**
   * Makes one write durable for a group whose core does not run, together with the writes of other groups. Resolves when it is durable, and
   * never if the log fails.
   */
  writeStandalone(group: string, write: StandaloneWrite['write']): Promise<void> {
    return new Promise((resolve) => {
      this.#standalone.push({ group, write, done: resolve });
      this.start();
    });
  }

  /** Scrubs the log. Other writes share its appends. */
  async scrub(): Promise<void> {
    this.#log.scrub();
    while (this.#log.isScrubbing) await this.writeStandalone('', () => null);
    this.start();
  }

  /** Frees the space of compacted entries without waiting for further writes. */
  trim(): void {
    this.#wantsTrim = true;
    void this.writeStandalone('', () => null).then(() => this.start());
  }

  /** Drops the queued writes of a closed group. */
  forget(group: string): void {
    this.#queued = this.#queued.filter((item) => item.group !== group);
  }

  /** Starts an append with everything queued, unless one is under way. */
  start(): void {
    if (this.#isWriting || (this.#queued.length === 0 && this.#standalone.length === 0)) return;
    const items = this.#queued;
    const standalone = this.#standalone;
    [this.#queued, this.#standalone] = [[], []];
    const writes: GroupWrite[] = [];
    for (const { write } of items) if (write !== null) writes.push(write);
    for (const item of standalone) {
      const write = item.write();
      if (write !== null) writes.push(write);
    }
    const trim = this.#wantsTrim;
    this.#wantsTrim = false;
    if (writes.length === 0 && !trim && !this.#log.isScrubbing) {
      this.#confirm(items, standalone);
      return;
    }
    this.#isWriting = true;
    this.#counters.appends += 1;
    for (const write of writes) this.#counters.entries += write.entries?.length ?? 0;
    this.#log.append(
      writes,
      () => {
        this.#isWriting = false;
        this.#confirm(items, standalone);
        // Writes without a core wake no turn, so they are started here.
        if (this.#standalone.length > 0) this.start();
      },
      (error) => this.#onFailed(error),
      // The log may skip the sync for a commit index alone. Entries, snapshots, terms and votes are always synced.
      { sync: false, trim },
    );
  }

  #confirm(items: readonly QueuedWrite[], standalone: readonly StandaloneWrite[]): void {
    const last = new Map<string, { number: number; count: number }>();
    for (const { group, number } of items) last.set(group, { number, count: (last.get(group)?.count ?? 0) + 1 });
    for (const [group, { number, count }] of last) this.#onPersisted(group, number, count);
    for (const { done } of standalone) done();
  }
}
