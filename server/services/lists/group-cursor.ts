/** Cursors of lists over several groups: one position for each group that has more rows, bound to the states in which the list began. */
import { mergeTokens, type Token } from '../../../lib/contract/token.ts';
import type { Call, ReadResult } from '../call.ts';
import type { Services } from '../context.ts';
import { type ListKey, decodeCursor, encodeVectorCursor, withCursorVersion } from './cursor.ts';
import { ServiceError } from '../errors.ts';

/** Position at which a list continues in one group. */
export interface GroupPosition<P> {
  /** Last position that was returned; null if the group has returned none. */
  readonly at: P | null;
  /** Index of the state that the first page was read from. */
  readonly asOf: number;
  /** Index at which the group's set of namespaces had last changed in that state. */
  readonly owned: number;
}

export interface GroupCursor<P> {
  readonly asOf: Token;
  readonly positions: ReadonlyMap<string, GroupPosition<P>>;
}

/** One group in the cursor: `[group, at, owned]`. The indexes of the states are in the token. */
type CursorEntry<P> = readonly [string, P | null, number];

/** Decodes a cursor. Also takes one that was made while the cluster had a single group. */
export function decodeGroupCursor<P>(
  { engine }: Services,
  listKey: ListKey,
  text: string,
  isRowPosition: (value: unknown) => value is P,
): GroupCursor<P> {
  const isEntry = (value: unknown): value is CursorEntry<P> =>
    Array.isArray(value) &&
    value.length === 3 &&
    typeof value[0] === 'string' &&
    (value[1] === null || isRowPosition(value[1])) &&
    Number.isSafeInteger(value[2]);
  const isPosition = (value: unknown): value is P | readonly CursorEntry<P>[] =>
    isRowPosition(value) || (Array.isArray(value) && value.every(isEntry));
  const { asOf, position } = decodeCursor(engine, listKey, text, isPosition);
  const entries: readonly CursorEntry<P>[] = isRowPosition(position) ? [['default', position, 0]] : position;
  const positions = new Map<string, GroupPosition<P>>();
  for (const [group, at, owned] of entries) {
    const index = asOf.find((element) => element.group === group)?.index ?? 0n;
    positions.set(group, { at, asOf: Number(index), owned });
  }
  return { asOf, positions };
}

/** Makes the cursor of the next page; null after the last page. */
export function encodeGroupCursor<P>(
  { engine }: Services,
  listKey: ListKey,
  previousCursor: GroupCursor<P> | null,
  parts: readonly ReadResult<unknown>[],
  next: ReadonlyMap<string, P | null>,
): string | null {
  if (next.size === 0) return null;
  const entries: CursorEntry<P>[] = [];
  for (const [group, at] of next) {
    const part = parts.find((one) => one.group === group);
    entries.push([group, at, previousCursor?.positions.get(group)?.owned ?? part?.ownershipIndex ?? 0]);
  }
  const live = parts.filter(({ archived }) => archived !== true);
  const states = previousCursor?.asOf ?? live.map(({ group, applied }) => ({ group, applied }));
  return encodeVectorCursor(engine, listKey, states, entries);
}

/**
 * Checks that no namespace has moved between groups since the list began: it would be missing from the list, or be in it twice.
 *
 * @throws ServiceError `cursor-expired`
 */
export function requireSameOwners(cursor: GroupCursor<unknown> | null, parts: readonly ReadResult<unknown>[]): void {
  const moved = parts.find(({ group, ownershipIndex = 0 }) => cursor !== null && cursor.positions.get(group)?.owned !== ownershipIndex);
  if (moved === undefined) return;
  throw new ServiceError(
    'cursor-expired',
    `namespaces of ${moved.group} have changed hands since this cursor was made: start again without it`,
  );
}

/** The call, changed to wait for the states of the cursor as well. */
export function withCursorVersions(call: Call, cursor: GroupCursor<unknown> | null): Call {
  return cursor === null ? call : withCursorVersion(call, { asOf: mergeTokens(cursor.asOf) });
}
