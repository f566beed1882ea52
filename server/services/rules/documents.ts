/**
 * Documents: access rules, policies and webhooks. Group `default` keeps them. A change is validated here by the documents of one epoch. If
 * the epoch has changed when the command is applied, the state machine refuses it and the change is validated again.
 */
import type { DocumentKind, DocumentRow } from '../../state/types.ts';
import { linearizable } from '../routing/linearizable.ts';
import { CLUSTER_GROUP } from '../routing/placement.ts';
import { refusalOf } from '../write/refusals.ts';
import { writeCommand, writeDeadline } from '../write/write-command.ts';
import type { Call, ReadResult, WriteCall, WriteResult } from '../call.ts';
import type { Services } from '../context.ts';
import { ServiceError } from '../errors.ts';
import { broadcastEpoch } from './propagate-epoch.ts';

/** Maximum number of attempts at a change that changes of other documents keep overtaking. */
const ATTEMPTS_MAX = 8;

/** The newest revision of a document, also if that deleted it; null if there never was one. */
export async function readDocument(
  services: Services,
  call: Call,
  kind: DocumentKind,
  name: string,
): Promise<ReadResult<{ readonly epoch: number; readonly document: DocumentRow | null }>> {
  const read = await services.reads.readCluster({ type: 'documentHistory', kind, name, beforeRevision: null, rowsMax: 1 }, call);
  // Callers compare the document with the rules, which therefore must not be older.
  services.rules.hasReached(read.data.epoch);
  return { ...read, data: { epoch: read.data.epoch, document: read.data.rows[0] ?? null } };
}

/** A revision of a document and the one before it, from which the response to a retry is made again. */
export async function readChange(
  services: Services,
  call: Call,
  document: { readonly kind: DocumentKind; readonly name: string },
  revision: number,
): Promise<Readonly<Record<'before' | 'after', DocumentRow | null>>> {
  const query = { type: 'documentHistory', ...document, beforeRevision: revision + 1, rowsMax: 2 } as const;
  const { rows } = (await services.reads.readCluster(query, linearizable(call))).data;
  const [after = null, before = null] = rows.map((row) => (row.content === null ? null : row));
  return { before, after };
}

/** New revision of a document. */
export interface DocumentChange {
  /** Content as JSON; null deletes the document. */
  readonly content: string | null;
  readonly message: string;
  readonly weakens: boolean;
  /** With `weakens`: whether it only shares the namespace. */
  readonly sharing?: boolean | undefined;
  /** Set if the document restricts values. */
  readonly restricts?: true | undefined;
}

export interface DocumentChangeResult {
  readonly revision: number;
  /** Groups that did not confirm the new epoch in time. They may still accept changes that were validated by the old rules. */
  readonly pending: readonly string[];
}

/**
 * Sends every group the epoch that `default` has after a command. That is read, because the command may have changed nothing, and a group
 * with an epoch that `default` lacks would refuse all requests.
 *
 * @param restricts whether the command restricts values. The read tells that only if this node has applied it
 * @returns the groups that did not confirm the epoch in time; the leader of `default` keeps notifying them
 */
export async function propagateEpoch(
  { groupClient, map, sources }: Services,
  call: Call,
  index: number,
  deadlineMs: number,
  restricts = false,
): Promise<readonly string[]> {
  // A group that was created a moment ago has to be told too.
  map.refresh();
  if (map.groups.length === 1) return [];
  const client = groupClient(call.disconnectSignal());
  const guard = await client.read(CLUSTER_GROUP, { type: 'guard' }, index);
  if (guard === null) return map.groups.filter((group) => group !== CLUSTER_GROUP);
  return broadcastEpoch(client, map.groups, guard.data, Math.max(0, deadlineMs - sources.monotonicMs()), guard.restricts ?? restricts);
}

/**
 * Returns the result of an earlier request with the caller's idempotency key; null if there was none. A retry may fail its precondition
 * only because its first attempt has succeeded. Only the log knows that, so it gets a change that it can replay but never apply.
 */
async function replayOf(
  services: Services,
  call: WriteCall,
  document: { readonly kind: DocumentKind; readonly name: string },
  deadlineMs: number,
): Promise<WriteResult<DocumentChangeResult> | null> {
  if (call.write.idempotencyKey === null) return null;
  const body = {
    type: 'put-document',
    ...document,
    expectedEpoch: Number.MAX_SAFE_INTEGER,
    content: null,
    message: '',
    weakens: false,
  } as const;
  const written = await writeCommand(services, call, { namespace: null, body, frees: true }, deadlineMs);
  const { data } = written;
  if (data.kind !== 'document') return null;
  const pending = await propagateEpoch(services, call, data.epoch, deadlineMs);
  return { ...written, data: { revision: data.revision, pending } };
}

/**
 * Changes a document, and returns when every group enforces the new epoch.
 *
 * @param prepare gets the current document, or null if there is none, and throws if the change is not allowed. It returns null
 * after changing other documents, and is then called again
 */
export async function changeDocument(
  services: Services,
  call: WriteCall,
  { kind, name }: { readonly kind: DocumentKind; readonly name: string },
  prepare: (current: DocumentRow | null) => DocumentChange | Promise<DocumentChange | null>,
): Promise<WriteResult<DocumentChangeResult>> {
  let deadlineMs = writeDeadline(services, call);
  const linearizableCall = linearizable(call);
  for (let attempt = 1; ; attempt += 1) {
    const { epoch, document } = (await readDocument(services, linearizableCall, kind, name)).data;
    // The document may come from the leader.
    if (!services.rules.hasReached(epoch)) await services.rules.waitForEpoch(epoch, { deadlineMs, signal: call.disconnectSignal() });
    let change: DocumentChange | null;
    try {
      change = await prepare(document?.content === null ? null : document);
    } catch (error) {
      const isConflict = error instanceof ServiceError && (error.code === 'version-conflict' || error.code === 'document-not-found');
      const replay = isConflict ? await replayOf(services, call, { kind, name }, deadlineMs) : null;
      if (replay === null) throw error;
      return replay;
    }
    if (change === null) {
      if (attempt >= ATTEMPTS_MAX) throw new ServiceError('rules-changed', 'the rules keep changing: retry', { retryAfterMs: 100 });
      deadlineMs = writeDeadline(services, call);
      continue;
    }
    const sharing = change.weakens ? change.sharing === true : undefined;
    const body = { type: 'put-document', kind, name, expectedEpoch: epoch, ...change, sharing } as const;
    const written = await writeCommand(services, call, { namespace: null, body, frees: change.content === null }, deadlineMs);
    const { data } = written;
    if (data.kind === 'document') {
      const pending = await propagateEpoch(services, call, data.epoch, deadlineMs, change.restricts);
      return { ...written, data: { revision: data.revision, pending } };
    }
    if (data.kind !== 'refused') throw new TypeError(`the change of a document was answered with ${data.kind}`);
    if (data.code !== 'rules-changed' || attempt === ATTEMPTS_MAX)
      throw await refusalOf(services, call, written, data, { namespace: '', keys: [] });
  }
}
