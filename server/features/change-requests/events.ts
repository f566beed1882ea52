/** Events of the topic `requests`. */
import { keyPrefixBelow } from '../../../lib/contract/coverage.ts';
import type { AuditEvent } from '../../../lib/contract/model.ts';
import { requestOf } from '../../../lib/contract/released-text.ts';
import type { RequestSummary, SummariesEvent } from '../../../lib/contract/schemas/change-requests.ts';
import { parseToken } from '../../../lib/contract/token.ts';
import type { Principal } from '../../auth/principal.ts';
import type { Call } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import type { StreamEvent } from '../../services/streams/stream-event.ts';
import { Approvals } from './approvals.ts';
import { pendingDependencies } from './dependencies.ts';
import { dependsOnOf } from './facts.ts';
import { scanRequests } from './read.ts';
import { summaryOf } from './summary.ts';

/** Maximum number of unfinished requests that are searched for one event, and of those that it describes. */
const [SCAN_ROWS, SUMMARIES_MAX] = [1000, 100];
/** Longest wait for a lagging replica. The other events of the stream wait too. */
const WAIT_MS = 500;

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

/** Describes the unfinished requests that steps and policies have affected, so that a console updates its lists without reading them. */
export async function summariesEvents(services: Services, call: Call, audit: readonly AuditEvent[]): Promise<readonly StreamEvent[]> {
  const events = audit.filter((event) => isStep(event) || event.action.startsWith('policy.'));
  if (events.length === 0) return [];
  const paths = [...new Set(events.map(({ namespace }) => namespace ?? ''))];
  const versions = [...new Map(events.map(({ group, version }) => [group, version])).values()];
  const token = versions.flatMap((version) => parseToken(version));
  const current: Call = { ...call, consistency: { ...call.consistency, mode: 'read-your-writes', token, maxWaitMs: WAIT_MS } };
  // Without items the receiver reads its lists, and learns of the failure there.
  const data: SummariesEvent = { paths, versions, items: await summariesWithin(services, current, paths).catch(() => null) };
  return [{ event: 'summaries', data }];
}

/** @returns null if there are too many */
async function summariesWithin(services: Services, call: Call, paths: readonly string[]): Promise<readonly RequestSummary[] | null> {
  const { principal } = call;
  const query = {
    type: 'changeRequests',
    namespace: null,
    scope: principal.scope,
    among: 'active',
    before: null,
    rowsMax: SCAN_ROWS,
  } as const;
  const { rows, more } = await scanRequests(services, call, query);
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
