/** Reads the present and earlier states of keys and links for one plan. It checks no access. */
import type { PolicyContent } from '../../../lib/contract/policy.ts';
import { DEFAULT_GROUP } from '../../../lib/contract/token.ts';
import type { Call, ReadResult } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError } from '../../services/errors.ts';
import { readLayer, withMinVersion } from '../../services/lists/read-layer.ts';
import { withRestricted } from '../../services/reveal-permission.ts';
import type { DescriptionHistory } from '../../state/descriptions/history.ts';
import type { QueryResult, RequestRow, RevisionRow } from '../../state/types.ts';

const CHARS_MAX = 64 * 1024 * 1024;
const PAGE_ROWS = 1000;

/** A point in history. Points of one group are ordered by their index, and others by their time. */
export interface Point {
  readonly group: string;
  readonly index: number;
  readonly timeMs: number;
  /** The index in each group, if the point is a version token. */
  readonly indexes?: ReadonlyMap<string, number>;
}
type Layer = { readonly call: Call; readonly heads: ReadonlyMap<string, Header> };
export type Header = Point & Pick<RevisionRow, 'revision' | 'deleted'>;
export type Value = RevisionRow & { readonly group: string };

export const NOW: Point = { group: '', index: 0, timeMs: Number.POSITIVE_INFINITY };

export function isAfter(a: Point, b: Point): boolean {
  const index = a.group === b.group ? b.index : b.indexes?.get(a.group);
  return index === undefined ? a.timeMs > b.timeMs : a.index > index;
}

export const justBefore = ({ group, index, timeMs }: Point): Point => ({ group, index: index - 1, timeMs: timeMs - 1 });

function headerOf(group: string, row: Pick<RevisionRow, 'group' | 'position' | 'timeMs' | 'revision' | 'deleted'>): Header {
  return { group: row.group ?? group, index: row.position.index, timeMs: row.timeMs, revision: row.revision, deleted: row.deleted };
}

/** The revision that was live at a point; 0 if there was none. If it has expired, this is the newest one that has. */
export function revisionAt(history: readonly Header[], point: Point): number {
  const found = history.find((one) => !isAfter(one, point));
  return found === undefined ? (history.at(-1)?.revision ?? 1) - 1 : found.deleted ? 0 : found.revision;
}

/** Concurrent callers share one read. */
async function cached<T>(cache: Map<string, Promise<T>>, key: string, read: () => Promise<T>): Promise<T> {
  const result = cache.get(key) ?? read();
  cache.set(key, result);
  return result;
}

/** Only the first read of a namespace has the consistency of the call. Later ones require its version, and so need no quorum. */
export class Past {
  /** The latest read of each group. */
  readonly reads = new Map<string, ReadResult<unknown>>();
  readonly #services: Services;
  readonly #call: Call;
  readonly #layers = new Map<string, Promise<Layer>>();
  readonly #revisions = new Map<string, Promise<Value | null>>();
  readonly #requests = new Map<string, Promise<readonly RequestRow[]>>();
  readonly #histories = new Map<string, Header[]>();
  #chars = 0;

  constructor(services: Services, call: Call) {
    this.#services = services;
    this.#call = withRestricted(call, 'compare');
  }

