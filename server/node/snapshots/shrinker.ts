/**
 * Returns the free pages of a state to the file system when space is short, by a switch to a fresh copy. Later writes would reuse them, but
 * backups and scrubs could not. The copy also gets a new search index.
 */
import { StateCorruptionError } from '../../state/errors.ts';
import type { NodeGroups } from '../node-groups.ts';
import type { Logger, Runtime } from '../runtime.ts';
import type { FileStateStorage, StateSwitch } from './file-state-storage.ts';

export interface ShrinkerOptions extends StateSwitch {
  readonly node: () => { readonly groups: Pick<NodeGroups, 'groups' | 'view' | 'machine' | 'quarantine'> } | null;
  readonly storage: Pick<FileStateStorage, 'switchToFreshCopy'>;
  readonly freeBytes: () => number;
  readonly reserveBytes: number;
  readonly runtime: Pick<Runtime, 'after'>;
  readonly logger: Logger;
  readonly signal: AbortSignal;
}

/** Minimum free bytes in a state, and smallest part of it, for which a copy pays. */
const MIN_GAIN = { bytes: 16 * 1024 * 1024, part: 0.25 };
const RETRY_MS = 60_000;

export class Shrinker {
  readonly #options: ShrinkerOptions;
  #isBackingOff = false;

  constructor(options: ShrinkerOptions) {
    this.#options = options;
  }

  /** Shrinks at most one state. It must not overlap with a scrub, which would remove the copy as a stale file. */
  async run(): Promise<void> {
    const { node, storage, runtime, logger, signal } = this.#options;
    const groups = node()?.groups;
    const group = this.#isBackingOff ? undefined : groups?.groups().find((one) => this.#isDue(one));
    if (group === undefined) return;
    try {
      await storage.switchToFreshCopy(group, this.#options);
      logger('info', 'state-shrunk', { group });
    } catch (error) {
      if (signal.aborted) return;
      if (error instanceof StateCorruptionError) groups?.quarantine(group, error.message);
      logger('warn', 'state-not-shrunk', { group, reason: error instanceof Error ? error.message : String(error) });
      this.#isBackingOff = true;
      runtime.after(RETRY_MS, () => (this.#isBackingOff = false));
    }
  }

  #isDue(group: string): boolean {
    const { node, freeBytes, reserveBytes } = this.#options;
    const groups = node()?.groups;
    const machine = groups?.view(group).condition === 'ok' ? groups.machine(group) : null;
    if (machine === null) return false;
    const usedBytes = machine.usedBytes();
    const leftBytes = freeBytes() - usedBytes;
    // The copy may take half of the reserve. The log needs the rest meanwhile.
    if (leftBytes >= reserveBytes || leftBytes < reserveBytes / 2) return false;
    const sizeBytes = machine.sizeBytes();
    return sizeBytes - usedBytes >= Math.max(MIN_GAIN.bytes, sizeBytes * MIN_GAIN.part);
  }
}
