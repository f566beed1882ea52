/**
 * Finds the open requests for the keys of a plan, and supersedes those that earlier runs of `apply` have opened.
 *
 * Requests are listed before the entries are read. Each one is then either closed, or found published, in which case the plan may be stale
 * and is made again. No approval can therefore slip in between.
 */
import { isConfmanError } from '../../../../lib/client/errors.ts';
import type { ListRequestsOptions, RequestName } from '../../../../lib/client/resources/change-requests.ts';
import type { ChangeRequest, RequestReceipt, RequestSummary } from '../../../../lib/contract/schemas/change-requests.ts';
import type { BatchOperation } from '../../../../lib/contract/schemas/entries.ts';
import { inWaves } from '../../../../lib/changes/write-order.ts';
import { flagOption, textOption } from '../../arguments.ts';
import type { Connection } from '../../connect.ts';
import type { Run } from '../../declaration.ts';
import { preview } from '../../text-table.ts';
import { mapConcurrently } from '../../../../lib/kernel/concurrently.ts';
import type { Coverage } from '../../plan/coverage.ts';
import type { Stop } from '../../../../lib/contract/schemas/stops.ts';
import { isFailure } from '../../../../lib/contract/stops.ts';
import { commonPrefix } from '../../../../lib/kernel/common-prefix.ts';
import { groupBy } from '../../../../lib/kernel/group-by.ts';
import { joinTruncated } from '../../../../lib/kernel/truncate.ts';
import { NAMESPACES_AT_ONCE, type Plan, planReads } from '../../plan/plan.ts';
import { type Attempt, nameOf, nextAttempt } from '../rollouts/attempt.ts';
import type { Note } from '../../plan/source.ts';
import { type KeptRequest, batchToReuse } from './reuse.ts';

const KEYS_NAMED_MAX = 5;

export interface OpenRequest {
  readonly request: RequestSummary & Pick<ChangeRequest, 'changedIn'>;
  readonly changes: ChangeRequest['changes'];
  /** Its keys that the files cover, and the others. */
  readonly covered: readonly string[];
  readonly uncovered: readonly string[];
  /** Whether this run closes it, unless it proposes the same. */
  readonly isReplaced: boolean;
  readonly attempt: Attempt;
}

export interface ReusedRequest extends Pick<OpenRequest, 'request' | 'attempt'> {
  readonly receipt: RequestReceipt;
  /** Id of this run's change, which includes it. */
  readonly change: string | undefined;
}

export interface SupersedeResult {
  readonly superseded: readonly RequestReceipt[];
  /** Requests that already propose the first batches of their namespace, in the order of these. */
  readonly kept: readonly ReusedRequest[];
  /** A request that was published or edited since it was listed. */
  readonly overtaken: RequestSummary | undefined;
}

/** Yields the requests that the caller may see, newest first. */
export async function* requestsOf(connection: Connection, options: ListRequestsOptions): AsyncGenerator<RequestSummary> {
  yield* connection.client.changeRequests.list({ ...planReads(connection), ...options });
}

/**
 * Lists the open requests.
 *
 * @param names the listing includes all namespaces that start with one of these, and needs only their groups. Empty for all
 * @param since adds those that were opened after this time, and are superseded by now
 */
export async function listOpenRequests(
  connection: Connection,
  names: readonly string[],
  since?: string,
): Promise<readonly RequestSummary[]> {
  const prefix = commonPrefix(names) || undefined;
  const listed: RequestSummary[] = [];
  for await (const request of requestsOf(connection, { prefix, state: 'open' })) listed.push(request);
  if (since === undefined) return listed;
  for await (const request of requestsOf(connection, { prefix, state: 'closed', limit: 100 })) {
    if (request.createdAt <= since) break;
    if (request.superseded === true) listed.push(request);
  }
  return listed;
}

/** A request that was stored before 0.2.0 has no origin. It counts as one of `apply` if an API key or workload has opened it. */
function isFromOwnApply({ mine, origin, author, reverts }: RequestSummary): boolean {
  return mine === true && (origin === undefined ? author.kind !== 'person' && reverts === null : origin === 'apply');
}

/** Reads the listed requests that concern a plan, oldest first. They may have been published or closed since. */
export async function readOpenRequests(
  run: Run,
  connection: Connection,
  listed: readonly RequestName[],
  coverage: Coverage,
): Promise<readonly OpenRequest[]> {
  const requests: OpenRequest[] = [];
  const relevant = [...new Map(listed.map((name) => [nameOf(name), name])).values()].filter(({ namespace }) => coverage.reaches(namespace));
  const options = { ...planReads(connection), restricted: 'omit' } as const;
  await mapConcurrently(relevant, NAMESPACES_AT_ONCE, async (name) => {
    const { data } = await connection.client.changeRequests.get(name, options);
    const { changes, steps: _, ...request } = data;
    const keys = changes.map(({ key }) => key);
    const covered = keys.filter((key) => coverage.covers(name.namespace, key));
    const uncovered = keys.filter((key) => !coverage.covers(name.namespace, key));
    const isReplaced = covered.length > 0 && isFromOwnApply(request) && !flagOption(run, 'keepRequests');
    if (covered.length > 0 || isFromOwnApply(request))
      requests.push({ request, changes, covered, uncovered, isReplaced, attempt: nextAttempt(data) });
  });
  return requests.toSorted(({ request: a }, { request: b }) => a.namespace.localeCompare(b.namespace) || a.number - b.number);
}

