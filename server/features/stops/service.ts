/** Lists and ends stops. Every reader of a namespace sees its stops. */
import type { StopsQuery } from '../../../lib/contract/schemas/queries.ts';
import type { LiftedStops, RepeatedStops, StopAgreement, StopComparison, StopLift, StopList } from '../../../lib/contract/schemas/stops.ts';
import type { Right } from '../../auth/principal.ts';
import type { Call, ReadResult, WriteCall, WriteResult } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { requireNamespace, requireRight } from '../../services/guards.ts';
import { decodeCursor, encodeVectorCursor, isRevision, isText, withCursorVersion } from '../../services/lists/cursor.ts';
import { fanOut, mergeReadFacts } from '../../services/lists/fan-out.ts';
import { GroupsOfNamespaces } from '../../services/lists/needed-groups.ts';
import { writeOrThrow } from '../../services/write/refusals.ts';
import type { AgreeBody, LiftBody, Query, StopSortKey } from '../../state/types.ts';
import { describeStops, sortKeyOf, stopsOfKeys } from './read.ts';
import { requireCommandLevel } from '../../services/levels.ts';
import { MANAGED_LEVEL } from '../../../lib/contract/command-levels.ts';

function isSortKey(value: unknown): value is StopSortKey {
  return Array.isArray(value) && value.length === 5 && value.every((one, at) => (at < 2 ? isText(one) : isRevision(one)));
}

export async function listStops(
  services: Services,
  call: Call,
  { prefix, from, limit, ...input }: StopsQuery,
): Promise<ReadResult<StopList>> {
  const { scope } = call.principal;
  requireRight(call.principal, 'read');
  await services.reads.readCluster({ type: 'guard' }, call);
  const listKey = ['stops', prefix, scope, from];
  const cursor = input.cursor === null ? null : decodeCursor(services.engine, listKey, input.cursor, isSortKey);
  const after = cursor?.position ?? null;
  const query: Query<'stops'> = { type: 'stops', namespace: null, prefix, scope, keys: null, sinceMs: from ?? 0, after, rowsMax: limit };
  const among = prefix === '' ? undefined : new GroupsOfNamespaces(services.map, [], [prefix]);
  const parts = await fanOut<'stops'>(services, withCursorVersion(call, cursor), () => query, { among });
  // A namespace is in one group, which has sorted its keys.
  const all = parts
    .flatMap(({ data }) => data.rows)
    .toSorted((a, b) => Number(a.namespace > b.namespace) - Number(a.namespace < b.namespace));
  const rows = all.slice(0, limit);
  const last = all.length > limit || parts.some(({ data }) => data.more) ? rows.at(-1) : undefined;
  const nextCursor = last === undefined ? null : encodeVectorCursor(services.engine, listKey, parts, sortKeyOf(last));
  const items = describeStops(services, rows, (accounts) => accounts.asAuthor(call.principal));
  return { ...mergeReadFacts(parts), data: { items, nextCursor } };
}

export async function compareStops(
  services: Services,
  call: Call,
  namespace: string,
  { operations }: StopComparison,
): Promise<ReadResult<RepeatedStops>> {
  requireNamespace(call.principal, 'read', namespace);
  await services.reads.readCluster({ type: 'guard' }, call);
  const { data, ...read } = await stopsOfKeys(
    services,
    call,
    namespace,
    operations.map(({ key }) => key),
  );
  const stops = describeStops(services, data, (accounts) => accounts.asAuthor(call.principal));
  return { ...read, data: { repeated: stops.filter(({ own }) => own === undefined), uncompared: [] } };
}

/** @param right what the caller must still have if the rules change meanwhile */
export async function endStops(
  services: Services,
  call: WriteCall,
  body: LiftBody | AgreeBody,
  right: Right = 'write',
): Promise<WriteResult<LiftedStops>> {
  const { namespace } = body;
  // A run that changes nothing must succeed when the storage is full.
  const written = await writeOrThrow(services, call, { namespace, body, right, frees: body.type === 'agree-stops' });
  if (written.data.kind !== 'stops-lifted') throw new TypeError(`${body.type} resulted in ${written.data.kind}`);
  return { ...written, data: { namespace, keys: [...written.data.keys] } };
}

export async function liftStops(
  services: Services,
  call: WriteCall,
  namespace: string,
  input: StopLift,
): Promise<WriteResult<LiftedStops>> {
  requireNamespace(call.principal, 'write', namespace);
  return endStops(services, call, { type: 'lift-stops', namespace, change: input.change ?? null, key: input.key ?? null });
}

/** The mark of a namespace needs a write only once. @returns null if there is something to write */
export async function findAgreed(
  services: Services,
  call: Call,
  namespace: string,
  { stops }: StopAgreement,
): Promise<ReadResult<LiftedStops> | null> {
  requireNamespace(call.principal, 'write', namespace);
  if (stops.length > 0) return null;
  await requireCommandLevel(services, call, MANAGED_LEVEL, namespace);
  const query = { type: 'stops', namespace, prefix: '', scope: null, keys: null, after: null, rowsMax: 0 } as const;
  const read = await services.reads.read(namespace, query, call);
  return read.data.isMarked === true ? { ...read, data: { namespace, keys: [] } } : null;
}

export async function agreeWithStops(
  services: Services,
  call: WriteCall,
  namespace: string,
  { stops, manages, overwrites }: StopAgreement,
): Promise<WriteResult<LiftedStops>> {
  requireNamespace(call.principal, 'write', namespace);
  if ((manages ?? overwrites) !== undefined) await requireCommandLevel(services, call, MANAGED_LEVEL, namespace);
  return endStops(services, call, { type: 'agree-stops', namespace, stops, manages, overwrites });
}
