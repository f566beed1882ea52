/** Writes a batch of puts and deletes in one namespace: all or none of them, at one position. */
import { REPLACED_MAX } from '../../../../lib/contract/command-levels.ts';
import { CHANGES_LEVEL, UNDO_LEVEL } from '../../levels.ts';
import type { EntryType } from '../../../../lib/contract/model.ts';
import { must } from '../../../../lib/kernel/assert.ts';
import { descriptionHistory } from '../../descriptions/history.ts';
import { descriptions } from '../../descriptions/schema.ts';
import type { Change, CheckOperation, CommandBody, CommandResult, Operation, PutOperation } from '../../types.ts';
import type { ApplyContext } from '../../apply/context.ts';
import { type Head, type Refusal, currentState, deleteRevision, findHead, preconditionRefusal, putRevision } from './entries.ts';
import { createNamespace } from './put-namespace.ts';
import { guardSecret } from '../../identity/apply/documents.ts';
import { refuseStopped } from '../../stops/enforce.ts';
import { endStops, stopRevisions } from '../../stops/record.ts';
import { afterWrite } from '../../stops/writes.ts';
import { storedOf } from '../../stored-value.ts';

type WriteBody = Extract<CommandBody, { type: 'write' }>;

/** A write with its lists of keys indexed, because each operation looks its key up. */
interface IndexedWrite extends Pick<WriteBody, 'namespace' | 'message'> {
  readonly blind: ReadonlySet<string> | undefined;
  /** As `revision key`. */
  readonly unchanged: ReadonlySet<string> | undefined;
}

function indexed({ namespace, message, blind, unchanged }: WriteBody): IndexedWrite {
  return {
    namespace,
    message,
    blind: blind && new Set(blind),
    unchanged: unchanged && new Set(unchanged.filter(({ differs }) => differs !== 1).map(({ key, revision }) => `${revision} ${key}`)),
  };
}

function liveHeadOf(head: Head | null): Head | null {
  return head === null || head.deleted ? null : head;
}

/** Type of the value after a put: its own, otherwise the entry's, otherwise `text`. */
function effectiveType(operation: PutOperation, head: Head | null): EntryType {
  return operation.type ?? liveHeadOf(head)?.type ?? 'text';
}

function validate(context: ApplyContext, namespace: string, operation: Operation, head: Head | null, ordinal: number): Refusal | null {
  const live = liveHeadOf(head);
  const conflict = preconditionRefusal(context, operation, operation.key, live, ordinal);
  if (conflict !== null) return conflict;
  if (operation.op === 'check') return null;
  if (operation.op === 'describe' && live !== null && !hasDescription(context, namespace, operation.key, operation.ifDescription))
    return { kind: 'refused', code: 'description-conflict', operation: ordinal };
  if (operation.op !== 'put') return live === null ? { kind: 'refused', code: 'entry-not-found', operation: ordinal } : null;
  const type = effectiveType(operation, head);
  return operation.validFor.includes(type) ? null : { kind: 'refused', code: 'type-changed', operation: ordinal, type };
}

/** Whether a put leaves the value and the type of an entry as they are. */
function keepsValue(
  { statements }: ApplyContext,
  { namespace, unchanged }: IndexedWrite,
  operation: PutOperation,
  head: Head | null,
): boolean {
  const live = liveHeadOf(head);
  if (live === null || effectiveType(operation, head) !== live.type) return false;
  if (unchanged?.has(`${live.revision} ${operation.key}`) === true) return true;
  return statements.revision.get({ namespace, key: operation.key, revision: live.revision })?.value === storedOf(operation);
}

/** Whether a key has this description, if one is given. */
function hasDescription({ statements }: ApplyContext, namespace: string, key: string, description: string | undefined): boolean {
  return description === undefined || description === (statements.descriptionHistory({ namespace, key })[0]?.current ?? '');
}

function storeDescription(context: ApplyContext, name: Record<'namespace' | 'key', string>, description: string, head: Head | null): void {
  if (head !== null && context.progress.level >= UNDO_LEVEL) {
    const { current, replaced } = context.statements.descriptionHistory(name)[0] ?? { current: '', replaced: [] };
    const newest = { description: current, group: context.group, index: context.position.index, timeMs: context.timeMs };
    if (current !== description)
      context.store(descriptionHistory, { ...name, replaced: JSON.stringify([newest, ...replaced].slice(0, REPLACED_MAX)) });
  }
  context.store(descriptions, { ...name, description });
}