export function noteOf({ request, covered, uncovered, isReplaced }: OpenRequest, stops: readonly Stop[]): Note {
  const subject = `the request "${preview(request.title, 60)}" by ${request.author.name}`;
  const path = nameOf(request);
  if (covered.length === 0)
    return { path, text: `${subject} stays open: these files do not cover ${joinTruncated(uncovered, KEYS_NAMED_MAX)}` };
  const dropped = uncovered.length === 0 ? '' : `; its changes to ${joinTruncated(uncovered, KEYS_NAMED_MAX)} are then dropped`;
  const hasFailed = stops.some((stop) => stop.namespace === request.namespace && stop.request === request.number && isFailure(stop.cause));
  const stopped = hasFailed ? '. Its rollout has failed, so apply does not start it again' : '';
  const fate = isReplaced ? `apply supersedes it, unless it proposes the same${dropped}${stopped}` : 'it can still be published';
  const state = request.rollout?.state === 'rolled-back' ? 'was rolled back, and is open' : 'is open';
  return { path, text: `${subject} ${state} for ${joinTruncated(covered, KEYS_NAMED_MAX)}: ${fate}` };
}

/** @returns null if the request was published or edited meanwhile */
async function supersedeOne(
  run: Run,
  { client, write }: Connection,
  request: RequestSummary,
  batch: readonly BatchOperation[] | undefined,
  changedKeys: ReadonlySet<string>,
): Promise<Pick<ReusedRequest, 'receipt' | 'change'> | null> {
  const { iteration } = request;
  const message = preview(textOption(run, 'message')?.trim() ?? '', 200);
  const reason = `Superseded by a later run of apply${message === '' ? '' : `: ${message}`}`;
  try {
    const unless = batch === undefined ? undefined : [...batch];
    const continued = request.keys?.filter((key) => changedKeys.has(key));
    const { data, meta } = await client.changeRequests.supersede(
      request,
      { iteration, reason, unless, continued, keepsStopped: true },
      write,
    );
    return data.state === 'published' ? null : { receipt: data, change: meta.change };
  } catch (error) {
    if (isConfmanError(error, 'iteration-changed') || isConfmanError(error, 'request-state')) return null;
    throw error;
  }
}

interface LaterRun {
  readonly plan: Plan;
  /** What it is about to propose, by namespace. */
  readonly batches: ReadonlyMap<string, readonly (readonly BatchOperation[])[]>;
  /** Namespaces in which it proposes nothing. A request stays open there as long as the files have all its changes. */
  readonly skipped: ReadonlySet<string>;
}

export async function supersede(
  run: Run,
  connection: Connection,
  openRequests: readonly OpenRequest[],
  { plan: { changes, after: order }, batches, skipped }: LaterRun,
): Promise<SupersedeResult> {
  const changesIn = groupBy(changes, ({ namespace }) => namespace);
  const replaced = openRequests.filter(({ isReplaced }) => isReplaced);
  const report = (connection.output ?? 'table') === 'table' ? run.io.stdout : run.io.stderr;
  const result = { superseded: [] as RequestReceipt[], kept: [] as ReusedRequest[], overtaken: undefined as RequestSummary | undefined };
  const requestsIn = groupBy(replaced, ({ request }) => request.namespace);
  /** The last request of each namespace whose requests are all kept. */
  const lastReused = new Map<string, KeptRequest>();
  const supersedeIn = async (namespace: string): Promise<void> => {
    const series = {
      batches: batches.get(namespace) ?? [],
      dependencies: new Map([...(order?.get(namespace) ?? [])].map((first) => [first, lastReused.get(first)])),
    };
    const reused: ReusedRequest[] = [];
    const changedKeys = new Set(changesIn.get(namespace)?.map(({ operation }) => operation.key));
    for (const { request, attempt } of requestsIn.get(namespace) ?? []) {
      const kept = reused.map((one) => one.request);
      const keys = new Set(request.keys);
      const batch = skipped.has(namespace) ? series.batches.flat().filter(({ key }) => keys.has(key)) : batchToReuse(request, kept, series);
      const response = await supersedeOne(run, connection, request, batch, changedKeys);
      if (response === null) {
        result.overtaken = request;
        return;
      }
      if (response.receipt.state === 'open') reused.push({ ...response, request, attempt });
      else {
        result.superseded.push(response.receipt);
        await report.write(`${nameOf(request)}: superseded and closed\n`);
      }
    }
    result.kept.push(...reused);
    const last = reused[series.batches.length - 1];
    if (last !== undefined) lastReused.set(namespace, last.request);
  };
  // After a publication the run plans again, and may then keep the requests that have waited for it.
  for (const wave of inWaves([...requestsIn.keys()], order))
    if (result.overtaken === undefined) await mapConcurrently(wave, NAMESPACES_AT_ONCE, supersedeIn);
  return result;
}
