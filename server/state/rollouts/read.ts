/** Queries on rollouts. */
import type { BetterSQLite3Database } from 'drizzle-orm/better-sqlite3';
import type { Failure } from '../../../lib/contract/instances.ts';
import { isActive, planMs } from '../../../lib/contract/rollouts.ts';
import { endingRollbacks } from './rollbacks.ts';
import { prepareRequestStore } from '../change-requests/store.ts';
import type { ReadPoint } from '../read/read-point.ts';
import type { QueryResult, Query } from '../types.ts';
import type { rolloutInstances } from './schema.ts';
import { prepareRolloutStore } from './store.ts';
import type { InstanceRow, RolloutQueries } from './types.ts';
import type { Keyring } from '../../libraries/encryption/keyring.ts';

type QueryHandlers = { readonly [N in Exclude<keyof RolloutQueries, 'recentUndo'>]: (query: Query<N>, point: ReadPoint) => QueryResult<N> };

type StoredInstance = Omit<typeof rolloutInstances.$inferSelect, 'id' | 'namespace' | 'number'>;

function rowOf({ service, checked, failure, healthy, ...row }: StoredInstance): InstanceRow {
  return {
    ...row,
    service: service ?? undefined,
    checked: checked === null ? undefined : checked === 1,
    failure: failure === null ? undefined : (JSON.parse(failure) as Failure),
    healthy: healthy === null ? undefined : healthy === 1,
  };
}

export function prepareRolloutReads(db: BetterSQLite3Database, keyring: Keyring): QueryHandlers {
  const requests = prepareRequestStore(db);
  const store = prepareRolloutStore(db);

  function recentRollbacks(nowMs: number): QueryResult<'activeRollouts'> {
    return store.rolledBack.all().flatMap((row) => {
      const { rollout, updatedMs = 0 } = requests.head(row) ?? {};
      if (rollout === undefined || rollout.selected === 0) return [];
      const fromMs = nowMs - planMs(rollout.plan.timeout);
      const timeMs = updatedMs > fromMs ? endingRollbacks(requests.steps.all(row)).at(-1)?.timeMs : undefined;
      return timeMs !== undefined && timeMs > fromMs ? { ...row, rollback: { id: rollout.id, timeMs } } : [];
    });
  }

  return {
    rollout({ namespace, number: requestedNumber, known }) {
      const number = requestedNumber ?? store.latest.get({ namespace })?.number;
      const request = number === undefined ? null : requests.head({ namespace, number });
      if (request?.rollout === undefined) return { rollout: null };
      const { rollout: head, iteration, isUndo } = request;
      const isKnown = known?.id === head.id;
      const storedChanges = isKnown || !isActive(head.state) ? [] : requests.changes(request);
      const settled = new Set(head.settled?.map(({ key }) => key));
      // A part of a candidate was never reviewed, so one with a purged value changes nothing.
      const changes = (storedChanges.some(({ isPurged }) => isPurged) ? [] : storedChanges).flatMap((change) => {
        const { op, key, revision, type } = change;
        return op === 'describe' || settled.has(key)
          ? []
          : { op, key, revision, type, value: op === 'put' ? keyring.decrypt({ namespace, key }, requests.value(request, change)) : null };
      });
      const after = isKnown ? known.sequence : head.firstSequence;
      const instances =
        requestedNumber !== null || isActive(head.state) ? store.instances.all({ namespace, number, after }).map(rowOf) : [];
      return {
        rollout: { number: request.number, iteration, head, isUndo, publishedAt: request.published?.at ?? null, changes, instances },
      };
    },
    activeRollouts({ returningAtMs }, { ownership }) {
      const active = store.active.all();
      const rows =
        returningAtMs === undefined
          ? active
          : [...active.map((row) => ({ ...row, isUndo: requests.head(row)?.isUndo })), ...recentRollbacks(returningAtMs)];
      return rows.filter(({ namespace }) => ownership.owns(namespace));
    },
  };
}
