/**
 * Applies `publish-change`: all changes of a request at one position, or none. Values come from the request, so what was approved is what
 * is published. The node has counted the approvals under the command's epoch; here they are checked to still stand.
 */
import { ENTRY_TYPES } from '../../../lib/contract/model.ts';
import { NOT_TESTED_TEXTS } from '../../../lib/contract/rollouts.ts';
import type { ApplyContext } from '../apply/context.ts';
import { liveRevision } from '../entries/apply/entries.ts';
import { writeEntries } from '../entries/apply/write.ts';
import type { Change, CommandResult, Operation, Settled } from '../types.ts';
import {
  actorOf,
  awaitedPart,
  findRequest,
  recordStep,
  redescribedKeys,
  refuse,
  refusePurged,
  resultOf,
  refuseWrongState,
} from './record.ts';
import { endOverruled, withEnded } from './rivals.ts';
import type { StoredChange } from './store.ts';
import type { PublishBody, RequestHead, RequestRefusal } from './types.ts';
import { updateRollout, findRollout, refuseInProgress, isRolling } from '../rollouts/record.ts';
import { bindingStop, hasUnseenStop } from '../stops/enforce.ts';
import { endFailures, endOwnStops, isAtKeyStopsLevel, isAtStopsLevel, stopEmergency, stopRevisions } from '../stops/record.ts';
import { afterPublication, appliedKeys, hasNothingLeft } from '../stops/writes.ts';
import { valueFields } from '../stored-value.ts';
import { CHANGES_LEVEL, batchOperationsMaxAt } from '../levels.ts';
import { isTypeFromFile } from '../../../lib/contract/text-v06.ts';

