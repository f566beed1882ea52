/** Reads the audit events and change requests of whole groups for an undo. It checks no access. */
import type { AuditEvent } from '../../../lib/contract/model.ts';
import { ServiceError } from '../../services/errors.ts';
import { fanOut } from '../../services/lists/fan-out.ts';
import { GroupsOfNamespaces } from '../../services/lists/needed-groups.ts';
import type { Query, QueryResult, RequestRow, RequestSortKey } from '../../state/types.ts';
import type { Planner } from './planner.ts';

const PAGE_ROWS = 2000;
const EVENTS_MAX = 200_000;
/** Time to wait for a group in which nothing is to be undone. */
const OTHER_GROUP_WAIT_MS = 1000;

type Reader = Pick<Planner, 'services' | 'call'>;
type EventFilter = Partial<Query<'audit'>>;

const ALL_EVENTS: Query<'audit'> = {
  type: 'audit',
  scope: null,
  namespace: null,
  key: null,
  actor: null,
  action: null,
  search: null,
  fromMs: null,
  toMs: null,
  before: null,
  asOf: null,
  rowsMax: PAGE_ROWS,
};

async function eventPage({ services, call }: Reader, group: string, filter: EventFilter): Promise<QueryResult<'audit'> | undefined> {
  const query = { ...ALL_EVENTS, ...filter };
  const archivedOf = (of: string): Query<'audit'> | null => (of === group ? { ...query, of } : null);
  const [part] = await fanOut(services, call, (one) => (one === group ? query : null), { settled: false, archivedOf });
  return part?.data;
}

export async function lastEvent(reader: Reader, group: string, bound: Pick<EventFilter, 'asOf' | 'toMs'>): Promise<AuditEvent | undefined> {
  return (await eventPage(reader, group, { ...bound, rowsMax: 1 }))?.rows[0];
}

/** All events of a group that match, oldest first. */
export async function readEvents(reader: Reader, group: string, filter: EventFilter): Promise<readonly AuditEvent[]> {
  const events: AuditEvent[] = [];
  let before: Query<'audit'>['before'] = null;
  do {
    const page = await eventPage(reader, group, { ...filter, before });
    events.push(...(page?.rows ?? []));
    if (events.length > EVENTS_MAX)
      throw new ServiceError('body-too-large', 'the change has too many entries: restore each namespace instead');
    before = page?.next ?? null;
  } while (before !== null);
  return events.toReversed();
}

/** The open requests of a group, and the drafts of the caller. */
export async function readRequests({ services, call }: Reader, group: string): Promise<readonly RequestRow[]> {
  const requests: RequestRow[] = [];
  let before: RequestSortKey | null = null;
  do {
    const query: Query<'changeRequests'> = { type: 'changeRequests', namespace: null, scope: null, among: 'active', before, rowsMax: 200 };
    const [part] = await fanOut<'changeRequests'>(services, call, (one) => (one === group ? query : null), { settled: false });
    requests.push(...(part?.data.rows ?? []));
    const last = part?.data.more === true ? requests.at(-1) : undefined;
    before = last === undefined ? null : [last.createdMs, last.namespace, last.number];
  } while (before !== null);
  return requests.filter(({ state, author }) => state === 'open' || (state === 'draft' && author.id === call.principal.keyId));
}

/** The groups, also retired ones, that have ever had a namespace at or below some paths; all without paths. */
export function groupsOf({ services: { map } }: Reader, paths?: readonly string[]): readonly string[] {
  const needed =
    paths &&
    new GroupsOfNamespaces(
      map,
      paths,
      paths.map((path) => `${path}/`),
    );
  return [...new Set([...map.groups, ...map.archived.map(({ id }) => id)])].filter((group) => needed?.needs(group) ?? true);
}

/** Reads every group. If one that `paths` do not need is down, the plan says so and goes on. */
export async function readAllGroups<T>(
  planner: Planner,
  paths: readonly string[] | undefined,
  read: (reader: Reader, group: string) => Promise<readonly T[]>,
): Promise<readonly T[]> {
  const { services, call, notes } = planner;
  const needed = groupsOf(planner, paths);
  const consistency = { ...call.consistency, maxWaitMs: OTHER_GROUP_WAIT_MS, onTimeout: 'fail' } as const;
  const readGroup = async (group: string): Promise<readonly T[]> => {
    if (needed.includes(group)) return read(planner, group);
    try {
      return await read({ services, call: { ...call, consistency } }, group);
    } catch (error) {
      if (!(error instanceof ServiceError)) throw error;
      notes.add(`the group ${group} could not be read: its entries and requests stay, and are not listed`);
      return [];
    }
  };
  return (await Promise.all(groupsOf(planner).map(readGroup))).flat();
}
