/** Tables of change requests. Changes and steps are only added; the row of the request is what they add up to. */
import { blob, index, integer, sqliteTable, text, uniqueIndex } from 'drizzle-orm/sqlite-core';
import type { RequestState, StepKind } from '../../../lib/contract/change-requests.ts';
import type { EntryType } from '../../../lib/contract/model.ts';
import type { ProposedChange } from './types.ts';
import type { RolloutCause } from '../../../lib/contract/rollouts.ts';

const requestColumns = { id: integer('id').primaryKey(), namespace: text('namespace').notNull(), number: integer('number').notNull() };

export const changeRequests = sqliteTable(
  'change_requests',
  {
    ...requestColumns,
    /** `expired` is all that stays of the newest request of a namespace, so that its number is not used again. */
    state: text('state').$type<RequestState | 'expired'>().notNull(),
    createdMs: integer('created_ms').notNull(),
    /** Time from which retention counts; null while somebody still has to act. */
    endedMs: integer('ended_ms'),
    /** 1 if the request is published as soon as it is approved. */
    automatic: integer('automatic').notNull(),
    /** `RequestHead` as JSON; null once expired. */
    head: text('head'),
  },
  (t) => [
    uniqueIndex('change_requests_by_number').on(t.namespace, t.number),
    index('change_requests_by_time').on(t.createdMs, t.namespace, t.number),
    index('change_requests_by_end').on(t.endedMs, t.createdMs, t.namespace, t.number),
    index('change_requests_automatic').on(t.automatic, t.createdMs, t.namespace, t.number),
    index('change_requests_by_state').on(t.namespace, t.state),
  ],
);

/** The change of one key in one iteration. It holds until a later iteration has a row for the key. */
export const requestChanges = sqliteTable(
  'request_changes',
  {
    ...requestColumns,
    key: text('key').notNull(),
    iteration: integer('iteration').notNull(),
    op: text('op').$type<ProposedChange['op']>().notNull(),
    revision: integer('revision').notNull(),
    type: text('type').$type<EntryType>(),
    description: text('description'),
    /** CRC32C of the value and what it belongs to; null without a value. */
    hash: integer('hash'),
    value: text('value'),
    envelope: blob('envelope', { mode: 'buffer' }),
    keepResolvedAt: text('keep_resolved_at'),
    typeOrigin: text('type_origin').$type<'file'>(),
    ifRestricted: integer('if_restricted').$type<1>(),
    ifChanged: integer('if_changed').$type<1>(),
    /** Of an undo: the revisions that it stops, as JSON. */
    undoes: text('undoes'),
    /** CRC32C of the description that this one replaces. A copy of its text would outlast a redaction. */
    baseDescription: integer('base_description'),
  },
  (t) => [uniqueIndex('request_changes_by_key').on(t.namespace, t.number, t.key, t.iteration)],
);

export const requestSteps = sqliteTable(
  'request_steps',
  {
    ...requestColumns,
    /** Counts from 1 in each request. */
    step: integer('step').notNull(),
    kind: text('kind').$type<StepKind>().notNull(),
    iteration: integer('iteration').notNull(),
    actorId: text('actor_id').notNull(),
    actor: text('actor').notNull(),
    timeMs: integer('time_ms').notNull(),
    /** What the step is about: the key of a comment, the name of a dismissed reviewer. */
    subject: text('subject'),
    text: text('text').notNull(),
    /** Of a rollback. */
    cause: text('cause').$type<RolloutCause>(),
  },
  (t) => [uniqueIndex('request_steps_by_step').on(t.namespace, t.number, t.step)],
);

/** The keys of a superseded request with a reviewer's block. The next request of `apply` for one of them takes the block over. */
export const passingBlocks = sqliteTable(
  'passing_blocks',
  {
    id: integer('id').primaryKey(),
    namespace: text('namespace').notNull(),
    number: integer('number').notNull(),
    key: text('key').notNull(),
    isPassed: integer('is_passed').$type<0 | 1>().notNull(),
  },
  (t) => [uniqueIndex('passing_blocks_by_key').on(t.namespace, t.number, t.key)],
);
