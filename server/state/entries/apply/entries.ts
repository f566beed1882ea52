/** Heads, preconditions and revisions: the parts that writes, restores and deletions of entries share. */
import type { AuditAction, EntryType, LogPosition } from '../../../../lib/contract/model.ts';
import { must } from '../../../../lib/kernel/assert.ts';
import { revisionHash } from '../../value-hash.ts';
import type { Change, CommandResult, EntryState, Precondition } from '../../types.ts';
import type { ApplyContext } from '../../apply/context.ts';
import { noteEntry } from '../../new-namespaces/record.ts';
import { applyPendingDeletion } from './sweep-deletions.ts';
import type { Stored } from '../../../libraries/encryption/envelope.ts';

/** Newest state of a key, deleted or not. */
export interface Head {
  readonly id: number;
  readonly revision: number;
  readonly revisionId: number;
  readonly type: EntryType;
  readonly deleted: boolean;
  readonly createdAtMs: number;
  readonly createdChange: number | null;
  readonly position: LogPosition;
  /** Group in whose log the position is; null for this one. */
  readonly origin: string | null;
}

export type Refusal = Extract<CommandResult, { kind: 'refused' }>;

/** The newest state of a key; null if it never existed. */
export function findHead(context: ApplyContext, namespace: string, key: string): Head | null {
  const found = context.statements.head.get({ namespace, key });
  if (found === undefined) return null;
  const isNowDeleted = found.deleted === 0 && applyPendingDeletion(context, namespace, key, found.lastChange);
  const row = isNowDeleted ? must(context.statements.head.get({ namespace, key }), 'a key stays') : found;
  return {
    id: row.id,
    revision: row.revision,
    revisionId: row.revisionId,
    type: row.type,
    deleted: row.deleted === 1,
    createdAtMs: row.createdAtMs,
    createdChange: row.createdChange,
    position: { term: row.positionTerm, index: row.positionIndex },
    origin: row.origin,
  };
}

/** The live entry, for the response to a conflict. */
export function currentState(context: ApplyContext, key: string, head: Head): EntryState {
  const newest = must(context.statements.revisionById.get({ id: head.revisionId }), `the newest revision of ${key} is kept`);
  return {
    key,
    type: head.type,
    revision: head.revision,
    position: head.position,
    ...(head.origin === null ? {} : { group: head.origin }),
    createdAtMs: head.createdAtMs,
    updatedAtMs: newest.timeMs,
    updatedBy: newest.author,
    message: newest.message,
  };
}

/** Whether an entry or a namespace is at a version. It may still have the version from the group that it came from. */
export function isAtVersion(
  { group }: ApplyContext,
  { position, origin }: Pick<Head, 'position' | 'origin'>,
  version: NonNullable<Precondition['ifMatch']>,
): boolean {
  if (position.index !== version.index || position.term !== version.term) return false;
  return (origin ?? group) === (version.group ?? group);
}

/**
 * Evaluates `If-Match` and `If-None-Match: *` against the live entry.
 *
 * @param liveHead entry before this operation; null if it does not exist
 * @returns the refusal with the present entry; null if the precondition holds
 */
export function preconditionRefusal(
  context: ApplyContext,
  condition: Precondition,
  key: string,
  liveHead: Head | null,
  operation: number,
): Refusal | null {
  const { ifMatch } = condition;
  const matches = ifMatch === undefined || (liveHead !== null && isAtVersion(context, liveHead, ifMatch));
  if (matches && !(condition.ifAbsent === true && liveHead !== null)) return null;
  return { kind: 'refused', code: 'version-conflict', operation, current: liveHead === null ? null : currentState(context, key, liveHead) };
}

/** A new revision with a value. */
export interface NewRevision {
  readonly namespace: string;
  readonly key: string;
  readonly value: Stored;
  readonly type: EntryType;
  readonly message: string;
  readonly isTypeFromFile: boolean;
}

