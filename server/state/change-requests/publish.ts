/**
 * Applies `publish-change`: all changes of a request at one position, or none. Values come from the request, so what was approved is what
 * is published. The node has counted the approvals under the command's epoch; here they are checked to still stand.
 */
import { ENTRY_TYPES } from '../../../lib/contract/model.ts';
import type { ApplyContext } from '../apply/context.ts';
import { findHead } from '../entries/apply/entries.ts';
import { applyWrite } from '../entries/apply/write.ts';
import type { CommandResult, Operation } from '../types.ts';
import { actorOf, awaitedPart, findRequest, recordStep, refuse, refusePurged, resultOf, refuseWrongState } from './record.ts';
import type { StoredChange } from './store.ts';
import type { PublishBody, RequestHead, RequestRefusal } from './types.ts';
import { updateRollout, findRollout, refuseInProgress, isRolling } from '../rollouts/record.ts';
import { valueFields } from '../stored-value.ts';
import { CHANGES_LEVEL } from '../../../lib/contract/command-levels.ts';
import { isTypeFromFile } from '../../../lib/contract/text-v06.ts';
import { batchOperationsMaxAt } from '../../../lib/contract/batch-limits.ts';

function approvalsStand({ reviews, writers }: RequestHead, approvals: readonly string[]): boolean {
  if (reviews.some(({ verdict }) => verdict === 'request-changes')) return false;
  const standing = reviews.filter(({ id }) => approvals.includes(id) && !writers.some((writer) => writer.id === id));
  return standing.length === approvals.length;
}

function liveRevision(context: ApplyContext, namespace: string, key: string): number {
  const entry = findHead(context, namespace, key);
  return entry === null || entry.deleted ? 0 : entry.revision;
}

function operationOf({ statements, progress }: ApplyContext, head: RequestHead, change: StoredChange): Operation {
  const { op, key, type, description } = change;
  if (op === 'delete') return { op, key };
  if (op === 'describe') return { op, key, description: description ?? '' };
  const isMarked = progress.level >= CHANGES_LEVEL && head.dependsOn === undefined && isTypeFromFile({ message: head.title });
  return {
    op,
    key,
    type,
    ...valueFields<string>(statements.requests.value(head, change)),
    validFor: ENTRY_TYPES,
    description: description ?? undefined,
    typeOrigin: isMarked ? 'file' : (change.typeOrigin ?? undefined),
    ifRestricted: change.ifRestricted === null ? undefined : true,
    ifChanged: change.ifChanged === null ? undefined : true,
  };
}

/** Keys of a request whose entries are not at their base revision. */
export function outdatedKeys(context: ApplyContext, head: RequestHead): readonly string[] {
  const changes = context.statements.requests.changes(head);
  return changes.filter(({ key, revision }) => liveRevision(context, head.namespace, key) !== revision).map(({ key }) => key);
}

/** @param approvals the approvals that the node has counted; null in an emergency */
export function checkPublishable(context: ApplyContext, head: RequestHead, approvals: readonly string[] | null): RequestRefusal | null {
  if (head.state !== 'open') return refuseWrongState(head);
  const awaited = awaitedPart(head, context.statements.requests);
  if (awaited !== undefined)
    return refuse('request-state', `change request ${head.number} is one part of a larger change: publish change request ${awaited} first`);
  if (approvals !== null && !approvalsStand(head, approvals))
    return refuse('not-approved', `the reviews of change request ${head.number} have just changed: read it again`);
  const keys = outdatedKeys(context, head);
  return keys.length === 0 ? refusePurged(context, head) : { ...refuse('out-of-date', 'entries have changed'), keys };
}

export function applyPublish(context: ApplyContext, body: PublishBody): CommandResult {
  const { namespace, number, emergency, createNamespace, metricWarning, untested } = body;
  const head = findRequest(context, body);
  if ('kind' in head) return head;
  if (head.state === 'published') return resultOf(head);
  const rolling = body.rollout === undefined ? head : findRollout(head, body.rollout);
  if ('kind' in rolling) return rolling;
  if (isRolling(head) && body.rollout === undefined && emergency === null) return refuseInProgress(head);
  const refusal = checkPublishable(context, head, emergency === null ? body.approvals : null);
  if (refusal !== null) return refusal;

  const changes = context.statements.requests.changes(head);
  // A move may have brought the request from a group whose level has risen earlier.
  if (changes.length > batchOperationsMaxAt(context.progress.level))
    return refuse('request-limit', `${changes.length} changes can be published once every node is upgraded and connected`);
  const operations = changes.map((change) => operationOf(context, head, change));
  // The write belongs to the change of the request, whoever publishes it.
  context.change = head.change ?? null;
  context.request = number;
  const written = applyWrite(context, {
    type: 'write',
    namespace,
    operations,
    message: `${head.title} (#${number})`,
    createNamespace,
    blind: body.blind,
    unchanged: body.unchanged,
  });
  if (written.kind !== 'written') return written;
  const revisions = written.changes.map((change) => (change.op === 'delete' ? 0 : change.entry.revision));
  const published = { at: { group: context.group, ...context.position }, by: actorOf(context), revisions, emergency, acknowledgedBy: null };
  const action = emergency === null ? 'request.published' : 'request.emergency';
  const gaps = [metricWarning ?? [], untested === undefined ? [] : `consumers without instances: ${untested.count}`].flat().join('; ');
  const hasGaps = (metricWarning ?? untested) !== undefined;
  if (isRolling(head)) context.audit({ action: 'rollout.published', namespace, message: hasGaps ? `#${number}: ${gaps}` : `#${number}` });
  const ended = isRolling(head)
    ? updateRollout(context, head, { state: 'published', cause: null, silent: body.silent, metricWarning, untested })
    : head;
  return recordStep(
    context,
    { ...ended, state: 'published', whenApproved: null, published },
    { kind: 'publish', action, text: emergency ?? '', note: emergency ?? '' },
  );
}
