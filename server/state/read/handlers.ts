/**
 * The handler of each kind of query on one connection. A handler and its statements are made when the first such query comes: most
 * connections serve a few kinds only.
 */
import { prepareRequestReads } from '../change-requests/read.ts';
import { prepareProposals } from '../change-requests/proposals.ts';
import { prepareStopReads } from '../stops/read.ts';
import { contentHash } from '../content-hash.ts';
import type { Connection } from '../database.ts';
import type { DisposableIndex } from '../search-index/disposable-index.ts';
import { prepareCandidates } from '../search-index/candidate-entries.ts';
import { lazily } from '../lazily.ts';
import type { QueryResult, Query, QueryName } from '../types.ts';
import { prepareArchive } from '../shards/read/archive.ts';
import { OWN_EVENTS } from './audit.ts';
import { prepareFoldingAudit } from './audit-fold.ts';
import { prepareChanges } from './changes.ts';
import { prepareCompare } from '../entries/read/compare.ts';
import { prepareDeleted } from '../entries/read/deleted.ts';
import { preparePendingDeletions } from '../entries/read/pending-deletions.ts';
import { type SingleResult, prepareEntry, prepareEntryType } from '../entries/read/entry.ts';
import { type HistoryReader, prepareHistory } from '../entries/read/history.ts';
import { prepareIdempotency } from './idempotency.ts';
import type { OwnedRanges } from '../shards/read/owned-ranges.ts';
import { prepareKeys } from '../identity/read/keys.ts';
import { listEntries, prepareEntryScan } from '../entries/read/list.ts';
import type { ReadPoint } from './read-point.ts';
import { prepareNamespaces } from '../entries/read/namespaces.ts';
import { preparePaths } from '../entries/read/paths.ts';
import { preparePeople } from '../identity/read/people.ts';
import { prepareRangeRows } from '../shards/read/range-rows.ts';
import { prepareRangeSize } from '../shards/read/range-size.ts';
import { prepareRegistry } from '../shards/read/registry.ts';
import { type ValueReader, prepareStoredReader } from '../entries/read/revision-rows.ts';
import { type SearchTools, prepareNextNamespace, searchEntries } from '../entries/read/search.ts';
import type { TermTable } from './terms.ts';
import { prepareTimeline } from './timeline.ts';
import { prepareTimelineValues } from './timeline-values.ts';
import { prepareTouched } from './touched.ts';
import { prepareEventPages, prepareWebhookProgress, prepareWebhooksToEncrypt } from '../webhooks/read.ts';
import { userStatements } from '../identity/users/statements.ts';
import { prepareNewNamespaceRead } from '../new-namespaces/read.ts';
import { prepareRecentUndoRead } from '../rollouts/recent-undo.ts';
import { prepareRolloutReads } from '../rollouts/read.ts';
import type { Keyring } from '../../libraries/encryption/keyring.ts';
import { prepareEncryptionReads } from '../encryption/read.ts';
import { readTextRows } from '../redaction/read.ts';
import { prepareDescriptionHistory } from '../descriptions/history.ts';
import { preparePurgeReads } from '../purge/read.ts';

/** Handlers of queries within a transaction that the reader holds. The `ReadPoint` was read first. */
export type Handlers = { readonly [N in QueryName]: (query: Query<N>, point: ReadPoint) => QueryResult<N> };
/** Handlers of queries that are a single statement, and hence a transaction of their own. */
export type SingleHandlers = { readonly [N in QueryName]?: (query: Query<N>) => SingleResult<N> };

export interface ReadContext {
  readonly connection: Connection;
  readonly group: string;
  readonly terms: TermTable;
  readonly ownedRanges: OwnedRanges;
  readonly searchIndex: DisposableIndex | null;
  readonly keyring: Keyring;
}

function prepareTools(connection: Connection, keyring: Keyring) {
  return lazily({
    valueOf: (): ValueReader => {
      const storedOf = prepareStoredReader(connection);
      return (row) => keyring.decrypt(row, storedOf(row));
    },
    encryption: () => prepareEncryptionReads(connection, keyring),
    purges: () => preparePurgeReads(connection.db),
    ended: () => preparePendingDeletions(connection),
    scan: () => prepareEntryScan(connection),
    nextNamespace: () => prepareNextNamespace(connection),
    keys: () => prepareKeys(connection.db),
    namespaces: () => prepareNamespaces(connection),
    people: () => preparePeople(connection.db),
    users: () => lazily(userStatements(connection.db)),
  });
}

function prepareFeatureReads(
  { connection, group, keyring }: Pick<ReadContext, 'connection' | 'group' | 'keyring'>,
  tools: ReturnType<typeof prepareTools>,
  histories: { readonly history: HistoryReader },
) {
  const { db } = connection;
  const proposals = () => prepareProposals(db, histories.history, tools.valueOf, keyring);
  return lazily({
    archive: () => prepareArchive(db, histories.history, prepareStoredReader(connection), keyring),
    rollouts: () => prepareRolloutReads(db, keyring),
    requests: () => prepareRequestReads(db, group, histories.history, tools.valueOf, proposals()),
    stops: () => prepareStopReads(db),
    timeline: () => prepareTimeline(connection.sqlite, histories.history, tools.valueOf),
    timelineValues: () => prepareTimelineValues(connection, histories.history, tools.valueOf, keyring),
    compare: () => prepareCompare(db, tools.scan, histories.history, tools.valueOf),
  });
}

