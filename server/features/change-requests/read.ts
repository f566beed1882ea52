/** Reads and lists change requests. */
import { isActive } from '../../../lib/contract/rollouts.ts';
import { reachedOf } from '../../../lib/contract/text-v06.ts';
import type { StepKind } from '../../../lib/contract/change-requests.ts';
import type { ChangeRequest, RequestList, RequestSummary } from '../../../lib/contract/schemas/change-requests.ts';
import type { QueryResult, Query, RequestSortKey, RequestRow } from '../../state/types.ts';
import type { Call, ReadResult } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError } from '../../services/errors.ts';
import { requireNamespace, requireRight } from '../../services/guards.ts';
import { decodeCursor, encodeVectorCursor, isRevision, isText, withCursorVersion } from '../../services/lists/cursor.ts';
import { mergeReadFacts, fanOut } from '../../services/lists/fan-out.ts';
import { GroupsOfNamespaces, type NeededGroups } from '../../services/lists/needed-groups.ts';
import { withRestricted } from '../../services/reveal-permission.ts';
import { timeOf } from '../../services/rows.ts';
import { requireRestricted } from '../restricted/writes.ts';
import { checkRequiredKeys } from '../schemas/required-keys.ts';
import { pendingDependencies } from './dependencies.ts';
import { skipsBake } from '../undo/skips-bake.ts';
import { Approvals, isApprover } from './approvals.ts';
import { type RequestName, notFound } from './errors.ts';
import { summaryOf, toActor } from './summary.ts';
import { checkSchemas } from './validate.ts';
import type { RequestsQuery } from '../../../lib/contract/schemas/queries.ts';
import { changesWithFacts } from './facts.ts';

/** Rows that a list reads from each group at a time, and how often it does so for one page. */
const [SCAN_ROWS, SCANS_MAX] = [200, 25];

/** Maximum number of users among whom the eligible approvers of a request are counted. */
export const USERS_MAX = 200;
/** Steps that keep their iteration readable. Any other iteration may have been a private draft, or a mistake that was corrected at once. */
const RETAINING_STEPS: ReadonlySet<StepKind> = new Set(['approve', 'request-changes', 'rollout-start']);

export type FoundRequest = NonNullable<QueryResult<'changeRequest'>>;

/**
 * The approval rules. Reading their epoch first makes them as fresh as the call requires. @throws ServiceError `forbidden` if the caller
 * sees no requests of the namespace
 */
export async function approvalsFor(services: Services, call: Call, namespace: string | null): Promise<Approvals> {
  if (namespace === null) requireRight(call.principal, 'read');
  else requireNamespace(call.principal, 'read', namespace);
  await services.reads.readCluster({ type: 'guard' }, call);
  const approvals = new Approvals(services);
  if (namespace === null || approvals.maySeeAny(call.principal, namespace)) return approvals;
  throw new ServiceError('forbidden', `only editors, administrators and approvers of ${namespace} see its change requests`);
}

/** A request that the caller may see. */
export async function findRequest(
  services: Services,
  call: Call,
  name: RequestName,
  detail: Query<'changeRequest'>['detail'],
  asOf?: number,
): Promise<ReadResult<FoundRequest> & { readonly approvals: Approvals }> {
  const { namespace, number } = name;
  const approvals = await approvalsFor(services, call, namespace);
  const read = await services.reads.scan(
    namespace,
    { type: 'changeRequest', namespace, number, detail, ...(asOf === undefined ? {} : { asOf }) },
    call,
  );
  if (read.data === null || !approvals.maySee(call.principal, read.data)) throw notFound(name, { read });
  return { ...read, data: read.data, approvals };
}

