/** Erases the values of old revisions of a key. It needs no review, because no live value changes. */
import { hash } from 'node:crypto';
import type { LogPosition } from '../../../lib/contract/model.ts';
import type { GroupClient } from '../../jobs/group-client.ts';
import type { PurgeDryRun, Purged } from '../../../lib/contract/schemas/encryption.ts';
import { formatVersion } from '../../../lib/contract/token.ts';
import { must } from '../../../lib/kernel/assert.ts';
import { EncryptionError } from '../../libraries/encryption/envelope.ts';
import type { QueryResult, PurgeTarget, RequestHead } from '../../state/types.ts';
import { linearizable } from '../../services/routing/linearizable.ts';
import type { Call, ReadResult, WriteCall, WriteResult } from '../../services/call.ts';
import { Approvals } from '../change-requests/approvals.ts';
import type { Services } from '../../services/context.ts';
import { beginInDefault } from './begin.ts';
import { ServiceError } from '../../services/errors.ts';
import { requireNamespace } from '../../services/guards.ts';
import { withRestricted } from '../../services/reveal-permission.ts';
import { drivePurge } from './purge-job.ts';
import { stepBody, submit } from '../change-requests/submit.ts';

const HISTORY_ROWS = 200;

type Plan = Pick<Purged, 'revisions' | 'openRequests' | 'finishedRequests'> & { readonly drafts: readonly RequestHead[] };

export interface PurgeInput extends PurgeTarget {
  readonly discardDrafts: boolean;
}

/** Marks removed authors, whose names may belong to other users by now. */
function describeDrafts(services: Services, drafts: readonly RequestHead[]): Purged['drafts'] {
  const approvals = new Approvals(services);
  return drafts.map((draft) => {
    const { id, name } = draft.author;
    return { number: draft.number, author: approvals.isOpenedBy(id, draft) ? name : `${name} (removed)` };
  });
}

/** A revision that was replaced never becomes live again, so the result still holds when the purge is applied. */
async function planPurge(services: Services, call: Call, { namespace, key, revisions: requested }: PurgeTarget): Promise<ReadResult<Plan>> {
  requireNamespace(call.principal, 'admin', namespace);
  const read = await services.reads.scan(namespace, { type: 'purgeFacts', namespace, key }, linearizable(call));
  const { newest, isLive, openRequests, finishedRequests } = must(read.data, 'a group that keeps a namespace knows its keys');
  const revisions = [...new Set(requested)].toSorted((a, b) => a - b);
  const last = revisions.at(-1) ?? 0;
  const refusal = (code: ServiceError['code'], detail: string): ServiceError => new ServiceError(code, detail, {}, { read });
  if (last > 0 && newest === 0) throw refusal('entry-not-found', `there is no entry ${key} in ${namespace}, and there never was`);
  // Expired revisions are accepted: a move may have left a copy, and free pages may still hold them.
  if (last > newest) throw refusal('revision-not-found', `${key} has no revision ${last}; its newest is ${newest}`);
  if (isLive && last === newest)
    throw refusal('revision-current', `revision ${last} is the current value of ${key}: replace or delete it first, then purge it`);
  const drafts = await draftsAmong(services, call, namespace, openRequests);
  return { ...read, data: { revisions, openRequests: [...openRequests], finishedRequests: [...finishedRequests], drafts } };
}

async function revisionsWithSameValue(
  services: Services,
  call: Call,
  { namespace, key, revisions }: PurgeTarget,
): Promise<number[] | null> {
  const hashes = new Map<number, string>();
  for (let beforeRevision: number | null = null, more = true; more;) {
    const page: ReadResult<QueryResult<'history'>> = await services.reads.scan(
      namespace,
      { type: 'history', namespace, key, beforeRevision, rowsMax: HISTORY_ROWS },
      withRestricted(linearizable(call), 'compare'),
    );
    for (const { revision, value, restricted } of page.data.rows) {
      if (restricted === true) return null;
      if (value !== null) hashes.set(revision, hash('sha256', value));
      beforeRevision = revision;
    }
    ({ more } = page.data);
  }
  const purged = new Set(revisions.map((revision) => hashes.get(revision)));
  return [...hashes].flatMap(([revision, digest]) => (purged.has(digest) && !revisions.includes(revision) ? revision : [])).toReversed();
}

export async function dryRunPurge(services: Services, call: Call, input: PurgeInput): Promise<ReadResult<PurgeDryRun>> {
  const plan = await planPurge(services, call, input);
  const sameValue = await revisionsWithSameValue(services, call, input).catch((error: unknown) => {
    if (error instanceof EncryptionError) return null;
    throw error;
  });
  const { revisions, drafts } = plan.data;
  const discarded = input.discardDrafts ? drafts.map(({ number }) => number) : [];
  const openRequests = plan.data.openRequests.filter((number) => !discarded.includes(number));
  const finishedRequests = [...plan.data.finishedRequests, ...discarded].toSorted((a, b) => a - b);
  return {
    ...plan,
    data: { dryRun: true, revisions, openRequests, finishedRequests, drafts: describeDrafts(services, drafts), sameValue },
  };
}

