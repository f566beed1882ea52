/** All tables. Their order is part of the state hash, and the order in which a move copies them: add new ones at the end. */
import { PASSING_BLOCKS_TABLE, REQUEST_TABLES } from '../change-requests/tables.ts';
import { DESCRIPTION_HISTORY_TABLE } from '../descriptions/history.ts';
import { DESCRIPTIONS_TABLE } from '../descriptions/schema.ts';
import { apiKeys, documents, people } from '../identity/schema.ts';
import { archivedEvents, archives, ledger, moves, registry } from '../shards/schema.ts';
import { audit, cluster, idempotency, lineages, meta, terms } from '../schema.ts';
import { deletions, entries, namespaces, revisions } from '../entries/schema.ts';
import type { TableDeclaration } from './declaration.ts';
import { WEBHOOK_PROGRESS_TABLE } from '../webhooks/schema.ts';
import { LOCAL_USERS_TABLE, USER_REMOVALS_TABLE } from '../identity/users/schema.ts';
import { NEW_NAMESPACES_TABLE } from '../new-namespaces/schema.ts';
import { ROLLOUT_TABLES } from '../rollouts/schema.ts';
import { ENCRYPTION_TABLE } from '../encryption/schema.ts';
import { HOLDS_TABLE } from '../holds/schema.ts';
import { MANAGED_NAMESPACES_TABLE, STOPS_TABLE } from '../stops/schema.ts';
import { PURGES_TABLE } from '../purge/schema.ts';

const GROUP_DATA = { stays: 'describes the group itself' };
const CLUSTER_DATA = { stays: 'describes the cluster, and is in `default` only' };
const LOG_HISTORY = { stays: "is the history of a group's log" };

function addedFacts({ change, request, subject, sharing }: typeof audit | typeof archivedEvents): NonNullable<TableDeclaration['added']> {
  return [change, request, subject, sharing].map((column) => ({ since: 10, column }));
}

export const TABLES: readonly TableDeclaration[] = [
  {
    table: meta,
    since: 1,
    added: [
      { since: 4, column: meta.lastRowId },
      { since: 4, column: meta.readGuard },
    ],
    key: [meta.id],
    unhashed: [meta.id, meta.expiredRevisionId],
    move: GROUP_DATA,
    retention: 'one row',
  },
  { table: cluster, since: 1, key: [cluster.id], unhashed: [cluster.id], move: GROUP_DATA, retention: 'one row' },
  { table: lineages, since: 1, key: [lineages.seq], unhashed: [lineages.seq], move: GROUP_DATA, retention: 'one row per restore' },
  { table: terms, since: 1, key: [terms.term], move: LOG_HISTORY, retention: 'the newest TERMS_KEPT' },
  { table: namespaces, since: 1, key: [namespaces.namespace], unhashed: [namespaces.id], move: 'custom', retention: 'until deleted' },
  {
    table: entries,
    since: 1,
    key: [entries.namespace, entries.key],
    unhashed: [entries.id, entries.revisionId],
    move: 'custom',
    retention: 'permanent, so that revision numbers never restart',
  },
  { table: audit, since: 1, added: addedFacts(audit), key: [audit.id], move: LOG_HISTORY, retention: 'by age, in apply/expire.ts' },
  {
    table: apiKeys,
    since: 1,
    added: [
      { since: 4, column: apiKeys.reveal },
      { since: 6, column: apiKeys.creatorId },
      { since: 13, column: apiKeys.revealSources },
    ],
    key: [apiKeys.keyId],
    unhashed: [apiKeys.rowId],
    move: CLUSTER_DATA,
    retention: 'permanent',
  },
  { table: idempotency, since: 1, key: [idempotency.scope], move: 'custom', retention: 'by age and count, in apply/expire.ts' },
  { table: moves, since: 2, key: [moves.move], unhashed: [moves.id], move: GROUP_DATA, retention: 'permanent, for late steps' },
  { table: registry, since: 2, key: [registry.id], unhashed: [registry.id], move: CLUSTER_DATA, retention: 'one row' },
  { table: ledger, since: 2, key: [ledger.epoch], move: CLUSTER_DATA, retention: 'permanent, for old version tokens' },
  {
    table: archives,
    since: 2,
    key: [archives.groupId],
    unhashed: [archives.id],
    move: LOG_HISTORY,
    retention: 'one row per retired group',
  },
  {
    table: archivedEvents,
    since: 2,
    added: [{ since: 5, column: archivedEvents.envelope }, ...addedFacts(archivedEvents)],
    key: [archivedEvents.groupId, archivedEvents.id],
    unhashed: [archivedEvents.rowId],
    move: LOG_HISTORY,
    retention: 'by age, in shards/apply/archive.ts',
  },
  {
    table: documents,
    since: 3,
    key: [documents.kind, documents.name, documents.revision],
    unhashed: [documents.id],
    move: CLUSTER_DATA,
    retention: 'permanent',
  },
  {
    table: people,
    since: 3,
    key: [people.personId],
    unhashed: [people.rowId],
    move: CLUSTER_DATA,
    retention: 'by last sign-in, in identity/apply/people.ts',
  },
  {
    table: deletions,
    since: 3,
    key: [deletions.id],
    unhashed: [deletions.id],
    move: { stays: 'a move waits until the deletions in its range are finished' },
    retention: 'until swept',
  },
  {
    table: revisions,
    since: 1,
    added: [
      { since: 5, column: revisions.envelope },
      { since: 10, column: revisions.typeFromFile },
    ],
    key: [revisions.namespace, revisions.key, revisions.revision],
    move: 'custom',
    retention: 'by age and count, in apply/expire.ts',
  },
  DESCRIPTIONS_TABLE,
  LOCAL_USERS_TABLE,
  USER_REMOVALS_TABLE,
  ...REQUEST_TABLES,
  ...ROLLOUT_TABLES,
  WEBHOOK_PROGRESS_TABLE,
  ENCRYPTION_TABLE,
  PURGES_TABLE,
  HOLDS_TABLE,
  DESCRIPTION_HISTORY_TABLE,
  STOPS_TABLE,
  PASSING_BLOCKS_TABLE,
  MANAGED_NAMESPACES_TABLE,
  NEW_NAMESPACES_TABLE,
];