export function prepareHandlers({ connection, group, terms, ownedRanges, searchIndex, keyring }: ReadContext): {
  handlers: Handlers;
  singles: SingleHandlers;
} {
  const { db } = connection;
  const tools = prepareTools(connection, keyring);
  const histories = lazily({ history: () => prepareHistory(db, tools.valueOf, tools.ended) });
  const featureReads = prepareFeatureReads({ connection, group, keyring }, tools, histories);
  const singles = lazily({
    entry: () => prepareEntry(connection, keyring),
    entryType: () => prepareEntryType(connection),
    keyById: () => tools.keys.byId,
    keyBySecretHash: () => tools.keys.bySecretHash,
  });
  const handlers: Handlers = lazily({
    entry: (): Handlers['entry'] => (query, point) =>
      tools.ended.newestOf(query.namespace, query.key, point) === null ? singles.entry(query).data : null,
    entryType: (): Handlers['entryType'] => (query, point) =>
      tools.ended.newestOf(query.namespace, query.key, point) === null ? singles.entryType(query).data : null,
    keyById: (): Handlers['keyById'] => (query) => singles.keyById(query).data,
    keyBySecretHash: (): Handlers['keyBySecretHash'] => (query) => singles.keyBySecretHash(query).data,
    keys: () => tools.keys.keys,
    revision: () => histories.history.revision,
    history: () => histories.history.history,
    namespace: () => tools.namespaces.namespace,
    namespaces: () => tools.namespaces.namespaces,
    naturalNamespaces: () => tools.namespaces.naturalNamespaces,
    entries: (): Handlers['entries'] => (query, point) => listEntries(tools.scan, tools.valueOf, query, point),
    deleted: () => prepareDeleted(db, tools.scan, tools.ended),
    search: (): Handlers['search'] => {
      const { scan, valueOf, nextNamespace } = tools;
      const hasEnvelopes = (): boolean => tools.encryption.encryption({ type: 'encryption' }).hasEnvelopes;
      const search: SearchTools = { hasEnvelopes, scan, valueOf, nextNamespace, candidates: prepareCandidates(connection, searchIndex) };
      return (query, point) => searchEntries(search, query, point);
    },
    audit: (): Handlers['audit'] => {
      const audit = prepareFoldingAudit(db, OWN_EVENTS, searchIndex);
      return (query, point) => (query.of === undefined ? audit(query, group, point) : featureReads.archive.audit(query, query.of));
    },
    changes: (): Handlers['changes'] => {
      const changes = prepareChanges(db, histories.history, tools.valueOf, terms);
      return (query, point) => (query.of === undefined ? changes(query, point) : featureReads.archive.changes(query, query.of));
    },
    touched: () => prepareTouched(connection, terms),
    archive: () => featureReads.archive.archive,
    archiveRows: () => featureReads.archive.archiveRows,
    idempotency: () => prepareIdempotency(db),
    registry: () => prepareRegistry(db),
    prints: () => featureReads.compare.prints,
    lastDeletions: () => featureReads.compare.lastDeletions,
    keysAt: () => featureReads.timeline.keysAt,
    linkChanges: () => featureReads.timeline.linkChanges,
    shortValues: () => featureReads.timelineValues.shortValues,
    secretCandidates: () => featureReads.timelineValues.secretCandidates,
    rolloutAttempt: () => featureReads.timelineValues.rolloutAttempt,
    indexAt: () => featureReads.compare.indexAt,
    changeRequest: () => featureReads.requests.changeRequest,
    changeRequests: () => featureReads.requests.changeRequests,
    rollout: () => featureReads.rollouts.rollout,
    newNamespace: () => prepareNewNamespaceRead(db),
    recentUndo: () => prepareRecentUndoRead(db, histories.history),
    activeRollouts: () => featureReads.rollouts.activeRollouts,
    stops: () => featureReads.stops,
    descriptionHistory: () => prepareDescriptionHistory(connection.sqlite, 'fromMs'),
    entryHeads: () => featureReads.requests.entryHeads,
    guard: () => tools.people.guard,
    documents: () => tools.people.documents,
    documentHistory: () => tools.people.documentHistory,
    person: () => tools.people.person,
    namesakes: () => tools.people.namesakes,
    people: () => tools.people.people,
    localUser: (): Handlers['localUser'] => (query) => tools.users.localUser.get({ person: query.person }) ?? null,
    userRemoval:
      (): Handlers['userRemoval'] =>
      ({ issuer, subject }) =>
        tools.users.removal.get({ issuer, subject }) ?? null,
    keyCreators: (): Handlers['keyCreators'] => () => tools.users.keyOrigins.all(),
    localUsers: (): Handlers['localUsers'] => () => tools.users.localUsers.all(),
    webhookProgress: () => prepareWebhookProgress(db),
    webhooksToEncrypt: () => prepareWebhooksToEncrypt(connection.sqlite),
    eventsAfter: () => prepareEventPages(db),
    paths: () => preparePaths(connection, tools.valueOf, tools.nextNamespace),
    move: (): Handlers['move'] => (query) => ownedRanges.records().find((record) => record.move === query.move) ?? null,
    moves: (): Handlers['moves'] => () => ownedRanges.records(),
    rangeSize: () => prepareRangeSize(db),
    rangeRows: () => prepareRangeRows(connection, group, prepareStoredReader(connection)),
    encryption: () => tools.encryption.encryption,
    rewritePage: () => tools.encryption.rewritePage,
    purges: () => tools.purges.purges,
    purgeRows: () => tools.purges.purgeRows,
    purgeFacts: () => tools.purges.purgeFacts,
    textRows: (): Handlers['textRows'] => (query, point) => readTextRows(connection.sqlite, query, point),
    hash: (): Handlers['hash'] => () => contentHash(connection),
  });
  return { handlers, singles };
}
