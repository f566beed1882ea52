/**
 * Keeps a node from serving while a group is below the level of the previous release. Features can therefore rely on that level. The node
 * replicates and applies meanwhile, so that the level can be raised.
 */
import { COMMAND_LEVEL_FLOOR } from '../../lib/contract/command-levels.ts';
import { type Sentence, sentence } from '../../lib/contract/sentence.ts';
import { DEFAULT_GROUP } from '../../lib/contract/token.ts';
import { belowFloorText, floorRemedy } from '../../lib/contract/upgrades.ts';
import type { Engine } from '../engine/types.ts';
import { type LevelSources, waitForLevel } from './levels.ts';

interface GateSources extends LevelSources {
  readonly engine: Pick<Engine, 'nodeId' | 'groups' | 'view' | 'status' | 'waitApplied'>;
  /** Whether the cluster has its first key. A new cluster rises together with that, and admits nobody before. */
  readonly isSeeded: () => boolean;
}

export class LevelGate {
  readonly #sources: GateSources;
  #isOpen = false;

  constructor(sources: GateSources) {
    this.#sources = sources;
  }

  /** Stays true once it is: a level never falls, and later groups begin at that of `default`. */
  get isOpen(): boolean {
    if (this.#isOpen) return true;
    const { condition, level } = this.#sources.engine.view(DEFAULT_GROUP);
    this.#isOpen = condition === 'ok' && level >= COMMAND_LEVEL_FLOOR && this.#lowGroups().length === 0;
    return this.#isOpen;
  }

  /** Groups in service that are below the floor, `default` first. */
  #lowGroups(): readonly string[] {
    const { engine, isSeeded } = this.#sources;
    if (engine.view(DEFAULT_GROUP).condition !== 'ok' || !isSeeded()) return [];
    return [...new Set([DEFAULT_GROUP, ...engine.groups()])].filter((group) => {
      const { condition, level } = engine.view(group);
      return condition === 'ok' && level < COMMAND_LEVEL_FLOOR;
    });
  }

  /** Says why the node does not serve; null if no level keeps it from that. */
  obstacle(): Sentence | null {
    const { engine } = this.#sources;
    const [group] = this.isOpen ? [] : this.#lowGroups();
    if (group === undefined) return null;
    return group === DEFAULT_GROUP
      ? sentence`${belowFloorText(engine.nodeId, engine.view(group).level)} ${floorRemedy(engine.nodeId)}`
      : sentence`${engine.nodeId} serves once the group ${group} has followed the upgrade, for which that group needs a leader.`;
  }

  /** Waits briefly for levels that are about to rise. @returns the obstacle that remains */
  async wait(disconnectSignal: () => AbortSignal): Promise<Sentence | null> {
    const call = { consistency: { maxWaitMs: null }, disconnectSignal };
    for (const group of this.#lowGroups()) if (!(await waitForLevel(this.#sources, call, group, COMMAND_LEVEL_FLOOR))) break;
    return this.obstacle();
  }
}
