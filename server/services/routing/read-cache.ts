/**
 * The read cache of one thread: single entries and whole namespaces, for every caller. It lies below authorization and the consistency
 * checks, and returns what the state would return at the position that it reports (docs/internals/adr/0043).
 *
 * Each lookup first catches up with the applied index. It invalidates the entries that the new audit events name. A move, the deletion
 * of a namespace, a snapshot, and any doubt invalidate the whole group.
 */
import { LRUCache } from 'lru-cache';
import type { LogPosition } from '../../../lib/contract/model.ts';
import type { Engine, GroupView } from '../../engine/types.ts';
import type { EntryRow, Query, QueryName, ReadAnswer } from '../../state/types.ts';
import type { Rendered } from '../call.ts';

const BYTES_MAX = 32 * 1024 * 1024;
/** Largest share of the cache that one result may take. */
const ITEM_SHARE = 1 / 8;
/** Estimated memory of a row and its JSON, besides its strings. */
const ROW_BYTES = 800;
/** Most changes that a lookup invalidates one by one. */
const TOUCHED_MAX = 4096;
/** A full cache admits one miss in this many. Hot entries still get in, and a pass over cold ones neither evicts them nor churns the heap. */
const ADMIT_EVERY = 16;

export type CachedAnswer<N extends QueryName> = ReadAnswer<N> & { readonly rendered?: Rendered | undefined };
type Source = Pick<Engine, 'identity' | 'read' | 'scan'>;
type View = Pick<GroupView, 'group' | 'appliedIndex' | 'condition'>;

interface Item extends Rendered {
  readonly group: string;
  /** The query of a list, of which one per namespace is cached; empty for an entry. */
  readonly variant: string;
  /** Null while the reader thread works on it. */
  readonly answer: ReadAnswer<QueryName> | null;
}

/** The state up to which a group's changes have been invalidated. */
interface Checked {
  readonly identity: ReturnType<Engine['identity']>;
  readonly index: number;
  /** Null if the term is unknown, which is only so directly after the group was cleared. */
  readonly position: LogPosition | null;
  /** The read guard at that position or later. Policies raise it without changing an entry. */
  readonly guard: number | undefined;
}

/** @param key empty for the list of the namespace. No name contains NUL */
function nameOf(group: string, namespace: string, key: string): string {
  return `${group}\0${namespace}\0${key}`;
}

/** Estimated memory of a row. Each string is held twice: as it is, and in the rendered response. */
function bytesOf({ namespace, key, message, updatedBy, description = '', value = '' }: EntryRow): number {
  const width = Buffer.byteLength(value) === value.length ? 1 : 2;
  return ROW_BYTES + 2 * width * (namespace.length + key.length + message.length + updatedBy.length + description.length + value.length);
}

function answerOf<N extends QueryName>(item: Item, answer: ReadAnswer<QueryName>, checked: Checked | null): CachedAnswer<N> {
  const { applied, data, ownershipIndex, guard } = answer as ReadAnswer<N>;
  if (checked === null || checked.position === null || applied.index >= checked.index)
    return { applied, data, ownershipIndex, guard, rendered: item };
  return { applied: checked.position, data, ownershipIndex, guard: data === null ? guard : checked.guard, rendered: item };
}

export class ReadCache {
  readonly #engine: Source;
  readonly #items: LRUCache<string, Item>;
  readonly #checked = new Map<string, Checked>();
  #refused = 0;

  constructor(engine: Source, bytesMax: number = BYTES_MAX) {
    this.#engine = engine;
    this.#items = new LRUCache({ maxSize: bytesMax, maxEntrySize: Math.floor(bytesMax * ITEM_SHARE) });
  }

  /** As `Engine.read`. @param view the group's view, taken in this turn */
  read<N extends QueryName>(view: View, query: Query<N>): CachedAnswer<N> {
    const { group } = view;
    if (query.type !== 'entry' || view.condition !== 'ok') return this.#engine.read(group, query);
    const { namespace, key } = query as Query<'entry'>;
    const checked = this.#catchUp(view);
    const name = nameOf(group, namespace, key);
    const found = this.#items.get(name);
    if (found?.variant === '' && found.answer !== null) return answerOf(found, found.answer, checked);
    const answer = this.#engine.read(group, query);
    const row = answer.data as EntryRow | null;
    return this.#store(view, name, '', answer, row === null ? ROW_BYTES : bytesOf(row));
  }

  /** As `Engine.scan`. Only lists of current values that fit on one page are cached. */
  async scan<N extends QueryName>(view: View, query: Query<N>): Promise<CachedAnswer<N>> {
    const { group } = view;
    if (query.type === 'entry') return this.read(view, query);
    if (query.type !== 'entries' || view.condition !== 'ok') return this.#engine.scan(group, query);
    const { namespace, values, after, asOf } = query as Query<'entries'>;
    if (!values || after !== null || asOf !== null) return this.#engine.scan(group, query);
    const checked = this.#catchUp(view);
    const [name, variant] = [nameOf(group, namespace, ''), JSON.stringify(query)];
    const found = this.#items.get(name);
    if (found?.variant === variant && found.answer !== null) return answerOf(found, found.answer, checked);
    // Changes that are invalidated during the scan remove this placeholder, and the result is then not stored.
    const pending = found?.answer === null ? found : { group, variant, answer: null, json: null };
    this.#items.set(name, pending, { size: ROW_BYTES + 2 * variant.length });
    const answer = await this.#engine.scan(group, query);
    const { rows, more } = (answer as ReadAnswer<'entries'>).data;
    if (more || this.#items.peek(name) !== pending) return answer;
    const bytes = rows.reduce((sum, row) => sum + bytesOf(row), ROW_BYTES);
    // The placeholder of an earlier miss shows that the list is in demand.
    return this.#store(view, name, variant, answer, bytes, pending === found);
  }

  #store<N extends QueryName>(
    view: View,
    name: string,
    variant: string,
    answer: ReadAnswer<N>,
    bytes: number,
    isHot = false,
  ): CachedAnswer<N> {
    // Just after a snapshot, this thread may still read the previous state file.
    if (answer.moved === true || answer.applied.index < view.appliedIndex) return answer;
    const size = bytes + 2 * (name.length + variant.length);
    if (!isHot && this.#items.calculatedSize + size > this.#items.maxSize) {
      this.#refused = (this.#refused + 1) % ADMIT_EVERY;
      if (this.#refused !== 0) return answer;
    }
    const item: Item = { group: view.group, variant, answer, json: null };
    this.#items.set(name, item, { size });
    return answerOf(item, answer, null);
  }

  #catchUp({ group, appliedIndex: index }: View): Checked {
    const before = this.#checked.get(group);
    const identity = this.#engine.identity(group);
    const isSameState = before !== undefined && before.identity === identity;
    if (isSameState && before.index === index) return before;
    const touched =
      isSameState && before.index < index
        ? this.#engine.read(group, { type: 'touched', afterIndex: before.index, toIndex: index, rowsMax: TOUCHED_MAX })
        : null;
    const position = touched?.data?.position ?? null;
    if (position === null) this.#clear(group);
    for (const { namespace, key } of touched?.data?.rows ?? []) {
      if (namespace === null) continue;
      this.#items.delete(nameOf(group, namespace, ''));
      if (key !== null) this.#items.delete(nameOf(group, namespace, key));
    }
    const checked = { identity, index, position, guard: touched?.guard };
    this.#checked.set(group, checked);
    return checked;
  }

  #clear(group: string): void {
    const names: string[] = [];
    for (const [name, item] of this.#items) if (item.group === group) names.push(name);
    for (const name of names) this.#items.delete(name);
  }
}
