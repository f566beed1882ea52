/** This node's copy of the latest rollout of each namespace that has instances. All their streams share one read per change. */
import { isActive } from '../../../lib/contract/rollouts.ts';
import type { KeyRevision } from '../../../lib/contract/schemas/restarts.ts';
import { groupBy } from '../../../lib/kernel/group-by.ts';
import type { InstanceRow, Query, StateReadResult, RolloutHead, RolloutRow } from '../../state/types.ts';
import type { Routing } from '../../services/routing/routing.ts';
import type { GroupClient } from '../../jobs/group-client.ts';

/** Maximum number of namespaces that are cached. */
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

function mergeRollout(before: KnownRollout | null, row: RolloutRow): KnownRollout {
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
  readonly #cache = new Map<string, Selection>();
  readonly #pendingReads = new Map<string, Promise<Selection | null>>();

  constructor(routing: Routing, groupClient: GroupClient) {
    this.#routing = routing;
    this.#groupClient = groupClient;
  }

  /**
   * The selection as this node has applied it; null if that is unknown for now, as during a move.
   *
   * @param minPositions positions that the result must have if the group has no replica here
   */
  async current(namespace: string, minPositions?: ReadonlyMap<string, { readonly index: number }>): Promise<Selection | null> {
    const { engine, map, remote } = this.#routing;
    const group = map.groupOf(namespace);
    const cached = this.#cachedSelection(namespace, group);
    if (remote.isHere(group)) {
      const { appliedIndex, commonIndex } = engine.view(group);
      // A plain write can end a rollout but not start one, so without a rollout it costs no read.
      if (cached !== null && cached.index >= (isActive(cached.rollout?.head.state) ? appliedIndex : commonIndex)) return cached;
      return this.#store(namespace, group, cached, engine.read(group, queryOf(namespace, cached)));
    }
    const index = minPositions?.get(group)?.index;
    if (cached !== null && cached.index >= (index ?? Infinity)) return cached;
    const reading = this.#pendingReads.get(namespace) ?? this.latest(namespace).finally(() => this.#pendingReads.delete(namespace));
    this.#pendingReads.set(namespace, reading);
    const read = await reading;
    return read?.group === group && read.index >= (index ?? 0) ? read : null;
  }

  /**
   * A rollout that need not be the latest; undefined if this node lags, or its request has had another since.
   *
   * @param id after the publication, the number of its request
   */
  async headOf(namespace: string, id: string): Promise<RolloutHead | undefined> {
    const latest = (await this.current(namespace))?.rollout;
    if (latest?.head.id === id || String(latest?.number) === id) return latest?.head;
    const number = Number(/^\d{1,9}(?=\.)/.exec(id)?.[0] ?? 0);
    if (number === 0 || number === latest?.number) return undefined;
    const query = { type: 'rollout', namespace, number, known: { id, sequence: Number.MAX_SAFE_INTEGER } } as const;
    const head = (await this.#groupClient.read(this.#routing.map.groupOf(namespace), query, 0))?.data?.rollout?.head;
    return head?.id === id ? head : undefined;
  }

  /** Whether a switch brings a revision that an emergency has published, as far as this node has applied it. */
  async bringsEmergency(changes: readonly KeyRevision[]): Promise<boolean> {
    const { map } = this.#routing;
    const written = changes.flatMap(({ namespace, key, revision, previous }) => {
      if (previous === undefined || revision === previous || typeof revision !== 'number') return [];
      // A deletion has the revision 0, and a later write may have followed the emergency.
      return [revision, ...(previous === 0 ? [] : [previous + 1])].map((one) => ({ namespace, key, revision: one }));
    });
    const reads = [...groupBy(written, ({ namespace }) => namespace)].map(async ([namespace, revisions]) =>
      this.#groupClient.read(map.groupOf(namespace), { type: 'hasEmergency', namespace, revisions }, 0),
    );
    return (await Promise.all(reads)).some((read) => read?.data === true);
  }

  /** The selection by a linearizable read; null without a quorum. */
  async latest(namespace: string): Promise<Selection | null> {
    const { map } = this.#routing;
    map.refresh();
    const group = map.groupOf(namespace);
    const cached = this.#cachedSelection(namespace, group);
    return this.#store(namespace, group, cached, await this.#groupClient.readLatest(group, queryOf(namespace, cached)));
  }

  #cachedSelection(namespace: string, group: string): Selection | null {
    const cached = this.#cache.get(namespace);
    return cached?.group === group ? cached : null;
  }

  #store(namespace: string, group: string, cached: Selection | null, read: StateReadResult<'rollout'> | null): Selection | null {
    if (read === null || read.data === null) return null;
    const newest = this.#cachedSelection(namespace, group);
    if (newest !== null && newest.index >= read.applied.index) return newest;
    const { rollout } = read.data;
    const selection = {
      group,
      index: read.applied.index,
      guard: read.guard,
      rollout: rollout === null ? null : mergeRollout(cached?.rollout ?? null, rollout),
    };
    if (this.#cache.size >= CACHED_MAX) this.#cache.clear();
    this.#cache.set(namespace, selection);
    return selection;
  }
}

function queryOf(namespace: string, cached: Selection | null): Query<'rollout'> {
  const head = cached?.rollout?.head;
  return { type: 'rollout', namespace, number: null, known: head === undefined ? null : { id: head.id, sequence: head.sequence } };
}
