/** Statements on the tables of change requests, for the writer and for readers. */
import { crc32c } from '@node-rs/crc32';
import { type Column, type SQL, and, count, desc, eq, inArray, isNull, lt, max, sql } from 'drizzle-orm';
import type { BetterSQLite3Database } from 'drizzle-orm/better-sqlite3';
import { descriptions } from '../descriptions/schema.ts';
import { StateCorruptionError } from '../errors.ts';
import { changeRequests, passingBlocks, requestChanges, requestSteps } from './schema.ts';
import type { ProposedChange, RequestChangeRow, RequestHead } from './types.ts';
import { rolloutInstances, rollouts } from '../rollouts/schema.ts';
import type { Stored } from '../../libraries/encryption/envelope.ts';
import { isPurged, plaintextBytesIn, storedIn } from '../stored-value.ts';
import { prepareBy } from '../lookups.ts';

const p = sql.placeholder;

const ATTEMPT_STEPS = ['edit', 'auto-publish', 'cancel-auto-publish', 'rollout-start', 'rollout-rollback'] as const;

type RequestName = Pick<RequestHead, 'namespace' | 'number'>;

/** A change without its value. */
export interface StoredChange extends Pick<RequestChangeRow, 'op' | 'key' | 'revision' | 'type' | 'description'> {
  readonly id: number;
  /** The one that has last set it. */
  readonly iteration: number;
  readonly bytes: number;
  readonly isPurged: boolean;
  readonly keepResolvedAt: string | null;
  readonly typeOrigin: 'file' | null;
  readonly ifRestricted: 1 | null;
  readonly ifChanged: 1 | null;
  readonly undoes: string | null;
  readonly baseDescription: number | null;
}

export function changeHash({ namespace, number }: RequestName, key: string, value: Stored): number {
  return crc32c(value, crc32c(`${namespace}\n${number}\n${key}\n`));
}

function matchesRequest(table: Readonly<Record<'namespace' | 'number', Column>>): SQL | undefined {
  return and(eq(table.namespace, p('namespace')), eq(table.number, p('number')));
}

/** Statements that find the names of requests. */
function prepareSearches(db: BetterSQLite3Database) {
  return {
    /** The requests of a namespace with `whenApproved`. */
    scheduled: db
      .select({ number: changeRequests.number })
      .from(changeRequests)
      .where(and(eq(changeRequests.namespace, p('namespace')), eq(changeRequests.state, 'open'), sql`+${changeRequests.automatic} = 1`))
      .orderBy(changeRequests.id)
      .prepare(),
    unended: db
      .select({ namespace: changeRequests.namespace, number: changeRequests.number })
      .from(changeRequests)
      .where(isNull(changeRequests.endedMs))
      .orderBy(changeRequests.createdMs, changeRequests.namespace, changeRequests.number)
      .prepare(),
    endedBefore: db
      .select({ namespace: changeRequests.namespace, number: changeRequests.number })
      .from(changeRequests)
      .where(lt(changeRequests.endedMs, p('beforeMs')))
      .orderBy(changeRequests.endedMs, changeRequests.createdMs, changeRequests.namespace, changeRequests.number)
      .limit(p('rows'))
      .prepare(),
  };
}

/** A description has no revision, so a change remembers which one it replaces. */
function prepareDescriptions(db: BetterSQLite3Database) {
  const stored = db
    .select({ description: descriptions.description })
    .from(descriptions)
    .where(and(eq(descriptions.namespace, p('namespace')), eq(descriptions.key, p('key'))))
    .prepare();
  const currentOf = (namespace: string, key: string): string => stored.get({ namespace, key })?.description ?? '';
  return {
    baseDescription: ({ namespace }: RequestName, { key, revision, description }: ProposedChange): number | null =>
      description === null || revision === 0 ? null : crc32c(currentOf(namespace, key)),
    /** The description that the key has got since the change was proposed, if the change would replace it. */
    laterDescription({ namespace }: RequestName, { key, description, baseDescription }: StoredChange): string | undefined {
      if (baseDescription === null) return undefined;
      const current = currentOf(namespace, key);
      return current === description || crc32c(current) === baseDescription ? undefined : current;
    },
  };
}