  /** The newest revision of every key that a namespace ever had, and a call that reads nothing older. */
  async layer(namespace: string): Promise<Layer> {
    return cached(this.#layers, namespace, async () => this.#readLayer(namespace));
  }

  async #readLayer(namespace: string): Promise<Layer> {
    const live = await readLayer(this.#services, this.#call, namespace, { prefix: '', values: false });
    const call = withMinVersion(this.#call, live);
    const heads = new Map<string, Header>();
    for (const row of live.data.rows()) heads.set(row.key, headerOf(live.group, { ...row, timeMs: row.updatedAtMs, deleted: false }));
    const query = { type: 'deleted', namespace, prefix: '', asOf: live.applied.index, rowsMax: PAGE_ROWS } as const;
    let after: string | null = null;
    do {
      const { data, group }: ReadResult<QueryResult<'deleted'>> = await this.#services.reads.scan(namespace, { ...query, after }, call);
      if (data.asOfGone || group !== live.group) throw new ServiceError('cursor-expired', `${namespace} changed while it was read: retry`);
      for (const row of data.rows) heads.set(row.key, headerOf(group, row));
      after = data.next;
    } while (after !== null);
    this.reads.set(live.group, live);
    return { call, heads };
  }

  /** The retained revisions of a key, from the newest back to a point at least. */
  async history(namespace: string, key: string, since: Point): Promise<readonly Header[]> {
    const { call, heads } = await this.layer(namespace);
    let headers = this.#histories.get(`${namespace} ${key}`) ?? [heads.get(key)].filter((head) => head !== undefined);
    for (let last = headers.at(-1); last !== undefined && last.revision > 1 && isAfter(last, since); last = headers.at(-1)) {
      const query = { type: 'history', namespace, key, beforeRevision: last.revision, rowsMax: Math.min(headers.length, 100) } as const;
      const { data, group } = await this.#services.reads.scan(namespace, query, call);
      headers = [...headers, ...data.rows.map((row) => headerOf(group, row))];
      this.#histories.set(`${namespace} ${key}`, headers);
      if (!data.more) break;
    }
    return headers;
  }

  /** Null for revision 0. A restricted value is present if the caller may reveal it, but the read is not audited: never send it. */
  async value(namespace: string, key: string, revision: number): Promise<Value | null | 'expired' | 'purged'> {
    if (revision === 0) return null;
    const row = await this.revision(namespace, key, revision);
    if (row === null) return 'expired';
    return row.purged === true ? 'purged' : row;
  }

  /** Null if it has expired. */
  async revision(namespace: string, key: string, revision: number): Promise<Value | null> {
    return cached(this.#revisions, `${namespace} ${revision} ${key}`, async () => {
      const query = { type: 'revision', namespace, key, revision } as const;
      const { data, group, restricted } = await this.#services.reads.scan(namespace, query, (await this.layer(namespace)).call);
      this.#chars += data?.value?.length ?? 0;
      if (this.#chars > CHARS_MAX)
        throw new ServiceError('body-too-large', 'the plan needs more than 64 MiB of values: undo less at a time');
      return data && { ...data, group: data.group ?? group, restricted };
    });
  }

  /** The points just before each write of a key that a restore to a point undoes. */
  async undone(namespace: string, key: string, point: Point): Promise<readonly Point[]> {
    return (await this.history(namespace, key, point)).filter((one) => isAfter(one, point)).map(justBefore);
  }

  /** Those of the layers that had a key at a point. */
  async holders(layers: readonly string[], key: string, point: Point): Promise<readonly string[]> {
    const found: string[] = [];
    for (const layer of layers) if (revisionAt(await this.history(layer, key, point), point) > 0) found.push(layer);
    return found;
  }

  /** The descriptions that were replaced after a point, by key. */
  async descriptions(namespace: string, point: Point): Promise<ReadonlyMap<string, DescriptionHistory>> {
    const { call } = await this.layer(namespace);
    const { data } = await this.#services.reads.scan(namespace, { type: 'descriptionHistory', namespace, fromMs: point.timeMs }, call);
    return new Map(data.map((row) => [row.key, { ...row, replaced: row.replaced.filter((one) => isAfter(one, point)) }]));
  }

  async openRequests(namespace: string): Promise<readonly RequestRow[]> {
    return cached(this.#requests, namespace, async () => {
      const query = { type: 'changeRequests', namespace, scope: null, among: 'active', before: null, rowsMax: PAGE_ROWS } as const;
      return (await this.#services.reads.scan(namespace, query, this.#call)).data.rows.filter(({ state }) => state === 'open');
    });
  }

  /** Returns a function that gives the sources of a consumer at a point. */
  async links(name: string): Promise<(point: Point) => readonly string[]> {
    const query = { type: 'documentHistory', kind: 'policy', name, beforeRevision: null, rowsMax: PAGE_ROWS } as const;
    const { rows } = (await this.#services.reads.readCluster(query, this.#call)).data;
    return (point) => {
      const row = rows.find(({ position: { index }, timeMs }) => !isAfter({ group: DEFAULT_GROUP, index, timeMs }, point));
      return (JSON.parse(row?.content ?? '{}') as PolicyContent).inherits ?? [];
    };
  }
}
