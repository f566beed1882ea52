/** Brings the cache up to a write of this browser without reading, because the node may not have applied the write yet. */
import type { InfiniteData, QueryClient, QueryKey } from '@tanstack/react-query';
import type { Answer, AnswerMeta } from '../../../lib/client/types.ts';
import type { Entry, Namespace, Revision } from '../../../lib/contract/model.ts';
import type { DeletedList, History, InheritedList } from '../../../lib/contract/schemas/entries.ts';
import { formatToken, parseToken, REGISTRY_GROUP } from '../../../lib/contract/token.ts';
import { editId } from '../../../lib/changes/edit.ts';
import { withChanges } from './compare.ts';
import { toListedEntry } from './entries.ts';
import type { Matrix, MatrixView } from './matrix.ts';
import { type Listed, type Selection, concernsList, withListed } from '../../shell/queries/namespace-lists.ts';
import { type ShownMeta, ownWritesOf, reachesVersion } from '../../shell/queries/newest.ts';
import { type EntryPages, withEntry } from './patch-entries.ts';
import { withCell } from './patch-matrix.ts';

/** A saved revision. Without `description`, the key keeps its current description. */
export type SavedRevision = Revision & Pick<Entry, 'description'>;

export interface OwnWrite {
  readonly namespace: string;
  readonly token: string;
  /** What was saved; null if that is not known. */
  readonly revisions: readonly SavedRevision[] | null;
  /** The namespace itself if it was saved; null if it was deleted. */
  readonly record?: Namespace | null | undefined;
}

type Pages<T> = InfiniteData<Answer<T>>;

/**
 * Adds a write to every cached response that lacks it, or drops the response if the write cannot be added. The caller refetches
 * afterwards.
 */
export function showWrite(queries: QueryClient, write: OwnWrite): void {
  ownWritesOf(queries).set(write.namespace, write.token);
  const version = formatToken(parseToken(write.token).filter(({ group }) => group !== REGISTRY_GROUP));
  for (const { queryKey, state } of queries.getQueryCache().getAll()) {
    if (!isAffectedBy(queryKey, write) || reachesVersion(state.data, version)) continue;
    const next = state.data === undefined ? null : withWrite(queryKey, state.data, write);
    if (next === null) void queries.resetQueries({ queryKey, exact: true });
    else if (next !== state.data) {
      // A read that began before the write would bring the old value back.
      void queries.cancelQueries({ queryKey, exact: true });
      queries.setQueryData(queryKey, withOwnWritesFlag(next));
      void queries.invalidateQueries({ queryKey, exact: true, refetchType: 'none' });
    }
  }
}

function isAffectedBy([family, namespace, key, sources]: QueryKey, write: OwnWrite): boolean {
  switch (family) {
    case 'entry':
    case 'history':
      return namespace === write.namespace && (write.revisions?.some((revision) => revision.key === key) ?? true);
    case 'namespace':
    case 'entries':
    case 'whole':
    case 'deleted':
      return namespace === write.namespace;
    case 'inherited':
      return (key === 'offered' || key === 'layers') && [sources, key === 'layers' ? namespace : []].flat().includes(write.namespace);
    case 'matrix':
      return (namespace as readonly string[]).includes(write.namespace);
    default:
      return ['namespaces', 'latest', 'timeline', 'search', 'find'].includes(family as string);
  }
}

