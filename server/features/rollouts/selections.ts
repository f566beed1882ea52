/** This node's copy of the latest rollout of each namespace that has instances. All their streams share one read per change. */
import { REVIEW_LEVEL } from '../../../lib/contract/command-levels.ts';
import { isActive } from '../../../lib/contract/rollouts.ts';
import type { InstanceRow, Query, StateReadResult, RolloutRow } from '../../state/types.ts';
import type { Routing } from '../../services/routing/routing.ts';
import { CLUSTER_GROUP } from '../../services/routing/placement.ts';
import type { GroupClient } from '../../jobs/group-client.ts';

/** Most namespaces that are cached. */
const CACHED_MAX = 10_000;

export interface KnownRollout extends Omit<RolloutRow, 'instances'> {
  readonly instances: ReadonlyMap<string, InstanceRow>;
}

/** The latest rollout of a namespace, as of an index of its group. */
export interface Selection {
  readonly group: string;
  readonly index: number;
  /** Epoch of the rules at the time of the read. */
  readonly guard?: number | undefined;
  readonly rollout: KnownRollout | null;
}

export function isSelected(rollout: KnownRollout | null, instance: string): rollout is KnownRollout {
  return isActive(rollout?.head.state) && rollout?.instances.get(instance)?.status === null;
}

function merged(before: KnownRollout | null, row: RolloutRow): KnownRollout {
  const updates = row.instances.map((one) => [one.instance, one] as const);
  if (before?.head.id !== row.head.id || !isActive(row.head.state)) return { ...row, instances: new Map(updates) };
  return {
    ...row,
    changes: before.changes,
    instances: updates.length === 0 ? before.instances : new Map([...before.instances, ...updates]),
  };
}

export class Selections {
  readonly #routing: Routing;
  readonly #groupClient: GroupClient;
  readonly #cached = new Map<string, Selection>();
  readonly #reading = new Map<string, Promise<Selection | null>>();

  constructor(routing: Routing, groupClient: GroupClient) {
    this.#routing = routing;
    this.#groupClient = groupClient;
  }

  /**
   * The selection as this node has applied it; null if that is unknown for now, as during a move.
   *
   * @param reached positions that the result must have if the group has no replica here
   */
  async current(namespace: string, reached?: ReadonlyMap<string, { readonly index: number }>): Promise<Selection | null> {
    const { engine, map, remote } = this.#routing;
    const group = map.groupOf(namespace);
    const known = this.#known(namespace, group);
    if (remote.isHere(group)) {
      const { appliedIndex, commonIndex } = engine.view(group);
      // A plain write can end a rollout but not start one, so without a rollout it costs no read.
      if (known !== null && known.index >= (isActive(known.rollout?.head.state) ? appliedIndex : commonIndex)) return known;
      return this.#store(namespace, group, known, engine.read(group, queryOf(namespace, known)));
    }
    const index = reached?.get(group)?.index;
    if (known !== null && known.index >= (index ?? Infinity)) return known;
    const reading = this.#reading.get(namespace) ?? this.latest(namespace).finally(() => this.#reading.delete(namespace));
    this.#reading.set(namespace, reading);
    const read = await reading;
    return read?.group === group && read.index >= (index ?? 0) ? read : null;
  }

  /** The selection by a linearizable read; null without a quorum. */
  async latest(namespace: string): Promise<Selection | null> {
    const { engine, map, remote } = this.#routing;
    map.refresh();
    const group = map.groupOf(namespace);
    // A node of the previous release would not know the query.
    if (!remote.isHere(group) && engine.view(CLUSTER_GROUP).level < REVIEW_LEVEL) return null;
    const known = this.#known(namespace, group);
    return this.#store(namespace, group, known, await this.#groupClient.readLatest(group, queryOf(namespace, known)));
  }

  #known(namespace: string, group: string): Selection | null {
    const known = this.#cached.get(namespace);
    return known?.group === group ? known : null;
  }

  #store(namespace: string, group: string, known: Selection | null, read: StateReadResult<'rollout'> | null): Selection | null {
    if (read === null || read.data === null) return null;
    const newest = this.#known(namespace, group);
    if (newest !== null && newest.index >= read.applied.index) return newest;
    const { rollout } = read.data;
    const selection = {
      group,
      index: read.applied.index,
      guard: read.guard,
      rollout: rollout === null ? null : merged(known?.rollout ?? null, rollout),
    };
    if (this.#cached.size >= CACHED_MAX) this.#cached.clear();
    this.#cached.set(namespace, selection);
    return selection;
  }
}

function queryOf(namespace: string, known: Selection | null): Query<'rollout'> {
  const head = known?.rollout?.head;
  return { type: 'rollout', namespace, number: null, known: head === undefined ? null : { id: head.id, sequence: head.sequence } };
}
