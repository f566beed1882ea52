/**
 * Opens, begins and removes this node's groups, as the registry assigns them and the disk has them. It acts when the node starts and
 * whenever the applied registry has changed, on one group at a time.
 *
 * A group begins without a snapshot only on its first members, and only on the disks that were members when it was created. The registry
 * has the incarnations of these. Every other member receives a snapshot. A removed group is marked in the identity file before any of its
 * data is deleted, so that it can never begin again.
 */
import { LogCorruptionError, type LogStore } from '../../log/types.ts';
import { StateCorruptionError } from '../../state/errors.ts';
import type { Registry } from '../../shards/registry.ts';
import type { MemberInfo } from '../../state/member-info.ts';
import type { StateMachine } from '../../state/types.ts';
import { beginGroup, type FirstState } from './begin-group.ts';
import { GROUPS_MAX } from '../../node/threads/shared-status.ts';
import type { ReplicaHost } from './host.ts';
import { DEFAULT_GROUP } from '../../../lib/contract/token.ts';
import { hasBegun, type IdentityManager } from './identity.ts';
import type { Logger } from '../../node/runtime.ts';
import type { StateStorage } from '../../node/snapshots/state-storage.ts';

/** A group besides the main one, as the registry lists it. */
export interface ListedGroup {
  readonly id: string;
  /** Names of the nodes that have a replica; null for all. */
  readonly members: readonly string[] | null;
  /** First configuration of the group: the voters of the main group when this one was created, as far as they are among `members`. */
  readonly first: readonly MemberInfo[];
  /** Command level when the group was created. */
  readonly level: number;
  readonly removed: boolean;
}

export interface GroupList {
  /** Number that rises with every change. */
  readonly epoch: number;
  readonly groups: readonly ListedGroup[];
}

/** Reads the registry from the main group's state. */
export interface GroupLister {
  /** Epoch of the applied registry. It is read in every turn, so it has to be cheap. */
  epoch(main: StateMachine): number;
  list(main: StateMachine): GroupList;
}

/** Reads the groups from the registry. A cluster whose registry has never changed has the main group alone. */
export const REGISTRY_LISTER: GroupLister = {
  epoch: (main) => main.registry()?.epoch ?? 0,
  list: (main) => {
    const registry = main.registry();
    return registry === null ? { epoch: 0, groups: [] } : groupListOf(registry);
  },
};

function groupListOf({ epoch, groups }: Registry): ReturnType<GroupLister['list']> {
  return {
    epoch,
    groups: groups
      .filter(({ id }) => id !== DEFAULT_GROUP)
      .map(({ id, members, first, level, state }) => ({ id, members, first, level, removed: state === 'retired' })),
  };
}

export interface GroupManagerOptions {
  /** Name of this node. */
  readonly name: string;
  readonly host: ReplicaHost;
  readonly identity: IdentityManager;
  readonly log: LogStore;
  readonly storage: StateStorage;
  readonly lister: GroupLister;
  /** Called when this node's groups have changed. */
  readonly changed: () => void;
  readonly logger: Logger;
  readonly fatal: (reason: string, error: Error) => void;
  readonly signal: AbortSignal;
}

export class GroupManager {
  readonly #options: GroupManagerOptions;
  /** Groups that this process has opened or quarantined. */
  readonly #openGroups = new Set<string>();
  /** Epoch of the list that was last acted on. */
  #epoch = -1;
  #list: readonly ListedGroup[] = [];
  #isWorking = false;

  constructor(options: GroupManagerOptions) {
    this.#options = options;
  }

  /** Opens the groups at the start, the main group first, and completes removals that were under way. */
  async start(): Promise<void> {
    const { identity, signal } = this.#options;
    // Opening a group calls `poll`. The registry is checked only once all groups are open.
    this.#isWorking = true;
    await this.#completeRemovals();
    const { members } = identity.current;
    await this.#openOne(DEFAULT_GROUP, { members, level: 1 });
    const { begun = [], awaiting = [] } = identity.current;
    for (const group of new Set([...begun, ...awaiting])) if (!signal.aborted) await this.#openOne(group, null);
    await this.#catchUp();
  }