/** @returns null if the response has to be dropped */
function withWrite([family, subject, detail]: QueryKey, data: unknown, write: OwnWrite): unknown {
  const { revisions, record } = write;
  if (family === 'namespaces') return withNamespace(subject as Selection, data as Answer<Listed>, write);
  if (family === 'namespace') return record === undefined ? data : record && { ...(data as object), data: record };
  if (revisions === null) return null;
  const savedRevision = revisions.find(({ key }) => key === detail);
  switch (family) {
    case 'entry': {
      const { data: cached, meta } = data as Answer<Entry>;
      if (savedRevision === undefined || cached.revision > savedRevision.revision) return data;
      return savedRevision.deleted ? null : { data: entryOf(savedRevision, cached), meta };
    }
    case 'history': {
      const withSaved = (page: Answer<History>): Answer<History> | null =>
        savedRevision === undefined ? page : withRevision(page, savedRevision);
      return isPaged<History>(data) ? withFirstPage(data, withSaved) : withSaved(data as Answer<History>);
    }
    case 'entries': {
      let list = data as EntryPages;
      const cached = new Map(list.pages.flatMap((page) => page.data.items.map((entry) => [entry.key, entry])));
      for (const revision of revisions)
        list = withEntry(list, revision.key, revision.deleted ? null : toListedEntry(entryOf(revision, cached.get(revision.key)))) ?? list;
      return list;
    }
    case 'whole': {
      const { data: entries, meta } = data as Answer<readonly Entry[]>;
      const cached = new Map(entries.map((entry) => [entry.key, entry]));
      const changes = revisions.map((one) => ({ key: one.key, entry: one.deleted ? null : entryOf(one, cached.get(one.key)) }));
      return { data: withChanges(entries, changes), meta };
    }
    case 'matrix':
      return revisions.reduce((matrix, revision) => withCell(matrix, detail as MatrixView, revision), data as Matrix);
    case 'inherited':
      return withReplaced(data as Answer<InheritedList>, revisions);
    case 'deleted': {
      if (revisions.some(({ deleted }) => deleted)) return null;
      const isRestored = ({ key }: Revision): boolean => revisions.some((revision) => revision.key === key);
      return withItems(data as Pages<DeletedList>, (items) => items.filter((item) => !isRestored(item)));
    }
    default:
      return null;
  }
}

/** @returns null for a new or deleted key: only a read tells whether its source masks it, or what it has hidden */
function withReplaced(read: Answer<InheritedList>, revisions: readonly SavedRevision[]): Answer<InheritedList> | null {
  const saved = new Map(revisions.filter(({ deleted }) => !deleted).map((revision) => [editId(revision), revision]));
  if (read.data.items.filter((entry) => saved.has(editId(entry))).length < revisions.length) return null;
  const items = read.data.items.map((entry) => {
    const revision = saved.get(editId(entry));
    if (revision === undefined || entry.revision > revision.revision || entry.restricted === true) return entry;
    return { ...entry, ...entryOf(revision, entry) };
  });
  return { ...read, data: { ...read.data, items } };
}

export function entryOf(revision: SavedRevision, cached: Entry | undefined): Entry {
  const { namespace, key, type, version, message, time, restricted } = revision;
  return {
    namespace,
    key,
    type,
    version,
    message,
    restricted,
    revision: revision.revision,
    value: revision.value ?? undefined,
    description: (revision.description ?? cached?.description) || undefined,
    createdAt: cached?.createdAt ?? time,
    updatedAt: time,
    updatedBy: revision.author,
  };
}

/** @returns null if revisions between the newest one and this one are missing */
function withRevision(page: Answer<History>, revision: Revision): Answer<History> | null {
  const { items } = page.data;
  const newest = items[0]?.revision ?? 0;
  if (newest >= revision.revision) return page;
  return newest + 1 === revision.revision ? { ...page, data: { ...page.data, items: [revision, ...items] } } : null;
}

function withNamespace(selection: Selection, list: Answer<Listed>, { namespace, record, revisions }: OwnWrite): Answer<Listed> {
  const entries = revisions?.length ?? 0;
  // Saving an entry creates its namespace.
  const isCreated = entries > 0 && !list.data.items.some((item) => item.namespace === namespace);
  const item = record === undefined && isCreated ? { namespace, description: '', owner: '', entries } : record;
  if (item === undefined || !concernsList(selection, list.data, namespace)) return list;
  return { ...list, data: withListed(selection, list.data, namespace, item) };
}

function isPaged<T>(data: unknown): data is Pages<T> {
  return 'pages' in (data as object);
}

function withFirstPage<T>(list: Pages<T>, change: (page: Answer<T>) => Answer<T> | null): Pages<T> | null {
  const first = list.pages[0] && change(list.pages[0]);
  return first ? { ...list, pages: list.pages.with(0, first) } : null;
}

function withItems<T extends { readonly items: readonly unknown[] }>(list: Pages<T>, change: (items: T['items']) => T['items']): Pages<T> {
  return { ...list, pages: list.pages.map((page) => ({ ...page, data: { ...page.data, items: change(page.data.items) } })) };
}

function withOwnWritesFlag(data: unknown): unknown {
  const mark = <T extends { readonly meta: AnswerMeta }>(page: T): T & { readonly meta: ShownMeta } => ({
    ...page,
    meta: { ...page.meta, withOwnWrites: true },
  });
  return isPaged(data) ? withFirstPage(data, mark) : mark(data as Answer<unknown>);
}
