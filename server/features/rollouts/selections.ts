/** This node's copy of the latest rollout of each namespace that has instances. All their streams share one read per change. */
import type { AuditAction } from '../../../lib/contract/model.ts';
import { isActive } from '../../../lib/contract/rollouts.ts';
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

  /** Whether an emergency write to one of `layers` has followed the rollback of `head`, as far as this node has applied it. */
  async hasEmergencySince(namespace: string, { startedMs }: RolloutHead, layers: readonly string[]): Promise<boolean> {
    const latestMs = async (name: string, action: AuditAction): Promise<number | undefined> => {
      const unfiltered = { scope: null, key: null, actor: null, search: null, toMs: null, before: null, asOf: null };
      const query = { type: 'audit', namespace: name, subtree: false, action, fromMs: startedMs, rowsMax: 1, ...unfiltered } as const;
      const event = (await this.#groupClient.read(this.#routing.map.groupOf(name), query, 0))?.data.rows[0];
      return event && Date.parse(event.time);
    };
    const emergencies = (await Promise.all(layers.map(async (name) => latestMs(name, 'request.emergency')))).flatMap((atMs) => atMs ?? []);
    return emergencies.length > 0 && Math.max(...emergencies) >= ((await latestMs(namespace, 'rollout.rolled-back')) ?? Infinity);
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