async function latestPositions(groupClient: GroupClient, groups: readonly string[]): Promise<Map<string, LogPosition>> {
  const reads = await Promise.all(
    groups.map(async (group) => ({ group, read: await groupClient.readLatest(group, { type: 'encryption' }) })),
  );
  return new Map(reads.flatMap(({ group, read }) => (read === null ? [] : [[group, read.applied] as const])));
}

export async function purge(services: Services, call: WriteCall, input: PurgeInput, reason: string): Promise<WriteResult<Purged>> {
  const { waits } = services;
  const { data: firstPlan } = await planPurge(services, call, input);
  const target = { namespace: input.namespace, key: input.key, revisions: firstPlan.revisions };
  if (call.write.confirmed !== target.namespace)
    throw new ServiceError(
      'confirmation-needed',
      `a purge cannot be undone: it needs ?confirm=${encodeURIComponent(target.namespace)}; nothing was purged`,
      { confirm: target.namespace },
    );
  const draftsToClose = input.discardDrafts ? firstPlan.drafts : [];
  await closeDrafts(services, call, draftsToClose, target.key);
  const plan = draftsToClose.length === 0 ? firstPlan : (await planPurge(services, call, input)).data;
  const discarded = draftsToClose.filter(({ number }) => plan.finishedRequests.includes(number));
  const note = `${discarded.length} ${discarded.length === 1 ? 'draft' : 'drafts'} discarded`;
  const message = discarded.length === 0 ? reason : reason === '' ? note : `${reason} (${note})`;
  const written = await beginInDefault(services, call, { type: 'begin-purge', target, message });
  const stopping = AbortSignal.timeout(Math.ceil(Math.max(1, waits.remainingMs(written.deadlineMs))));
  const groupClient = services.groupClient(stopping);
  const unfinished = (await groupClient.read(written.group, { type: 'purges' }, written.position.index))?.data;
  const recordedPurge = unfinished?.find(({ id }) => id === written.position.index);
  const isFinished = unfinished !== undefined && recordedPurge === undefined;
  services.map.refresh();
  const groups = recordedPurge?.groups ?? services.map.groups;
  const positions = isFinished ? await latestPositions(groupClient, groups) : new Map<string, LogPosition>();
  if (recordedPurge !== undefined) await drivePurge(groupClient, recordedPurge, groups, (group, at) => positions.set(group, at));
  const pending = isFinished ? [] : groups.filter((group) => !positions.has(group));
  // The plan of a late retry names requests that have ended since, and those keep their values.
  const finishedRequests = isFinished && written.replayed ? [] : plan.finishedRequests;
  const position = positions.get(written.group) ?? written.position;
  const also = [...positions].flatMap(([group, applied]) => (group === written.group ? [] : { group, applied, waitedMs: 0 }));
  const version = [formatVersion(written.group, position), ...also.map(({ group, applied }) => formatVersion(group, applied))].join(',');
  return {
    ...written,
    position,
    also,
    data: { ...plan, drafts: describeDrafts(services, [...discarded, ...plan.drafts]), finishedRequests, version, pending },
  };
}

async function draftsAmong({ reads }: Services, call: Call, namespace: string, numbers: readonly number[]): Promise<RequestHead[]> {
  const drafts: RequestHead[] = [];
  for (const number of numbers) {
    const { data } = await reads.scan(namespace, { type: 'changeRequest', namespace, number, detail: 'head' }, linearizable(call));
    if (data?.state === 'draft') drafts.push(data);
  }
  return drafts;
}

/**
 * Only its author sees a draft and can close it, so a purge does that for an administrator.
 *
 * Closes drafts, except those that their authors have changed since they were read.
 */
async function closeDrafts(services: Services, call: WriteCall, drafts: readonly RequestHead[], key: string): Promise<void> {
  // The caller's idempotency key belongs to the purge itself.
  const closeCall = { ...call, write: { ...call.write, idempotencyKey: null } };
  for (const draft of drafts) {
    const body = stepBody(draft, draft.iteration, { kind: 'close', text: `Discarded to purge the values of ${key}` });
    await submit(services, closeCall, { ...body, after: draft.stepCount }, 'admin').catch((error: unknown) => {
      if (!(error instanceof ServiceError) || !['request-state', 'iteration-changed'].includes(error.code)) throw error;
    });
  }
}