/** Returns the errors that keep a request from being published, and its status if there are any. */
async function violationsOf(
  services: Services,
  call: Call,
  { namespace, state, changes }: FoundRequest,
  awaitsDependencies: boolean,
): Promise<Pick<ChangeRequest, 'schemaErrors'> & { readonly status?: string }> {
  try {
    if (state !== 'open' && state !== 'draft') return { schemaErrors: [] };
    requireRestricted(services, namespace, changes);
    if (!awaitsDependencies) await checkRequiredKeys(services, call, namespace, changes);
    await checkSchemas(services, call, namespace, changes, 'changes');
    return { schemaErrors: [] };
  } catch (error) {
    if (error instanceof ServiceError && error.code === 'not-restricted')
      return { schemaErrors: [{ detail: error.message }], status: 'The key of a secret is no longer restricted: restrict it again.' };
    if (error instanceof ServiceError && error.code === 'required-key')
      return { schemaErrors: [{ detail: error.message }], status: 'It deletes a required key: edit the request.' };
    if (!(error instanceof ServiceError) || (error.code !== 'schema-mismatch' && error.code !== 'schema-too-slow')) throw error;
    return {
      schemaErrors: error.extras.errors ?? [{ detail: error.message }],
      status: 'A value does not match its schema: edit the request.',
    };
  }
}

function requireReadable({ number, iteration, steps }: FoundRequest, requested: number): void {
  if (requested === iteration) return;
  if (!steps.some((step) => step.iteration === requested && RETAINING_STEPS.has(step.kind)))
    throw new ServiceError(
      'request-state',
      `iteration ${requested} of change request ${number} is not the current one, and was neither reviewed nor rolled out`,
    );
}

/** Adds to each requirement how many users can still approve. */
async function withEligible(
  services: Services,
  call: Call,
  approvals: Approvals,
  row: FoundRequest,
  { requirements }: RequestSummary,
): Promise<RequestSummary['requirements']> {
  if (row.state !== 'open' || requirements.length === 0) return requirements;
  const { rows, more } = (await services.reads.readCluster({ type: 'people', after: null, rowsMax: USERS_MAX }, call, 'scan')).data;
  if (more) return requirements;
  const others = rows.filter((user) => !row.writers.some(({ id }) => id === user.id)).map((user) => approvals.membershipOf(user));
  return requirements.map((one) => ({ ...one, eligible: others.filter((user) => isApprover(user, one.approvers, row.namespace)).length }));
}

async function hasNoBake(services: Services, call: Call, { namespace, number, state, isUndo, rollout }: RequestRow): Promise<boolean> {
  if (state !== 'open' || isUndo !== true) return false;
  return isActive(rollout?.state) ? rollout?.skipsBake === true : skipsBake(services, call, namespace, number);
}

/** @param asOf the iteration whose changes are wanted; by default the current one */
export async function getRequest(services: Services, call: Call, name: RequestName, asOf?: number): Promise<ReadResult<ChangeRequest>> {
  // The first read reveals nothing, so a refusal leaves no event about restricted values.
  if (asOf !== undefined) requireReadable((await findRequest(services, withRestricted(call, 'omit'), name, 'all', asOf)).data, asOf);
  const { data: row, approvals, ...read } = await findRequest(services, call, name, 'all', asOf);
  if (asOf !== undefined) requireReadable(row, asOf);
  const awaited = await pendingDependencies(services, call, row);
  const summary = summaryOf(services, approvals, call.principal, row, awaited);
  const requirements = await withEligible(services, call, approvals, row, summary);
  const violations = (asOf ?? row.iteration) === row.iteration ? await violationsOf(services, call, row, awaited.length > 0) : null;
  const { schemaErrors = [], status = summary.status } = violations ?? {};
  const steps = row.steps.map(({ step, kind, iteration, actorId, actor, timeMs, subject, text, cause }) => ({
    step,
    kind,
    iteration,
    actor: toActor({ id: actorId, name: actor }),
    time: timeOf(timeMs),
    subject,
    text,
    cause: cause ?? undefined,
    reached: kind === 'rollout-stage' ? reachedOf(text) : undefined,
  }));
  return {
    ...read,
    data: {
      ...summary,
      requirements,
      status,
      description: row.description,
      changes: changesWithFacts(row),
      changedIn: row.changedIn,
      skipsBake: (await hasNoBake(services, call, row)) || undefined,
      steps,
      schemaErrors,
    },
  };
}

