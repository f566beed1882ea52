import { queryOptions } from '@tanstack/react-query';
import { fullClient } from '../../lib/client/create-client.ts';
import type { AuditAction, AuditEvent } from '../../lib/contract/model.ts';
import type { Registry } from '../../lib/contract/schemas/shards.ts';
import { newestEvents } from '../audit/newest-events.ts';
import { keys } from '../shell/queries/keys.ts';
import type { ConsoleApi } from '../shell/queries/console-api.ts';
import { subjectOf } from '../../lib/contract/text-v06.ts';
import { changesShards, dependsOn } from '../shell/queries/depends-on.ts';

/** Interval between reads while a move is under way, in case the event stream is lost. */
const BUSY_MS = 2_000;
/** Interval between reads otherwise, in case the event stream is lost. */
const IDLE_MS = 30_000;

/** Whether a move or another change is under way. */
function isBusy({ moves, groups }: Registry): boolean {
  return moves.some(({ phase }) => phase === 'announced') || groups.some(({ state }) => state === 'retiring');
}

/** Query for the groups, routes, partitions and moves. They are read more often while a change is under way. */
export function registryQuery(api: ConsoleApi) {
  return queryOptions({
    queryKey: keys.registry(),
    meta: dependsOn(changesShards),
    queryFn: ({ signal }) => fullClient(api.client).shards.registry({ ...api.options(), signal }),
    refetchInterval: ({ state }) => (state.data !== undefined && isBusy(state.data.data) ? BUSY_MS : IDLE_MS),
  });
}

/** Times of a finished move, taken from the audit. */
export interface MoveTimes {
  /** Time of its end, in milliseconds since 1970. */
  readonly doneAtMs: number;
  /** Time from the fence to the registry entry with the new group; null if the fence is no longer in the audit. */
  readonly fenceMs: number | null;
}

const ACTIONS: readonly AuditAction[] = ['range.fenced', 'move.completed'];
const EVENTS_PER_ACTION = 100;

/** Query for the end and fence time of finished moves, by move. */
export function moveTimesQuery(api: ConsoleApi, pagesMax: number = Infinity) {
  return queryOptions({
    queryKey: keys.moveTimes(),
    meta: dependsOn(changesShards),
    queryFn: async ({ signal }): Promise<Readonly<Record<string, MoveTimes>>> => {
      const options = { ...api.options(), limit: EVENTS_PER_ACTION, signal };
      const events = await Promise.all(ACTIONS.map((action) => newestEvents(api, { ...options, action }, pagesMax)));
      return moveTimesOf(events.flat());
    },
  });
}

/** Computes the times of moves from their audit events. */
export function moveTimesOf(
  events: readonly Pick<AuditEvent, 'action' | 'message' | 'subject' | 'time'>[],
): Readonly<Record<string, MoveTimes>> {
  const fenced = new Map<string, number>();
  for (const event of events) if (event.action === 'range.fenced') fenced.set(subjectOf(event), Date.parse(event.time));
  const times: Record<string, MoveTimes> = {};
  for (const event of events) {
    const { action, time } = event;
    const move = subjectOf(event);
    if (action !== 'move.completed' || move === '') continue;
    const fencedAtMs = fenced.get(move);
    times[move] = { doneAtMs: Date.parse(time), fenceMs: fencedAtMs === undefined ? null : Math.max(0, Date.parse(time) - fencedAtMs) };
  }
  return times;
}
