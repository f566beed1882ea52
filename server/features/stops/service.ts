/** Lists, compares and lifts stops. Every reader of a namespace sees its stops, which name no value. */
import { actorKind } from '../../../lib/contract/names.ts';
import type { PrefixQuery } from '../../../lib/contract/schemas/queries.ts';
import type { LiftedStops, RepeatedStops, Stop, StopComparison, StopLift, StopList } from '../../../lib/contract/schemas/stops.ts';
import type { Call, ReadResult, WriteCall, WriteResult } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { requireNamespace, requireRight } from '../../services/guards.ts';
import { decodeCursor, encodeVectorCursor, isRevision, isText, withCursorVersion } from '../../services/lists/cursor.ts';
import { fanOut, mergeReadFacts } from '../../services/lists/fan-out.ts';
import { GroupsOfNamespaces } from '../../services/lists/needed-groups.ts';
import { canReveal } from '../../services/reveal-permission.ts';
import { timeOf } from '../../services/rows.ts';
import { writeOrThrow } from '../../services/write/refusals.ts';
import type { Query, StopRow, StopSortKey } from '../../state/types.ts';
import { compareWithStops, mayCompare, sortKeyOf } from './compare.ts';

export function toStop({ namespace, key, op, cause, actorId: id, actor: name, timeMs, number, revision, change }: StopRow): Stop {
  const source = number === 0 ? { revision } : { request: number };
  return { namespace, key, op, cause, by: { id, name, kind: actorKind(id) }, time: timeOf(timeMs), ...source, change: change ?? undefined };
}

function isSortKey(value: unknown): value is StopSortKey {
  return Array.isArray(value) && value.length === 5 && value.every((one, at) => (at < 2 ? isText(one) : isRevision(one)));
}

export async function listStops(services: Services, call: Call, { prefix, limit, ...input }: PrefixQuery): Promise<ReadResult<StopList>> {
  const { scope } = call.principal;
  requireRight(call.principal, 'read');
  await services.reads.readCluster({ type: 'guard' }, call);
  const listKey = ['stops', prefix, scope];
  const cursor = input.cursor === null ? null : decodeCursor(services.engine, listKey, input.cursor, isSortKey);
  const after = cursor?.position ?? null;
  const query: Query<'stops'> = { type: 'stops', namespace: null, prefix, scope, keys: null, values: false, after, rowsMax: limit };
  const among = prefix === '' ? undefined : new GroupsOfNamespaces(services.map, [], [prefix]);
  const parts = await fanOut<'stops'>(services, withCursorVersion(call, cursor), () => query, { among });
  // A namespace is in one group, which has sorted its keys.
  const all = parts
    .flatMap(({ data }) => data.rows)
    .toSorted((a, b) => Number(a.namespace > b.namespace) - Number(a.namespace < b.namespace));
  const rows = all.slice(0, limit);
  const last = all.length > limit || parts.some(({ data }) => data.more) ? rows.at(-1) : undefined;
  const isVoid = ({ namespace, key, ...row }: StopRow): boolean =>
    row.isVoid === true && mayCompare(services, namespace, key, canReveal(call, namespace));
  const nextCursor = last === undefined ? null : encodeVectorCursor(services.engine, listKey, parts, sortKeyOf(last));
  return { ...mergeReadFacts(parts), data: { items: rows.filter((row) => !isVoid(row)).map(toStop), nextCursor } };
}

export async function compareStops(
  services: Services,
  call: Call,
  namespace: string,
  { operations }: StopComparison,
): Promise<ReadResult<RepeatedStops>> {
  requireNamespace(call.principal, 'read', namespace);
  await services.reads.readCluster({ type: 'guard' }, call);
  const { data, ...read } = await compareWithStops(services, call, namespace, operations, canReveal(call, namespace));
  const repeated = data.repeated.filter(({ isVoid }) => isVoid !== true);
  return { ...read, data: { repeated: repeated.map(toStop), uncompared: data.uncompared.map(toStop) } };
}

export async function liftStops(
  services: Services,
  call: WriteCall,
  namespace: string,
  input: StopLift,
): Promise<WriteResult<LiftedStops>> {
  requireNamespace(call.principal, 'write', namespace);
  const body = { type: 'lift-stops', namespace, change: input.change ?? null, key: input.key ?? null } as const;
  const written = await writeOrThrow(services, call, { namespace, body, frees: false });
  if (written.data.kind !== 'stops-lifted') throw new TypeError(`${body.type} resulted in ${written.data.kind}`);
  return { ...written, data: { namespace, keys: [...written.data.keys] } };
}
