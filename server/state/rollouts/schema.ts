/** Tables of rollouts. The rollout itself is part of the head of its change request. */
import { index, integer, sqliteTable, text, uniqueIndex } from 'drizzle-orm/sqlite-core';
import type { FinalStatus, RejectionReason, RolloutState } from '../../../lib/contract/rollouts.ts';
import type { TableDeclaration } from '../tables/declaration.ts';

const requestColumns = { id: integer('id').primaryKey(), namespace: text('namespace').notNull(), number: integer('number').notNull() };

/** The request with the latest rollout of each namespace. */
export const rollouts = sqliteTable('rollouts', { ...requestColumns, state: text('state').$type<RolloutState>().notNull() }, (t) => [
  uniqueIndex('rollouts_by_namespace').on(t.namespace),
  index('rollouts_by_state').on(t.state),
]);

export const rolloutInstances = sqliteTable(
  'rollout_instances',
  {
    ...requestColumns,
    instance: text('instance').notNull(),
    /** Sequence of the rollout when the row was last written. */
    sequence: integer('sequence').notNull(),
    name: text('name').notNull(),
    caller: text('caller').notNull(),
    stage: integer('stage').notNull(),
    status: text('status').$type<FinalStatus>(),
    reason: text('reason').$type<RejectionReason>(),
    service: text('service'),
    /** 1 with a health check and 0 without; null if the instance has not reported it. */
    checked: integer('checked'),
    /** A `Failure` as JSON. */
    failure: text('failure'),
    /** For an instance that has shut down: 1 if it was healthy, 0 if not; null if that is unknown. */
    healthy: integer('healthy'),
  },
  (t) => [
    uniqueIndex('rollout_instances_by_instance').on(t.namespace, t.number, t.instance),
    index('rollout_instances_by_sequence').on(t.namespace, t.number, t.sequence),
  ],
);

const WITH_REQUEST = { since: 4, move: 'with-namespace', retention: 'with their request' } as const;

export const ROLLOUT_TABLES: readonly TableDeclaration[] = [
  { ...WITH_REQUEST, table: rollouts, key: [rollouts.namespace] },
  {
    ...WITH_REQUEST,
    table: rolloutInstances,
    added: [rolloutInstances.service, rolloutInstances.checked, rolloutInstances.failure, rolloutInstances.healthy].map((column) => ({
      since: 7,
      column,
    })),
    key: [rolloutInstances.namespace, rolloutInstances.number, rolloutInstances.instance],
  },
];
