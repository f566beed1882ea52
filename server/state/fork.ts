/**
 * Begins a new lineage, from which a restored or recovered cluster starts. The state keeps everything up to its applied index, records that
 * its lineage ends there, and belongs to the only member of a new cluster.
 */
import { and, between, desc, eq } from 'drizzle-orm';
import type { LogPosition } from '../../lib/contract/model.ts';
import type { PolicyContent } from '../../lib/contract/policy.ts';
import type { Restriction } from '../../lib/contract/restricted.ts';
import { PATTERNS_MAX } from '../../lib/contract/schemas/policies.ts';
import { DEFAULT_GROUP } from '../../lib/contract/token.ts';
import { assert, must } from '../../lib/kernel/assert.ts';
import { formatClock } from '../clock/hlc.ts';
import { withForks } from '../shards/forks.ts';
import { changeRequests, requestSteps } from './change-requests/schema.ts';
import type { RequestHead } from './change-requests/types.ts';
import { type Connection, connectWriter } from './database.ts';
import { migrate } from './ddl.ts';
import { withStateErrors } from './errors.ts';
import { PEOPLE_LEVEL } from './levels.ts';
import { readApplied, readCluster } from './genesis.ts';
import { audit, cluster, lineages, meta } from './schema.ts';
import { documents } from './identity/schema.ts';
import { registry } from './shards/schema.ts';
import { parseRegistry, registryContent } from './shards/registry-content.ts';
import { type MemberInfo, confOfMembers } from './member-info.ts';
import { prepareEncryptionRow } from './encryption/schema.ts';
import { REWRITE_START, UNENCRYPTED } from './encryption/types.ts';
import type { KeyUse } from './encryption/key-ids.ts';
import { jsonData } from '../../lib/values/json-data.ts';
import { entryIdsAtLevel } from './audit-ids.ts';

export interface GroupStart {
  readonly group: string;
  /** Last position that the state has applied. */
  readonly fork: LogPosition;
  /** Term at the start. The first election has a higher one. */
  readonly term: number;
}

export interface Fork {
  /** New id of 8 lower-case hexadecimal digits. */
  readonly lineageId: string;
  /** The only member and voter of the new cluster; null for a cluster with a shared log, where nobody votes. */
  readonly member: MemberInfo | null;
  /** Reason for the fork in words, for the audit. */
  readonly message: string;
  /** Wall time of the fork. */
  readonly atMs: number;
  /** Encryption keys of all groups, unless `default` is known to record them. */
  readonly keys?: readonly KeyUse[];
  /** The encryption key that is activated if the cluster has none. */
  readonly firstKeyId?: string | undefined;
  /** Restrictions that `default` has lifted, and that older states of other groups still need. */
  readonly restrictions?: readonly Restriction[];
  /** Whether the state stands in for a lost one, so that no earlier version is kept. */
  readonly isRecreated?: boolean;
}

/**
 * Forks the state in a file that nobody has open. This is durable with the next checkpoint.
 *
 * @returns the last position that both lineages share
 */
export function forkState(path: string, fork: Fork): LogPosition {
  return withStateErrors('write', () => {
    const connection = connectWriter(path);
    try {
      migrate(connection.sqlite);
      return connection.sqlite.transaction(() => writeFork(connection, fork))();
    } finally {
      connection.sqlite.close();
    }
  });
}

/** Records in the registry of `default` where the log of each group is forked. Call it before the state is forked. */
export function recordForks(path: string, starts: readonly GroupStart[]): void {
  withStateErrors('write', () => {
    const { db, sqlite } = connectWriter(path);
    try {
      const record = parseRegistry(db.select().from(registry).get());
      const groups = withForks(record.groups, new Map(starts.map(({ group, fork, term }) => [group, { index: fork.index, term }])));
      db.update(registry)
        .set({ content: registryContent({ ...record, groups }) })
        .run();
    } finally {
      sqlite.close();
    }
  });
}

