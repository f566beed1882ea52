/** Events of the topic `requests`. */
import { keyPrefixBelow } from '../../../lib/contract/coverage.ts';
import type { AuditEvent } from '../../../lib/contract/model.ts';
import { requestOf } from '../../../lib/contract/text-v06.ts';
import type { ApprovalsEvent, RequestSummary, SummariesEvent } from '../../../lib/contract/schemas/change-requests.ts';
import { covers } from '../../../lib/contract/scope.ts';
import { DEFAULT_GROUP, formatVersion, parseToken } from '../../../lib/contract/token.ts';
import type { Principal } from '../../auth/principal.ts';
import type { Call } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { allGroupsBut } from '../../services/lists/needed-groups.ts';
import type { StreamEvent } from '../../services/streams/stream-event.ts';
import type { Query, RequestRow } from '../../state/types.ts';
import { Approvals } from './approvals.ts';
import { pendingDependencies } from './dependencies.ts';
import { dependsOnOf } from './facts.ts';
import { scanRequests, sortKeyOf } from './read.ts';
import { type ChangedMembers, type Roster, concernsRequest } from './roster.ts';
import { summaryOf } from './summary.ts';

/** Maximum number of unfinished requests that are searched for one event, and of those that it describes. */
const [SCAN_ROWS, SUMMARIES_MAX] = [1000, 100];
/** Longest wait for a lagging replica. The other events of the stream wait too. */
const WAIT_MS = 500;
const ENTRY_WRITES = /^(?:config\.(?:created|updated|deleted|restored)|namespace\.deleted)$/;

const isStep = ({ action }: AuditEvent): boolean => action.startsWith('request.') || action.startsWith('rollout.');

/** Names the request of each step. @param isSummarized whether the stream has the event `summaries` too */
export function requestEvents(
  services: Services,
  principal: Principal,
  audit: readonly AuditEvent[],
  isSummarized: boolean,
): readonly StreamEvent[] {
  const events = audit.filter(isStep);
  if (events.length === 0) return [];
  const approvals = new Approvals(services);
  return events
    .filter(({ namespace }) => namespace !== null && approvals.maySeeAny(principal, namespace))
    .map((event) => ({
      event: 'request',
      data: {
        namespace: event.namespace,
        number: requestOf(event),
        action: event.action,
        version: event.version,
        summarized: isSummarized || undefined,
      },
    }));
}

/** The last version of each group. */
function versionsOf(events: readonly AuditEvent[]): readonly string[] {
  return [...new Map(events.map(({ group, version }) => [group, version])).values()];
}

function callAfter(call: Call, events: readonly AuditEvent[]): Call {
  const token = versionsOf(events).flatMap((version) => parseToken(version));
  return { ...call, consistency: { ...call.consistency, mode: 'read-your-writes', token, maxWaitMs: WAIT_MS } };
}

function activeRequests({ scope }: Pick<Principal, 'scope'>, namespace: string | null): Query<'changeRequests'> {
  return { type: 'changeRequests', namespace, scope, among: 'active', before: null, rowsMax: SCAN_ROWS };
}

/** Selects the writes in namespaces with an open request, which they may have made out of date. */
async function writesUnderRequests(services: Services, call: Call, audit: readonly AuditEvent[]): Promise<readonly AuditEvent[]> {
  const writes = audit.filter(({ action }) => ENTRY_WRITES.test(action));
  const [first = null, ...others] = new Set(writes.map(({ namespace }) => namespace));
  if (writes.length === 0) return [];
  const query = activeRequests(call.principal, others.length === 0 ? first : null);
  const scan = await scanRequests(services, callAfter(call, writes), query).catch(() => null);
  if (scan === null || scan.more) return writes;
  const namespaces = new Set<string | null>(scan.rows.filter(({ state }) => state === 'open').map(({ namespace }) => namespace));
  return writes.filter(({ namespace }) => namespaces.has(namespace));
}

