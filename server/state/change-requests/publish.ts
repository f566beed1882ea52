/**
 * Applies `publish-change`: all changes of a request at one position, or none. Values come from the request, so what was approved is what
 * is published. The node has counted the approvals under the command's epoch; here they are checked to still stand.
 */
import { ENTRY_TYPES } from '../../../lib/contract/model.ts';
import type { ApplyContext } from '../apply/context.ts';
import { findHead } from '../apply/entries.ts';
import { applyWrite } from '../apply/write.ts';
import type { CommandResult, Operation } from '../types.ts';
import { actorOf, findRequest, recordStep, refuse, resultOf, wrongState } from './record.ts';
import type { StoredChange } from './store.ts';
import type { PublishBody, RequestHead } from './types.ts';

function approvalsStand({ reviews, writers }: RequestHead, approvals: readonly string[]): boolean {
  if (reviews.some(({ verdict }) => verdict === 'request-changes')) return false;
  const standing = reviews.filter(({ id }) => approvals.includes(id) && !writers.some((writer) => writer.id === id));
  return standing.length === approvals.length;
}

function liveRevision(context: ApplyContext, namespace: string, key: string): number {
  const entry = findHead(context, namespace, key);
  return entry === null || entry.deleted ? 0 : entry.revision;
}

function operationOf({ statements }: ApplyContext, head: RequestHead, change: StoredChange): Operation {
  const { op, key, type, description } = change;
  if (op === 'delete') return { op, key };
  if (op === 'describe') return { op, key, description: description ?? '' };
  return { op, key, type, value: statements.requests.value(head, change), validFor: ENTRY_TYPES, description: description ?? undefined };
}

export function applyPublish(context: ApplyContext, body: PublishBody): CommandResult {
  const { namespace, number, emergency, createNamespace } = body;
  const head = findRequest(context, body);
  if ('kind' in head) return head;
  if (head.state === 'published') return resultOf(head);
  if (head.state !== 'open') return wrongState(head);
  if (emergency === null && !approvalsStand(head, body.approvals))
    return refuse('not-approved', `the reviews of change request ${number} have just changed: read it again`);
  const changes = context.statements.requests.changes(head);
  const keys = changes.filter(({ key, revision }) => liveRevision(context, namespace, key) !== revision).map(({ key }) => key);
  if (keys.length > 0) return { ...refuse('out-of-date', 'entries have changed'), keys };

  const operations = changes.map((change) => operationOf(context, head, change));
  const written = applyWrite(context, { type: 'write', namespace, operations, message: `${head.title} (#${number})`, createNamespace });
  if (written.kind !== 'written') return written;
  const revisions = written.changes.map((change) => (change.op === 'delete' ? 0 : change.entry.revision));
  const published = { at: { group: context.group, ...context.position }, by: actorOf(context), revisions, emergency, acknowledgedBy: null };
  const action = emergency === null ? 'request.published' : 'request.emergency';
  return recordStep(
    context,
    { ...head, state: 'published', whenApproved: null, published },
    { kind: 'publish', action, text: emergency ?? '' },
  );
}