export function prepareRequestStore(db: BetterSQLite3Database) {
  const inNamespace = eq(changeRequests.namespace, p('namespace'));
  const { id, op, key, revision, type, description, hash } = requestChanges;
  const head = db.select({ head: changeRequests.head }).from(changeRequests).where(matchesRequest(changeRequests)).prepare();
  const step = db
    .select({ id: requestSteps.id })
    .from(requestSteps)
    .where(and(matchesRequest(requestSteps), eq(requestSteps.step, p('step'))))
    .prepare();
  const changes = db
    .select({
      id,
      op,
      key,
      revision,
      type,
      description,
      hash,
      keepResolvedAt: requestChanges.keepResolvedAt,
      typeOrigin: requestChanges.typeOrigin,
      ifRestricted: requestChanges.ifRestricted,
      ifChanged: requestChanges.ifChanged,
      undoes: requestChanges.undoes,
      baseDescription: requestChanges.baseDescription,
      iteration: requestChanges.iteration,
      bytes: plaintextBytesIn(requestChanges),
    })
    .from(requestChanges)
    .where(matchesRequest(requestChanges))
    .orderBy(key, requestChanges.iteration)
    .prepare();
  const changedIn = db
    .select({ iteration: max(requestChanges.iteration) })
    .from(requestChanges)
    .where(matchesRequest(requestChanges))
    .prepare();
  const selectValue = prepareBy(db.select({ hash, value: storedIn(requestChanges) }).from(requestChanges), id, 'id');

  return {
    /** The request; null if there is none, or if it expired while a move was copying it, so that its last step is missing. */
    head({ namespace, number }: RequestName): RequestHead | null {
      const found = JSON.parse(head.get({ namespace, number })?.head ?? 'null') as RequestHead | null;
      return found === null || step.get({ namespace, number, step: found.stepCount }) === undefined ? null : found;
    },
    /** The changes of an iteration, by default the current one, in the order of their keys. */
    changes({ namespace, number }: RequestName, iteration = Infinity): readonly StoredChange[] {
      const newest = new Map(
        changes
          .all({ namespace, number })
          .filter((row) => row.iteration <= iteration)
          .map((row) => [row.key, row]),
      );
      return [...newest.values()].flatMap((row) =>
        row.op === 'drop'
          ? []
          : [{ ...row, op: row.op, bytes: row.bytes ?? 0, isPurged: row.op === 'put' && isPurged({ ...row, deleted: 0 }) }],
      );
    },
    /** The last iteration that added, replaced or dropped a change. */
    changedIn: ({ namespace, number }: RequestName): number => changedIn.get({ namespace, number })?.iteration ?? 1,
    /** The verified value of a put, as it is stored. */
    value(name: RequestName, change: StoredChange): Stored {
      const row = selectValue.get({ id: change.id });
      if (row !== undefined && row.value !== null && row.hash === changeHash(name, change.key, row.value)) return row.value;
      throw new StateCorruptionError(
        `the value of ${change.key} in change request ${name.number} of ${name.namespace} does not match its hash`,
      );
    },
    steps: db.select().from(requestSteps).where(matchesRequest(requestSteps)).orderBy(requestSteps.step).prepare(),
    /** The last step that has begun or ended an attempt to publish, or an iteration. */
    lastAttempt: db
      .select({ kind: requestSteps.kind, actorId: requestSteps.actorId, actor: requestSteps.actor, text: requestSteps.text })
      .from(requestSteps)
      .where(and(matchesRequest(requestSteps), inArray(requestSteps.kind, ATTEMPT_STEPS)))
      .orderBy(desc(requestSteps.step))
      .limit(1)
      .prepare(),
    newest: db
      .select({ number: changeRequests.number, state: changeRequests.state })
      .from(changeRequests)
      .where(inNamespace)
      .orderBy(desc(changeRequests.number))
      .limit(1)
      .prepare(),
    unfinished: db
      .select({ count: count() })
      .from(changeRequests)
      .where(and(inNamespace, inArray(changeRequests.state, ['draft', 'open'])))
      .prepare(),
    passingBlocks: db
      .select()
      .from(passingBlocks)
      .where(and(eq(passingBlocks.namespace, p('namespace')), eq(passingBlocks.isPassed, 0)))
      .orderBy(passingBlocks.number, passingBlocks.key)
      .prepare(),
    ...prepareSearches(db),
    ...prepareDescriptions(db),
    /** Statements that remove a request from each table but that of stops. */
    removals: [changeRequests, requestChanges, requestSteps, rollouts, rolloutInstances, passingBlocks].map((table) =>
      db.delete(table).where(matchesRequest(table)).prepare(),
    ),
  };
}