function writeFork(connection: Connection, fork: Fork): LogPosition {
  const { lineageId, member, message, atMs, keys = [], firstKeyId, restrictions = [], isRecreated = false } = fork;
  const { db } = connection;
  const applied = readApplied(connection);
  const { identity } = readCluster(connection);
  assert(!identity.lineages.some(({ id }) => id === lineageId), () => `the lineage ${lineageId} was there before`);
  const seq = identity.lineages.length - 1;
  assert(identity.lineages[seq]?.forkIndex === null, 'the current lineage has no fork');
  db.update(lineages)
    .set({ forkIndex: isRecreated ? 0 : applied.index })
    .where(eq(lineages.seq, seq))
    .run();
  db.insert(lineages)
    .values({ seq: seq + 1, lineageId, forkIndex: null })
    .run();
  const members = member === null ? [] : [member];
  const confState = confOfMembers(members);
  db.update(cluster)
    .set({ confState: JSON.stringify(confState), members: JSON.stringify(members) })
    .run();
  invalidateLostHistory(connection, identity.group, lineageId);
  if (identity.group === DEFAULT_GROUP) adoptKeys(connection, keys, firstKeyId, applied.index);
  else forgetPurges(connection);
  if (identity.group === DEFAULT_GROUP) restrictAgain(connection, restrictions, applied, atMs);
  repeatRewrite(connection, identity.group);
  unschedule(connection, atMs);
  writeAudit(connection, applied, message, atMs);
  return applied;
}

/** Amount by which a restore raises the numbers of changes: more than the lost history can have used. */
const LOST_CHANGES = 2 ** 32;

/**
 * Invalidates numbers from the lost history. Every entry counts as changed now, so that waiting clients wake up. Groups other than
 * `default` may know an epoch of the rules that the restored `default` does not have, and are notified again.
 */
function invalidateLostHistory({ db }: Connection, group: string, lineageId: string): void {
  const { level, lastChange } = must(db.select().from(meta).get(), 'a state has its meta row');
  if (level >= PEOPLE_LEVEL) {
    const change = lastChange + LOST_CHANGES + (Number.parseInt(lineageId, 16) % 2 ** 30);
    db.update(meta).set({ lastChange: change, changeFloor: change }).run();
  }
  if (group !== DEFAULT_GROUP) db.update(meta).set({ guard: 0, readGuard: 0 }).run();
}

/**
 * Any group of a survivor may have missed an activation. The newest one that a group knows counts, and every other key of a stored value
 * stays in use until the rewrite has finished.
 */
function adoptKeys({ db }: Connection, groups: readonly KeyUse[], firstKeyId: string | undefined, epoch: number): void {
  const row = prepareEncryptionRow(db);
  const state = row.read();
  const [newestKeyUse] = groups.filter((group) => group.epoch > state.epoch).toSorted((a, b) => b.epoch - a.epoch);
  const ids = [...(newestKeyUse?.recorded ?? []), state.keyId, ...state.previousKeyIds, ...groups.flatMap(({ stored }) => stored)];
  const [keyId = firstKeyId, ...previousKeyIds] = new Set(ids.filter((id) => id !== null));
  if (keyId === undefined) return;
  if (keyId === state.keyId) return row.write({ ...state, previousKeyIds });
  // An activation begins an epoch of the rules.
  db.update(meta).set({ guard: epoch }).run();
  row.write({ ...state, hasEnvelopes: true, keyId, previousKeyIds, epoch, cursor: REWRITE_START, isScrubDue: true });
}

