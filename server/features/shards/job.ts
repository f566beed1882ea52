/**
 * While this node leads `default`, drives the moves of the registry, ends retiring groups and cleans up what earlier drivers left behind.
 */
import type { Registry } from '../../shards/registry.ts';
import { DEFAULT_GROUP } from '../../../lib/contract/token.ts';
import { MoveAttempt, type MoveProgress, type MoveTimers, cleanUpGroup } from './move-attempt.ts';
import { sendEpoch } from '../../services/rules/propagate-epoch.ts';
import type { GroupClient } from '../../jobs/group-client.ts';
import { retire } from './retire.ts';

export interface ShardJobOptions {
  readonly ports: GroupClient;
  /** Called after every step of a move, for logs and metrics. */
  readonly onProgress: (progress: MoveProgress) => void;
  /**
   * Called when a move fails in a way that should be impossible. The driver continues with the next move and tries this one again later.
   */
  readonly onFailure: (move: string, error: unknown) => void;
  /** Called when a group has ended and `default` has its history. */
  readonly onRetired: (group: string) => void;
}

/** Interval between two clean-ups until nothing is left to clean up. */
const TIDY_EVERY_MS = 2_000;

export class ShardJob {
  readonly #options: ShardJobOptions;
  readonly #patience = new Map<string, MoveTimers>();
  /** Epoch of the registry at which each group was last found to have nothing left to clean up. */
  readonly #tidied = new Map<string, number>();
  /** Epoch of the rules that was last sent to each group. */
  readonly #told = new Map<string, number>();
  #nextTidyMs = 0;
  #led = false;

  constructor(options: ShardJobOptions) {
    this.#options = options;
  }

  /** Whether this node is the one that drives moves. */
  leads(): boolean {
    return this.#options.ports.leads();
  }

  /**
   * Makes one round.
   *
   * @returns whether something is left that should be tried again soon
   */
  async step(): Promise<boolean> {
    const { ports } = this.#options;
    if (!ports.leads()) {
      this.#led = false;
      return false;
    }
    if (!this.#led) {
      // The previous leader may have stopped between any two steps.
      this.#patience.clear();
      this.#tidied.clear();
      this.#told.clear();
      this.#led = true;
    }
    const registry = (await ports.read(DEFAULT_GROUP, { type: 'registry' }, 0))?.data ?? null;
    if (registry === null) return true;
    if (registry.epoch === 0) return false;
    const isDriven = await this.#drive(registry);
    const isTidy = await this.#cleanUpGroup(registry);
    const isEnded = await this.#retire(registry);
    const isTold = await this.#tellRules(registry);
    return !isDriven || !isTidy || !isEnded || !isTold;
  }

  /** @returns whether every group enforces the newest rules */
  async #tellRules(registry: Registry): Promise<boolean> {
    const { ports, onFailure } = this.#options;
    const { data: epoch = 0, restricts } = (await ports.read(DEFAULT_GROUP, { type: 'guard' }, 0)) ?? {};
    let isTold = true;
    for (const { id, state } of registry.groups) {
      if (state === 'retired' || (this.#told.get(id) ?? 0) >= epoch) continue;
      if (!ports.leads()) return false;
      try {
        if (await sendEpoch(ports, id, epoch, restricts)) this.#told.set(id, epoch);
        else isTold = false;
      } catch (error) {
        isTold = false;
        onFailure(id, error);
      }
    }
    return isTold;
  }

  /** @returns whether no group is retiring any more */
  async #retire(registry: Registry): Promise<boolean> {
    const { ports, onFailure, onRetired } = this.#options;
    let isEnded = true;
    for (const { id, state } of registry.groups) {
      if (state !== 'retiring') continue;
      if (!ports.leads()) return false;
      try {
        if (await retire(ports, id)) onRetired(id);
        else isEnded = false;
      } catch (error) {
        isEnded = false;
        onFailure(id, error);
      }
    }
    return isEnded;
  }

  /** @returns whether all announced moves are over */
  async #drive(registry: Registry): Promise<boolean> {
    const { ports, onProgress, onFailure } = this.#options;
    let isOver = true;
    for (const move of registry.moves) {
      if (move.phase !== 'announced') continue;
      if (!ports.leads()) return false;
      const patience = this.#patience.get(move.id) ?? { reachedMs: ports.monotonicMs(), fencedAtMs: null };
      this.#patience.set(move.id, patience);
      try {
        const end = await new MoveAttempt(ports, move, patience, onProgress).advance();
        if (end === 'waiting') isOver = false;
        else this.#patience.delete(move.id);
      } catch (error) {
        isOver = false;
        onFailure(move.id, error);
      }
    }
    return isOver;
  }

  /** @returns whether nothing is left to clean up in any group */
  async #cleanUpGroup(registry: Registry): Promise<boolean> {
    const { ports } = this.#options;
    const due = registry.groups.filter(({ id, state }) => state !== 'retired' && this.#tidied.get(id) !== registry.epoch);
    if (due.length === 0) return true;
    if (ports.monotonicMs() < this.#nextTidyMs) return false;
    this.#nextTidyMs = ports.monotonicMs() + TIDY_EVERY_MS;
    let isTidy = true;
    for (const { id } of due) {
      if (!ports.leads()) return false;
      if (await cleanUpGroup(ports, id)) this.#tidied.set(id, registry.epoch);
      else isTidy = false;
    }
    return isTidy;
  }
}
