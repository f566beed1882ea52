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
  readonly groupClient: GroupClient;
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
const CLEAN_UP_INTERVAL_MS = 2_000;

export class ShardJob {
  readonly #options: ShardJobOptions;
  readonly #timers = new Map<string, MoveTimers>();
  /** Epoch of the registry at which each group was last found to have nothing left to clean up. */
  readonly #cleanedAtEpoch = new Map<string, number>();
  /** Epoch of the rules that was last sent to each group. */
  readonly #sentRulesEpoch = new Map<string, number>();
  #nextCleanUpMs = 0;
  #wasLeader = false;

  constructor(options: ShardJobOptions) {
    this.#options = options;
  }

  /** Whether this node is the one that drives moves. */
  leads(): boolean {
    return this.#options.groupClient.leads();
  }

  /**
   * Makes one round.
   *
   * @returns whether something is left that should be tried again soon
   */
  async step(): Promise<boolean> {
    const { groupClient } = this.#options;
    if (!groupClient.leads()) {
      this.#wasLeader = false;
      return false;
    }
    if (!this.#wasLeader) {
      // The previous leader may have stopped between any two steps.
      this.#timers.clear();
      this.#cleanedAtEpoch.clear();
      this.#sentRulesEpoch.clear();
      this.#wasLeader = true;
    }
    const registry = (await groupClient.read(DEFAULT_GROUP, { type: 'registry' }, 0))?.data ?? null;
    if (registry === null) return true;
    if (registry.epoch === 0) return false;
    const isDriven = await this.#drive(registry);
    const isClean = await this.#cleanUpGroups(registry);
    const isRetired = await this.#retire(registry);
    const isSent = await this.#sendRulesEpoch(registry);
    return !isDriven || !isClean || !isRetired || !isSent;
  }

  /** @returns whether every group enforces the newest rules */
  async #sendRulesEpoch(registry: Registry): Promise<boolean> {
    const { groupClient, onFailure } = this.#options;
    const { data: epoch = 0, restricts } = (await groupClient.read(DEFAULT_GROUP, { type: 'guard' }, 0)) ?? {};
    let isSent = true;
    for (const { id, state } of registry.groups) {
      if (state === 'retired' || (this.#sentRulesEpoch.get(id) ?? 0) >= epoch) continue;
      if (!groupClient.leads()) return false;
      try {
        if (await sendEpoch(groupClient, id, epoch, restricts)) this.#sentRulesEpoch.set(id, epoch);
        else isSent = false;
      } catch (error) {
        isSent = false;
        onFailure(id, error);
      }
    }
    return isSent;
  }

  /** @returns whether no group is retiring any more */
  async #retire(registry: Registry): Promise<boolean> {
    const { groupClient, onFailure, onRetired } = this.#options;
    let isRetired = true;
    for (const { id, state } of registry.groups) {
      if (state !== 'retiring') continue;
      if (!groupClient.leads()) return false;
      try {
        if (await retire(groupClient, id)) onRetired(id);
        else isRetired = false;
      } catch (error) {
        isRetired = false;
        onFailure(id, error);
      }
    }
    return isRetired;
  }

  /** @returns whether all announced moves are over */
  async #drive(registry: Registry): Promise<boolean> {
    const { groupClient, onProgress, onFailure } = this.#options;
    let isOver = true;
    for (const move of registry.moves) {
      if (move.phase !== 'announced') continue;
      if (!groupClient.leads()) return false;
      const timers = this.#timers.get(move.id) ?? { reachedMs: groupClient.monotonicMs(), fencedAtMs: null };
      this.#timers.set(move.id, timers);
      try {
        const outcome = await new MoveAttempt(groupClient, move, timers, onProgress).advance();
        if (outcome === 'waiting') isOver = false;
        else this.#timers.delete(move.id);
      } catch (error) {
        isOver = false;
        onFailure(move.id, error);
      }
    }
    return isOver;
  }

  /** @returns whether nothing is left to clean up in any group */
  async #cleanUpGroups(registry: Registry): Promise<boolean> {
    const { groupClient } = this.#options;
    const due = registry.groups.filter(({ id, state }) => state !== 'retired' && this.#cleanedAtEpoch.get(id) !== registry.epoch);
    if (due.length === 0) return true;
    if (groupClient.monotonicMs() < this.#nextCleanUpMs) return false;
    this.#nextCleanUpMs = groupClient.monotonicMs() + CLEAN_UP_INTERVAL_MS;
    let isClean = true;
    for (const { id } of due) {
      if (!groupClient.leads()) return false;
      if (await cleanUpGroup(groupClient, id)) this.#cleanedAtEpoch.set(id, registry.epoch);
      else isClean = false;
    }
    return isClean;
  }
}