/** Adds a revision to each policy, and begins an epoch of the rules. */
function restrictAgain({ db }: Connection, restrictions: readonly Restriction[], { term, index }: LogPosition, timeMs: number): void {
  for (const { path: name, patterns } of restrictions) {
    const matchesPath = and(eq(documents.kind, 'policy'), eq(documents.name, name));
    const last = must(
      db.select().from(documents).where(matchesPath).orderBy(desc(documents.revision)).get(),
      'a lifted restriction had a policy',
    );
    const policy = jsonData(last.content ?? '{}') as PolicyContent;
    const restricted = [...(policy.restricted ?? []), ...patterns];
    db.insert(documents)
      .values({
        kind: 'policy',
        name,
        revision: last.revision + 1,
        positionTerm: term,
        positionIndex: index,
        timeMs,
        actor: 'system',
        actorId: '',
        message: 'restricted again: the restored values are from before the restriction was lifted',
        content: JSON.stringify({ ...policy, restricted: restricted.length > PATTERNS_MAX ? ['**'] : restricted }),
      })
      .run();
  }
  if (restrictions.length > 0) db.update(meta).set({ guard: index, readGuard: index }).run();
}

/** The groups of a backup are copied one after another, so `default` cannot vouch for the rewrite of the others. All are checked again. */
function repeatRewrite({ db }: Connection, group: string): void {
  const row = prepareEncryptionRow(db);
  const state = row.read();
  if (state.keyId === null) return;
  if (group !== DEFAULT_GROUP) row.write({ ...state, epoch: 0, cursor: null });
  else if (db.select().from(registry).get() !== undefined) row.write({ ...state, cursor: REWRITE_START, isScrubDue: true });
}

const UNSCHEDULED = 'the cluster was restored, recovered or migrated to another log';

/** A request that was to publish or roll out by itself may have been cancelled in the lost history. Its approvals stay. */
function unschedule({ db }: Connection, timeMs: number): void {
  for (const { id, namespace, number, head } of db.select().from(changeRequests).where(eq(changeRequests.automatic, 1)).all()) {
    const before = JSON.parse(must(head, 'a scheduled request has its head')) as RequestHead;
    const step = before.stepCount + 1;
    const after: RequestHead = { ...before, whenApproved: null, waiting: undefined, stepCount: step, updatedMs: timeMs };
    db.update(changeRequests)
      .set({ automatic: 0, head: JSON.stringify(after) })
      .where(eq(changeRequests.id, id))
      .run();
    const record = { kind: 'cancel-auto-publish', actor: 'system', actorId: '', text: UNSCHEDULED } as const;
    db.insert(requestSteps)
      .values({ ...record, namespace, number, step, iteration: before.iteration, timeMs })
      .run();
  }
}

/** Ids of purges are indexes of `default`, which may be restored to an earlier moment and use them again. */
function forgetPurges({ db }: Connection): void {
  const row = prepareEncryptionRow(db);
  const state = row.read();
  if (state.purged.ids.length > 0) row.write({ ...state, purged: UNENCRYPTED.purged });
}

/** Writes an event at the fork itself, after those of the entry there. Both lineages agree on everything before it. */
function writeAudit({ db }: Connection, { term, index }: LogPosition, message: string, atMs: number): void {
  const { level, stampMs, stampCounter, stampNode } = must(db.select().from(meta).get(), 'a state has its meta row');
  const ids = entryIdsAtLevel(index, level);
  const last = db
    .select({ id: audit.id })
    .from(audit)
    .where(between(audit.id, ids.first, ids.last))
    .orderBy(desc(audit.id))
    .limit(1)
    .get();
  const id = last === undefined ? ids.first : last.id + 1;
  // An entry that uses all its ids leaves no room for this one. The list of lineages says the same.
  if (id > ids.last) return;
  // Stamps keep the order of the log: the event is not before the last command, and later commands are stamped above the event.
  const stamp = atMs > (stampMs ?? 0) ? { ms: atMs, counter: 0 } : { ms: stampMs ?? 0, counter: stampCounter ?? 0 };
  if (stampMs !== null) db.update(meta).set({ stampMs: stamp.ms, stampCounter: stamp.counter }).run();
  db.insert(audit)
    .values({
      id,
      term,
      hlc: formatClock(stamp, stampNode ?? 'none'),
      action: 'cluster.restored',
      actor: 'system',
      message,
      requestId: '',
    })
    .run();
}
