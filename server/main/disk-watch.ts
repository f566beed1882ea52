import { readdir, stat, statfs } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Warning } from '../../lib/contract/cluster.ts';
import { cliCommand, helpFields, sentence } from '../../lib/contract/sentence.ts';
import type { MetricSample } from '../engine/types.ts';
import { UNLABELLED } from '../node/metrics.ts';
import type { Logger } from '../node/runtime.ts';
import type { StateMachine } from '../state/types.ts';
import type { DiskState } from '../node/threads/node-options.ts';

type SizedState = Pick<StateMachine, 'sizeBytes' | 'usedBytes' | 'spaceUsage'>;

const POLL_MS = 500;
/**
 * Number of polls per measurement of the directory's size. Measuring is slow, since it visits every file, and the size is only displayed.
 */
const POLLS_PER_SIZE = 20;

/** Relative change of the state's size after which its contents are measured again. */
const USAGE_TOLERANCE = 0.02;

/** Share of `state-bytes-max` above which the status warns. The alert `ConfmanStateNearlyFull` has the same threshold. */
const NEARLY_FULL = 0.8;

const mib = (bytes: number): string => `${Math.round((10 * bytes) / 2 ** 20) / 10} MiB`;

/** Polls the disk a few times a second, so that no request has to wait for it. */
export class DiskWatch {
  readonly #dir: string;
  readonly #reserveBytes: number;
  readonly #stateBytesMax: number;
  readonly #logger: Logger;
  readonly #states = new Map<string, SizedState>();
  #state: DiskState = { freeBytes: Number.MAX_SAFE_INTEGER, dataBytes: 0, full: false };
  #usage = { stateBytes: 0, text: '' };
  #stateBytes = 0;
  #isMeasuring = false;
  #polls = 0;
  #stopped = false;

  constructor(dir: string, reserveBytes: number, stateBytesMax: number, logger: Logger) {
    this.#logger = logger;
    this.#dir = dir;
    this.#reserveBytes = reserveBytes;
    this.#stateBytesMax = stateBytesMax;
    void this.#run();
  }

  get state(): DiskState {
    return this.#state;
  }

  /** Warns before the state reaches its limit. Beyond it, the node reports `storage-full` instead. */
  warnings(node: string): readonly Warning[] {
    if (this.#stateBytes <= NEARLY_FULL * this.#stateBytesMax || this.#stateBytes > this.#stateBytesMax) return [];
    const text = `The state of ${node} has ${mib(this.#stateBytes)}, and writes are refused above ${mib(this.#stateBytesMax)}.`;
    const help = sentence`Raise state-bytes-max if the disk has room, or delete entries and free their values with "${cliCommand('purge NAMESPACE KEY REVISION')}".`;
    return [{ code: 'state-nearly-full', node, text, ...helpFields(help) }];
  }

  metrics(): readonly MetricSample[] {
    return [
      UNLABELLED.gauge('confman_state_bytes', 'Space in use in the states of all groups on this node.', this.#stateBytes),
      UNLABELLED.gauge('confman_state_max_bytes', 'The setting state-bytes-max.', this.#stateBytesMax),
    ];
  }

  /** Counts a group's state towards `stateBytesMax`. */
  watchState(group: string, state: SizedState): void {
    this.#states.set(group, state);
  }

  /** Stops counting a group that is no longer on this node. */
  forgetState(group: string): void {
    this.#states.delete(group);
  }

  stop(): void {
    this.#stopped = true;
  }

  /** Free pages of the states, which writes reuse. They stand in for at most half of the reserve, because the logs cannot use them. */
  #reusableBytes(): number {
    let bytes = 0;
    for (const state of this.#states.values()) bytes += state.sizeBytes() - state.usedBytes();
    return Math.min(bytes, this.#reserveBytes / 2);
  }

  #exceededLimit(freeBytes: number, stateBytes: number): string | undefined {
    if (freeBytes < this.#reserveBytes && freeBytes + this.#reusableBytes() < this.#reserveBytes)
      return `${mib(freeBytes)} of disk are free, and disk-reserve is ${mib(this.#reserveBytes)}`;
    return stateBytes > this.#stateBytesMax
      ? `the state has ${mib(stateBytes)}, and state-bytes-max is ${mib(this.#stateBytesMax)}`
      : undefined;
  }

  async #measureUsage(stateBytes: number): Promise<void> {
    if (this.#isMeasuring || Math.abs(stateBytes - this.#usage.stateBytes) <= stateBytes * USAGE_TOLERANCE) return;
    this.#isMeasuring = true;
    try {
      const sums = new Map<string, number>();
      for (const state of this.#states.values())
        for (const { kind, bytes } of state.spaceUsage?.() ?? []) {
          sums.set(kind, (sums.get(kind) ?? 0) + bytes);
          await sleep(1, undefined, { ref: false });
        }
      const rest = [...sums.values()].reduce((left, bytes) => left - bytes, stateBytes);
      sums.set('indexes and other data', Math.max(0, rest));
      this.#usage = { stateBytes, text: `; ${[...sums].map(([kind, bytes]) => `${kind} ${mib(bytes)}`).join(', ')}` };
    } catch {
      // A state has closed meanwhile. The next poll measures again.
    }
    this.#isMeasuring = false;
  }

  async #run(): Promise<void> {
    while (!this.#stopped) {
      await this.#poll();
      await sleep(POLL_MS, undefined, { ref: false });
    }
  }

  async #poll(): Promise<void> {
    try {
      const { bavail, bsize } = await statfs(this.#dir);
      const freeBytes = bavail * bsize;
      let stateBytes = 0;
      for (const state of this.#states.values()) stateBytes += state.usedBytes();
      const shouldMeasure = this.#polls % POLLS_PER_SIZE === 0;
      const dataBytes = shouldMeasure ? await treeBytes(this.#dir) : this.#state.dataBytes;
      this.#polls += 1;
      const limit = this.#exceededLimit(freeBytes, stateBytes);
      const full = limit !== undefined;
      if (full) void this.#measureUsage(stateBytes);
      else this.#usage = { stateBytes: 0, text: '' };
      if (full !== this.#state.full) {
        const fields = { dir: this.#dir, freeBytes, reserveBytes: this.#reserveBytes, stateBytes, stateBytesMax: this.#stateBytesMax };
        this.#logger(full ? 'error' : 'info', full ? 'storage-full' : 'storage-recovered', fields);
      }
      this.#stateBytes = stateBytes;
      this.#state = {
        freeBytes,
        dataBytes,
        full,
        isShort: freeBytes < this.#reserveBytes,
        limit: full ? limit + this.#usage.text : undefined,
      };
    } catch {
      // A state may close meanwhile. The next poll then has the right sizes.
    }
  }
}

/** Skips what cannot be read, such as `lost+found` or a file that has just been deleted. */
async function treeBytes(dir: string): Promise<number> {
  let sum = 0;
  for (const entry of await readdir(dir, { withFileTypes: true }).catch(() => [])) {
    const path = join(dir, entry.name);
    if (entry.isDirectory()) sum += await treeBytes(path);
    else if (entry.isFile()) sum += (await stat(path).catch(() => null))?.size ?? 0;
  }
  return sum;
}