/** Describes the unfinished requests that steps, policies and writes have affected, so that a console need not read its lists again. */
export async function summariesEvents(services: Services, call: Call, audit: readonly AuditEvent[]): Promise<readonly StreamEvent[]> {
  const writes = new Set(await writesUnderRequests(services, call, audit));
  const events = audit.filter((event) => isStep(event) || event.action.startsWith('policy.') || writes.has(event));
  if (events.length === 0) return [];
  const paths = [...new Set(events.map(({ namespace }) => namespace ?? ''))];
  const [versions, current] = [versionsOf(events), callAfter(call, events)];
  // Without items the receiver reads its lists, and learns of the failure there.
  const data: SummariesEvent = { paths, versions, items: await summariesWithin(services, current, paths).catch(() => null) };
  return [{ event: 'summaries', data }];
}

/**
 * Names the namespaces whose requests look different to the caller after a change of users, groups or access rules. It tells nothing that
 * the caller could not read in those requests.
 */
export async function approvalsEvents(
  services: Services,
  call: Call,
  roster: Roster,
  members: ChangedMembers,
  missingGroups: ReadonlySet<string>,
): Promise<readonly StreamEvent[]> {
  const version = formatVersion(DEFAULT_GROUP, services.engine.read(DEFAULT_GROUP, { type: 'guard' }).applied);
  // The caller's own access decides which requests they see at all.
  const isOwn = members.has(call.principal.keyId);
  const paths = isOwn ? [''] : await concernedNamespaces(services, call, roster, members, missingGroups).catch(() => ['']);
  if (paths.length === 0) return [];
  const items = missingGroups.size === 0 ? await summariesWithin(services, call, paths).catch(() => null) : null;
  return [
    { event: 'approvals', data: { paths, version } satisfies ApprovalsEvent },
    { event: 'summaries', data: { paths, versions: [version], items } satisfies SummariesEvent },
  ];
}

/** The search for the requests that a change of access concerns, by the groups that it goes without. All streams of a node share it. */
const searches = new WeakMap<ChangedMembers, Map<string, Promise<readonly RequestRow[]>>>();

async function concernedNamespaces(
  services: Services,
  call: Call,
  roster: Roster,
  members: ChangedMembers,
  missingGroups: ReadonlySet<string>,
): Promise<string[]> {
  const byGroups = searches.get(members) ?? new Map<string, Promise<readonly RequestRow[]>>();
  const key = [...missingGroups].join();
  const search = byGroups.get(key) ?? findActive(services, call, missingGroups, (row) => concernsRequest(services, roster, members, row));
  searches.set(members, byGroups.set(key, search));
  const rows = (await search).filter(({ namespace }) => covers(call.principal.scope, namespace));
  if (rows.length === 0) return [];
  const approvals = new Approvals(services);
  return [...new Set(rows.filter((row) => approvals.maySee(call.principal, row)).map(({ namespace }) => namespace))];
}

/** Searches the unfinished requests of all namespaces, whether or not the caller may see them. */
async function findActive(
  services: Services,
  call: Call,
  missingGroups: ReadonlySet<string>,
  isWanted: (row: RequestRow) => boolean,
): Promise<readonly RequestRow[]> {
  const found: RequestRow[] = [];
  for (let query = activeRequests({ scope: null }, null); ;) {
    const { rows, more } = await scanRequests(services, call, query, allGroupsBut(missingGroups));
    found.push(...rows.filter(isWanted));
    const last = rows.at(-1);
    if (!more || last === undefined) return found;
    query = { ...query, before: sortKeyOf(last) };
  }
}

/** @returns null if there are too many */
async function summariesWithin(services: Services, call: Call, paths: readonly string[]): Promise<readonly RequestSummary[] | null> {
  const { principal } = call;
  const { rows, more } = await scanRequests(services, call, activeRequests(principal, null));
  const approvals = new Approvals(services);
  // A policy below a namespace applies to a folder of its keys.
  const isNamed = ({ namespace }: { readonly namespace: string }): boolean =>
    paths.some((path) => keyPrefixBelow(path, namespace) !== null);
  const affected = rows.filter((row) => (isNamed(row) || dependsOnOf(row).some(isNamed)) && approvals.maySee(principal, row));
  if (more || affected.length > SUMMARIES_MAX) return null;
  return Promise.all(
    affected.map(async (row) => summaryOf(services, approvals, principal, row, await pendingDependencies(services, call, row))),
  );
}