function approvalsStand({ reviews, writers }: RequestHead, approvals: readonly string[]): boolean {
  if (reviews.some(({ verdict }) => verdict === 'request-changes')) return false;
  const standing = reviews.filter(({ id }) => approvals.includes(id) && !writers.some((writer) => writer.id === id));
  return standing.length === approvals.length;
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

/** Keys of a request whose entries are not at their base revision or at the one that has settled them, or have a later description. */
export function outdatedKeys(context: ApplyContext, head: RequestHead, settled: Settled = []): readonly string[] {
  const changes = context.statements.requests.changes(head);
  const bases = new Map([...changes, ...settled].map(({ key, revision }) => [key, revision]));
  const redescribed = redescribedKeys(head, changes, context.statements.requests);
  return [...bases].flatMap(([key, revision]) =>
    liveRevision(context, head.namespace, key) === revision && !redescribed.has(key) ? [] : key,
  );
}

/** @param approvals the approvals that the node has counted; null in an emergency */
export function checkPublishable(
  context: ApplyContext,
  head: RequestHead,
  approvals: readonly string[] | null,
  settled: Settled | undefined,
): RequestRefusal | null {
  if (head.state !== 'open') return refuseWrongState(head);
  const awaited = awaitedPart(head, context.statements.requests);
  if (awaited !== undefined)
    return refuse('request-state', `change request ${head.number} is one part of a larger change: publish change request ${awaited} first`);
  if (approvals !== null && !approvalsStand(head, approvals))
    return refuse('not-approved', `the reviews of change request ${head.number} have just changed: read it again`);
  const keys = outdatedKeys(context, head, settled);
  return keys.length === 0 ? refusePurged(context, head) : { ...refuse('out-of-date', 'entries have changed'), keys };
}

/** Of an entry that is as proposed already, only the description is written. A description from the time of the rollout stays. */
function operationsOf(context: ApplyContext, head: RequestHead, changes: readonly StoredChange[], settled: Settled = []): Operation[] {
  const settledKeys = new Set(settled.map(({ key }) => key));
  return changes.flatMap((stored) => {
    const change = context.statements.requests.laterDescription(head, stored) === undefined ? stored : { ...stored, description: null };
    if (change.op !== 'describe' && !settledKeys.has(change.key)) return operationOf(context, head, change);
    return change.description === null ? [] : operationOf(context, head, { ...change, op: 'describe' });
  });
}

/** The keys on which an emergency has the last word: those that it has changed, and those for which a user has named the value. */
function decidedKeys({ origin }: RequestHead, changes: readonly StoredChange[], written: readonly Change[]): ReadonlySet<string> {
  const changed = written.flatMap((change) => (change.op === 'delete' ? change.key : change.op === 'put' ? change.entry.key : []));
  const named = origin === 'apply' ? [] : changes.filter(({ op, ifChanged }) => op !== 'describe' && ifChanged === null);
  return new Set([...changed, ...named.map(({ key }) => key)]);
}

/** For the stops of failed rollouts, a rollout that is skipped counts as one. Otherwise a new namespace could get no correction. */
const isByRollout = ({ rollout, notTested }: PublishBody): boolean => (rollout ?? notTested) !== undefined;

/** Says why a pipeline's publication is refused; null if no stop binds it. */
function stoppedText(context: ApplyContext, head: RequestHead, body: PublishBody, operations: readonly Operation[]): string | null {
  const { namespace, number, emergency, endsStops, ownEmergencies } = body;
  if (body.terms?.heedsStops !== true) return null;
  if (!isAtKeyStopsLevel(context))
    return hasUnseenStop(context, head, emergency !== null, endsStops) ? `change request ${number} has a stopped value` : null;
  const stop = bindingStop(context, namespace, operations, { hasRollout: isByRollout(body), ownEmergencies });
  return stop === undefined ? null : `change request ${number} changes ${stop.key}, which is stopped`;
}

/** A publication ends its own stops, and a rollout those of earlier failures. An undo and an emergency stop their keys. */
function updateStops(
  context: ApplyContext,
  head: RequestHead,
  body: PublishBody,
  changes: readonly StoredChange[],
  written: readonly Change[],
  decided: ReadonlySet<string>,
): void {
  endOwnStops(context, head);
  for (const { key, undoes } of changes) if (undoes !== null) stopRevisions(context, head.namespace, key, JSON.parse(undoes) as number[]);
  if (!isAtKeyStopsLevel(context)) return;
  const keys = changes.filter(({ op }) => op !== 'describe');
  if (isByRollout(body))
    endFailures(
      context,
      head.namespace,
      keys.map(({ key }) => key),
    );
  const isStoppedAsUndo = ({ undoes }: StoredChange): boolean => undoes !== null && undoes !== '[]';
  const applied = appliedKeys(context, head, changes);
  const stopped = keys.filter((one) => isStoppedAsUndo(one) || (body.emergency !== null && decided.has(one.key) && !applied.has(one.key)));
  stopEmergency(
    context,
    head,
    stopped.flatMap((one) => (isStoppedAsUndo(one) ? [] : one.key)),
  );
  afterPublication(
    context,
    head,
    changes,
    written,
    stopped.map(({ key }) => key),
  );
}

/** Marks the rollout of a request as published, if it has one in progress. */
function endRollout(
  context: ApplyContext,
  head: RequestHead,
  { namespace, number, silent, metricWarning, untested, unaffected, downServices, notTested }: PublishBody,
): RequestHead {
  if (!isRolling(head)) return head;
  const consumers = untested && `consumers without instances: ${untested.count}`;
  const gaps = [
    metricWarning,
    consumers,
    unaffected && NOT_TESTED_TEXTS.unaffected,
    downServices && 'not tested on the services that were down',
    notTested && NOT_TESTED_TEXTS[notTested],
  ].filter((gap) => gap !== undefined);
  context.audit({ action: 'rollout.published', namespace, message: gaps.length > 0 ? `#${number}: ${gaps.join('; ')}` : `#${number}` });
  return updateRollout(context, head, { state: 'published', cause: null, silent, metricWarning, untested, unaffected, downServices });
}

function auditNoteOf({ emergency, notTested }: PublishBody): string | undefined {
  return emergency ?? (notTested && NOT_TESTED_TEXTS[notTested]);
}

export function applyPublish(context: ApplyContext, body: PublishBody): CommandResult {
  const { namespace, number, emergency, createNamespace } = body;
  const head = findRequest(context, body);
  if ('kind' in head) return head;
  if (head.state === 'published') return resultOf(head);
  const rolling = body.rollout === undefined ? head : findRollout(head, body.rollout);
  if ('kind' in rolling) return rolling;
  if (isRolling(head) && body.rollout === undefined && emergency === null) return refuseInProgress(head);
  const needsApprovals = emergency === null && !hasNothingLeft(context, head, body.settled);
  const refusal = checkPublishable(context, head, needsApprovals ? body.approvals : null, body.settled);
  if (refusal !== null) return refusal;
  const changes = context.statements.requests.changes(head);
  const operations = operationsOf(context, head, changes, body.settled);
  const stopped = stoppedText(context, head, body, operations);
  if (stopped !== null) return refuse('value-stopped', stopped);

  // A move may have brought the request from a group whose level has risen earlier.
  if (changes.length > batchOperationsMaxAt(context.progress.level))
    return refuse('request-limit', `${changes.length} changes can be published once every node is upgraded and connected`);
  // The write belongs to the change of the request, whoever publishes it.
  context.change = head.change ?? null;
  context.request = number;
  const written = writeEntries(context, {
    type: 'write',
    namespace,
    operations,
    message: `${head.title} (#${number})`,
    createNamespace,
    blind: body.blind,
    unchanged: body.unchanged,
    endsStops: body.endsStops,
  });
  if (written.kind !== 'written') return written;
  const decided = decidedKeys(head, changes, written.changes);
  updateStops(context, head, body, changes, written.changes, decided);
  const overruled = emergency !== null && isAtStopsLevel(context) ? endOverruled(context, head, decided, body.compatible ?? []) : [];
  const terms = emergency !== null && isAtKeyStopsLevel(context) ? { terms: body.terms } : {};
  const published = {
    at: { group: context.group, ...context.position },
    by: actorOf(context),
    revisions: changes.map(({ key }) => liveRevision(context, namespace, key)),
    emergency,
    acknowledgedBy: null,
    wasSettled: body.settled?.length === changes.length || undefined,
    notTested: body.notTested,
  };
  const action = emergency === null ? 'request.published' : 'request.emergency';
  const ended = endRollout(context, head, body);
  const result = recordStep(
    context,
    { ...ended, ...terms, state: 'published', whenApproved: null, published },
    { kind: 'publish', action, text: emergency ?? '', note: auditNoteOf(body) },
  );
  return withEnded(result, overruled);
}