  async #completeRemovals(): Promise<void> {
    const { host, identity } = this.#options;
    try {
      for (const group of identity.current.gone ?? []) await host.remove(group);
    } catch (error) {
      // A damaged log takes the node's groups out of service when they are opened. What it has of removed ones does no harm.
      if (!(error instanceof LogCorruptionError)) throw error;
    }
  }

  /** Acts on the registry if it has changed. Called often. */
  poll(): void {
    if (this.#isWorking || this.#options.signal.aborted || this.#listedEpoch() === this.#epoch) return;
    this.#catchUp().catch((error: unknown) => this.#options.fatal('the groups of this node cannot be kept', asError(error)));
  }

  /** The groups besides the main one, as this node last acted on them. */
  listedGroups(): readonly ListedGroup[] {
    return this.#list;
  }

  /** The groups that the applied registry assigns to this node, including those that it has yet to open. */
  assignedGroups(): readonly string[] {
    const { host, lister, name } = this.#options;
    const main = host.replica(DEFAULT_GROUP);
    const listed = main?.serving === true ? lister.list(main.machine).groups : [];
    // A successor or a restored node can hold a group that names other nodes.
    const isOurs = ({ id, members }: ListedGroup): boolean => members?.includes(name) !== false || host.condition(id) === 'ok';
    return [DEFAULT_GROUP, ...listed.filter((group) => !group.removed && isOurs(group)).map(({ id }) => id)];
  }

  #listedEpoch(): number {
    const main = this.#options.host.replica(DEFAULT_GROUP);
    return main?.serving === true ? this.#options.lister.epoch(main.machine) : this.#epoch;
  }

  async #catchUp(): Promise<void> {
    const { host, lister, signal } = this.#options;
    this.#isWorking = true;
    while (!signal.aborted && this.#listedEpoch() !== this.#epoch) {
      const main = host.replica(DEFAULT_GROUP);
      if (main === null) break;
      const { epoch, groups } = lister.list(main.machine);
      for (const group of groups) if (!signal.aborted) await this.#reconcile(group);
      [this.#epoch, this.#list] = [epoch, groups];
    }
    this.#isWorking = false;
  }

  async #reconcile(group: ListedGroup): Promise<void> {
    const { identity, host, name } = this.#options;
    const { id, members, first, level, removed } = group;
    if (removed) return this.#remove(id);
    if (this.#openGroups.has(id) || identity.current.gone?.includes(id) === true) return;
    const isFirstMember = first.some((member) => member.id === host.self);
    if (!isFirstMember && members?.includes(name) === false && !hasBegun(identity.current, id)) return;
    await this.#openOne(id, isFirstMember ? { members: first, level } : null);
  }

  async #openOne(group: string, first: FirstState | null): Promise<void> {
    const { host, identity, log, storage, logger, signal, changed } = this.#options;
    if (this.#openGroups.size >= GROUPS_MAX) {
      logger('error', 'too-many-groups', {
        group,
        max: GROUPS_MAX,
        help: 'restart this node: that frees the places of removed groups',
      });
      return;
    }
    this.#openGroups.add(group);
    try {
      await beginGroup(group, first, { log, storage, identity, append: host.append });
      if (!signal.aborted) await host.open(group);
    } catch (error) {
      if (!(error instanceof LogCorruptionError) && !(error instanceof StateCorruptionError)) throw error;
      host.quarantine(group, error.message);
    }
    if (group !== DEFAULT_GROUP) logger('info', 'group-opened', { group, begins: first !== null });
    changed();
  }

  async #remove(group: string): Promise<void> {
    const { identity, host, logger, changed } = this.#options;
    if (identity.current.gone?.includes(group) === true) return;
    const wasOpen = this.#openGroups.has(group);
    // The mark is written first. From then on this disk never votes in the group again, whatever else is lost.
    identity.update(({ begun = [], awaiting = [], gone = [], ...rest }) => ({
      ...rest,
      begun: begun.filter((one) => one !== group),
      awaiting: awaiting.filter((one) => one !== group),
      gone: [...gone, group],
    }));
    await host.remove(group);
    if (wasOpen) logger('info', 'group-removed', { group });
    changed();
  }
}

function asError(error: unknown): Error {
  return error instanceof Error ? error : new Error(String(error));
}