function moveHead(
  context: ApplyContext,
  entryName: { readonly namespace: string; readonly key: string },
  head: Head | null,
  next: {
    readonly revision: number;
    readonly revisionId: number;
    readonly type: EntryType;
    readonly deleted: 0 | 1;
    readonly createdAtMs: number;
  },
): void {
  const { term, index } = context.position;
  const { revision, revisionId, type, deleted, createdAtMs } = next;
  const change = context.changeNumber();
  // Objects that every put makes are spelled out, because spreading them costs more than SQLite does.
  if (head === null) {
    const { namespace, key } = entryName;
    context.statements.insertHead.run({ namespace, key, revision, revisionId, type, deleted, createdAtMs, term, index, change });
    return;
  }
  const isCreated = head.deleted && deleted === 0;
  const createdChange = isCreated ? change : head.createdChange;
  if (head.deleted !== (deleted === 1)) context.statements.markHead.run({ id: head.id, deleted });
  context.statements.updateHead.run({
    id: head.id,
    revision,
    revisionId,
    type,
    createdAtMs,
    term,
    index,
    createdChange,
    change,
  });
}

/** Writes the next revision of a key, with its head and its audit event. */
export function putRevision(context: ApplyContext, head: Head | null, next: NewRevision, action?: AuditAction): Change {
  const { namespace, key, type, message } = next;
  const { position, timeMs } = context;
  const created = head === null || head.deleted;
  const previousRevision = created ? null : head.revision;
  const revision = (head?.revision ?? 0) + 1;
  const createdAtMs = created ? timeMs : head.createdAtMs;
  if (created) noteEntry(context, namespace);
  const author = context.actor.name;
  const { value, envelope } = context.revisionCells(next.value);

  const written = context.statements.insertRevision.run({
    namespace,
    key,
    revision,
    type,
    deleted: 0,
    term: position.term,
    index: position.index,
    createdAtMs,
    timeMs,
    author,
    message,
    hash: revisionHash({ namespace, key, revision, type, position }, next.value),
    value,
    envelope,
    // Without a change id, the write may be that of a client which says so in the message.
    typeFromFile: next.isTypeFromFile ? 1 : context.change === null ? null : 0,
  });
  moveHead(context, { namespace, key }, head, { revision, revisionId: Number(written.lastInsertRowid), type, deleted: 0, createdAtMs });
  context.audit({
    action: action ?? (created ? 'config.created' : 'config.updated'),
    namespace,
    key,
    oldRevision: previousRevision,
    newRevision: revision,
    message,
  });
  const entry: EntryState = { key, type, revision, position, createdAtMs, updatedAtMs: timeMs, updatedBy: author, message };
  return { op: 'put', created, previousRevision, entry };
}

/** Writes the deletion of a live key as its next revision. */
export function deleteRevision(
  context: ApplyContext,
  head: Head,
  entryName: { readonly namespace: string; readonly key: string },
  message: string,
): Change {
  const { position, timeMs } = context;
  const revision = head.revision + 1;
  const { type, createdAtMs } = head;
  const written = context.statements.insertRevision.run({
    ...entryName,
    revision,
    type,
    deleted: 1,
    term: position.term,
    index: position.index,
    createdAtMs,
    timeMs,
    author: context.actor.name,
    message,
    hash: null,
    value: null,
    envelope: null,
    typeFromFile: null,
  });
  moveHead(context, entryName, head, { revision, revisionId: Number(written.lastInsertRowid), type, deleted: 1, createdAtMs });
  context.audit({ action: 'config.deleted', ...entryName, oldRevision: head.revision, newRevision: revision, message });
  return { op: 'delete', key: entryName.key, revision, previousRevision: head.revision };
}

/** 0 if the key has no entry. */
export function liveRevision(context: ApplyContext, namespace: string, key: string): number {
  const entry = findHead(context, namespace, key);
  return entry === null || entry.deleted ? 0 : entry.revision;
}