export function sortKeyOf({ createdMs, namespace, number }: RequestRow): RequestSortKey {
  return [createdMs, namespace, number];
}

/** Query for a page of the requests in all namespaces that are to be published when approved. */
export function automaticRequests(before: RequestSortKey | null, rowsMax: number): Query<'changeRequests'> {
  return { type: 'changeRequests', namespace: null, scope: null, among: 'automatic', before, rowsMax };
}

function isSortKey(value: unknown): value is RequestSortKey {
  return Array.isArray(value) && value.length === 3 && isRevision(value[0]) && isText(value[1]) && isRevision(value[2]);
}

export function newestFirst(a: RequestRow, b: RequestRow): number {
  return b.createdMs - a.createdMs || Number(a.namespace < b.namespace) - Number(a.namespace > b.namespace) || b.number - a.number;
}

interface Scan {
  readonly parts: readonly ReadResult<unknown>[];
  readonly rows: readonly RequestRow[];
  readonly more: boolean;
}

/** @param among the groups to ask, so that the others may be down */
export async function scanRequests(services: Services, call: Call, query: Query<'changeRequests'>, among?: NeededGroups): Promise<Scan> {
  if (query.namespace !== null) {
    const read = await services.reads.scan(query.namespace, query, call);
    return { parts: [read], ...read.data };
  }
  const parts = await fanOut<'changeRequests'>(services, call, () => query, { among });
  const rows = parts.flatMap(({ data }) => data.rows).toSorted(newestFirst);
  return { parts, rows: rows.slice(0, query.rowsMax), more: rows.length > query.rowsMax || parts.some(({ data }) => data.more) };
}

export interface ListInput extends RequestsQuery {
  readonly namespace: string | null;
  readonly prefix?: string;
}

export async function listRequests(services: Services, call: Call, input: ListInput): Promise<ReadResult<RequestList>> {
  const { namespace, prefix = '', state, waitingFor, limit } = input;
  const { principal } = call;
  const approvals = await approvalsFor(services, call, namespace);
  const listKey = ['change-requests', namespace, state, waitingFor, principal.scope, ...(prefix === '' ? [] : [prefix])];
  const cursor = input.cursor === null ? null : decodeCursor(services.engine, listKey, input.cursor, isSortKey);
  const among = waitingFor !== null || state === 'open' || state === 'draft' ? 'active' : 'all';
  const groups = prefix === '' ? undefined : new GroupsOfNamespaces(services.map, [], [prefix]);
  const items: RequestSummary[] = [];
  let before = cursor?.position ?? null;
  for (let scans = 1; ; scans += 1) {
    const query: Query<'changeRequests'> = { type: 'changeRequests', namespace, scope: principal.scope, among, before, rowsMax: SCAN_ROWS };
    const { parts, rows, more } = await scanRequests(services, withCursorVersion(call, cursor), query, groups);
    const page = (hasNext: boolean): ReadResult<RequestList> => ({
      ...mergeReadFacts(parts),
      data: { items, nextCursor: hasNext ? encodeVectorCursor(services.engine, listKey, parts, before) : null },
    });
    for (const row of rows) {
      const isListed = row.namespace.startsWith(prefix) && (state === null || row.state === state) && approvals.maySee(principal, row);
      const summary = isListed ? summaryOf(services, approvals, principal, row, await pendingDependencies(services, call, row)) : null;
      if (summary !== null && (waitingFor === null || summary.waitingForMe)) {
        if (items.length === limit) return page(true);
        items.push(summary);
      }
      before = sortKeyOf(row);
    }
    if (!more || scans === SCANS_MAX) return page(more);
  }
}
