/**
 * Removes rewritten and purged values from this node's files, whenever a state says that a scrub is due. The state is replaced by a fresh
 * copy, which has no free pages and gets a new search index; then the log is cleaned. Only the end is recorded, so a scrub that was
 * interrupted starts again.
 */
import type { ClusterStatus } from '../../../lib/contract/cluster.ts';
import type { NodeEncryption } from '../../../lib/contract/schemas/encryption.ts';
import { StateCorruptionError } from '../../state/errors.ts';
import type { NodeGroups } from '../node-groups.ts';
import type { FileStateStorage } from './file-state-storage.ts';
import { Shrinker, type ShrinkerOptions } from './shrinker.ts';

/** A log from which entries can be removed for good. */
export interface ScrubbedLog {
  /** Tries to drop a group's entries up to an index at which its state is durable. @returns what that waits for; null when it is done */
  dropThrough(group: string, index: number): Promise<string | null>;
  /** Deletes the files that hold dropped entries. */
  erase(): Promise<void>;
}

export interface ScrubberOptions extends ShrinkerOptions {
  readonly self: string;
  /** Null while the node is no member of a cluster. */
  readonly node: () => {
    readonly groups: Pick<NodeGroups, 'groups' | 'view' | 'machine' | 'quarantine'>;
    readonly log: ScrubbedLog;
  } | null;
  readonly storage: Pick<FileStateStorage, 'switchToFreshCopy' | 'removeStale' | 'scrubbedIndex' | 'markScrubbed'>;
  readonly status: () => Promise<ClusterStatus>;
}

interface DueScrub {
  readonly group: string;
  readonly index: number;
  readonly sizeBytes: number;
}

const ROUND_MS = 500;
/** Pause after a failure, because each attempt copies a whole state. */
const RETRY_MS = 10_000;

const mebibytes = (bytes: number): string => `${Math.ceil(bytes / 2 ** 20)} MiB`;

export class Scrubber {
  readonly #options: ScrubberOptions;
  readonly #shrinker: Shrinker;
  /** Scrub index up to which each group's state file is clean, in this process. */
  readonly #copiedIndexes = new Map<string, number>();
  #step: Pick<NodeEncryption, 'scrub' | 'detail'> = { scrub: 'queued', detail: null };

  constructor(options: ScrubberOptions) {
    this.#options = options;
    this.#shrinker = new Shrinker(options);
    options.runtime.after(ROUND_MS, () => void this.#run());
  }

  report(): Pick<NodeEncryption, 'scrub' | 'detail' | 'scrubbed'> {
    const { node, storage } = this.#options;
    const scrubbed = Object.fromEntries((node()?.groups.groups() ?? []).map((group) => [group, storage.scrubbedIndex(group)]));
    return { ...(this.#dueScrubs().length === 0 ? { scrub: 'done', detail: null } : this.#step), scrubbed };
  }

  #dueScrubs(): readonly DueScrub[] {
    const { node, storage } = this.#options;
    const groups = node()?.groups;
    return (groups?.groups() ?? []).flatMap((group) => {
      const machine = groups?.machine(group) ?? null;
      const index = machine?.encryption().scrubIndex ?? 0;
      if (machine === null || index <= storage.scrubbedIndex(group) || groups?.view(group).condition !== 'ok') return [];
      return { group, index, sizeBytes: machine.usedBytes() };
    });
  }

  async #run(): Promise<void> {
    const { runtime, signal } = this.#options;
    if (signal.aborted) return;
    let pauseMs = ROUND_MS;
    try {
      await this.#shrinker.run();
      await this.#round();
    } catch (error) {
      this.#enter('blocked', `its last attempt failed and will be retried: ${error instanceof Error ? error.message : String(error)}`);
      pauseMs = RETRY_MS;
    }
    runtime.after(pauseMs, () => void this.#run());
  }

  #enter(scrub: NodeEncryption['scrub'], detail: string | null = null): void {
    const { logger, signal } = this.#options;
    if (scrub !== this.#step.scrub && !signal.aborted) logger(scrub === 'blocked' ? 'warn' : 'info', `scrub-${scrub}`, { detail });
    this.#step = { scrub, detail };
  }

  async #round(): Promise<void> {
    const { node, storage, signal } = this.#options;
    const [due, log] = [this.#dueScrubs(), node()?.log];
    if (due.length === 0 || log === undefined) return;
    for (const one of due) if ((this.#copiedIndexes.get(one.group) ?? 0) < one.index && !(await this.#copy(one))) return;
    if (this.#step.scrub !== 'cleaning-log') this.#enter('cleaning-log');
    for (const { group, index } of due) {
      const blocker = (await storage.removeStale(group)) ? await log.dropThrough(group, index) : 'a snapshot or backup in progress';
      if (blocker !== null) return this.#enter('cleaning-log', `it waits for ${blocker}`);
    }
    await log.erase();
    signal.throwIfAborted();
    for (const { group, index } of due) storage.markScrubbed(group, index);
    this.#enter('done');
    this.#step = { scrub: 'queued', detail: null };
  }

  /** @returns false if the copy has to wait */
  async #copy({ group, index, sizeBytes }: DueScrub): Promise<boolean> {
    const { storage, freeBytes, reserveBytes, node } = this.#options;
    if (freeBytes() < sizeBytes + reserveBytes) {
      const needed = `${mebibytes(sizeBytes)} for a copy of group ${group} besides the disk-reserve of ${mebibytes(reserveBytes)}`;
      this.#enter('blocked', `it needs ${needed}, and ${mebibytes(freeBytes())} are free`);
      return false;
    }
    if (this.#step.scrub !== 'copying' && !(await this.#hasTurn())) return false;
    this.#enter('copying');
    try {
      await storage.switchToFreshCopy(group, this.#options);
    } catch (error) {
      if (error instanceof StateCorruptionError) node()?.groups.quarantine(group, error.message);
      throw error;
    }
    this.#copiedIndexes.set(group, index);
    return true;
  }

  /** Nodes copy one at a time, in the order of their names. This only limits the load: an overlap is safe. */
  async #hasTurn(): Promise<boolean> {
    const { self, status } = this.#options;
    if (this.#step.scrub !== 'queued') this.#enter('queued');
    const nodeAhead = (await status()).nodes.find(
      ({ id, ageMs, encryption }) =>
        id !== self && ageMs === 0 && (encryption?.scrub === 'copying' || (encryption?.scrub === 'queued' && id < self)),
    );
    if (nodeAhead !== undefined) this.#enter('queued', `it waits for its turn after ${nodeAhead.id}`);
    return nodeAhead === undefined;
  }
}