function applyOperation(
  context: ApplyContext,
  body: IndexedWrite,
  operation: Exclude<Operation, CheckOperation>,
  head: Head | null,
): Change {
  const { namespace, message } = body;
  const { key } = operation;
  if (operation.op === 'delete')
    return deleteRevision(context, must(head, 'a delete was judged by a live entry'), { namespace, key }, message);
  const { description } = operation;
  const ifChanged = operation.op === 'put' && operation.ifChanged === true;
  const isCompared = ifChanged || (description !== undefined && body.blind?.has(key) !== true);
  const isKept = operation.op === 'put' && isCompared && keepsValue(context, body, operation, head);
  if (ifChanged && isKept && hasDescription(context, namespace, key, description)) {
    const entry = { ...currentState(context, key, must(head, 'only a live entry keeps its value')), message };
    return { op: 'unchanged', created: false, previousRevision: entry.revision, entry };
  }
  if (description !== undefined) storeDescription(context, { namespace, key }, description, head);
  if (operation.op === 'put' && !isKept)
    return putRevision(context, head, {
      namespace,
      key,
      value: storedOf(operation),
      type: effectiveType(operation, head),
      message,
      isTypeFromFile: operation.typeOrigin === 'file',
    });
  const entry = currentState(context, key, must(head, 'only a live entry is described'));
  context.audit({ action: 'config.described', namespace, key, message });
  return { op: 'describe', created: false, previousRevision: entry.revision, entry };
}

/**
 * Only the response to a single put shows author and message. A copy for each key would add megabytes to a forwarded and stored result.
 * The first put keeps them, because a redaction finds the idempotency record of a write by its message.
 */
function withTextsOnce(changes: readonly Change[]): Change[] {
  const firstPut = changes.find(({ op }) => op === 'put' || op === 'unchanged');
  return changes.map((change) =>
    change.op === 'delete' || change === firstPut ? change : { ...change, entry: { ...change.entry, updatedBy: '', message: '' } },
  );
}

/**
 * Records that the caller has learned that it knows a value. An operation has only one event, so with a new description that is
 * `config.described`. These events come last, because a webhook batches only consecutive events of entries.
 */
function auditUnchanged(context: ApplyContext, { namespace, message }: WriteBody, changes: readonly Change[]): void {
  for (const change of changes) {
    if (change.op !== 'unchanged') continue;
    context.audit({ action: 'secret.unchanged', namespace, key: change.entry.key, newRevision: change.entry.revision, message });
  }
}

export function applyWrite(context: ApplyContext, body: WriteBody): CommandResult {
  return refuseStopped(context, body, body.operations) ?? afterWrite(context, body.namespace, body.operations, writeEntries(context, body));
}

export function writeEntries(context: ApplyContext, body: WriteBody): CommandResult {
  const { namespace, operations } = body;
  const exists = context.namespaceExists(namespace);
  if (!exists && !body.createNamespace) return { kind: 'refused', code: 'namespace-not-found' };

  // The codec makes sure that the keys of a batch are distinct. Every operation can therefore be validated against the stored state, before
  // any takes effect.
  const heads = operations.map((operation) => findHead(context, namespace, operation.key));
  for (const [ordinal, operation] of operations.entries()) {
    const refusal = validate(context, namespace, operation, heads[ordinal] ?? null, ordinal);
    if (refusal !== null) return refusal;
  }

  const isChanged = operations.some(({ op }) => op !== 'check');
  if (!isChanged) return { kind: 'written', namespaceCreated: false, changes: [] };
  if (!exists) createNamespace(context, namespace, '', '');
  if (operations.some((one) => one.op === 'put' && one.ifRestricted === true)) guardSecret(context);
  const changes: Change[] = [];
  const write = indexed(body);
  let delta = 0;
  endStops(context, namespace, body.endsStops);
  for (const [ordinal, operation] of operations.entries()) {
    if (operation.op === 'check') continue;
    const change = applyOperation(context, write, operation, heads[ordinal] ?? null);
    changes.push(change);
    if (operation.op !== 'describe') stopRevisions(context, namespace, operation.key, operation.undoes);
    delta += change.op === 'delete' ? -1 : change.created ? 1 : 0;
  }
  auditUnchanged(context, body, changes);
  if (changes.some(({ op }) => op === 'put' || op === 'delete')) context.recordNamespaceChange(namespace, delta);
  const isCompact = changes.length > 1 && context.progress.level >= CHANGES_LEVEL;
  return { kind: 'written', namespaceCreated: !exists, changes: isCompact ? withTextsOnce(changes) : changes };
}
