/**
 * Cursors of lists: opaque to clients, versioned, and bound to the list key and to the state that the first page was read from. The next
 * page is read only from a state that has reached that one.
 *
 *     base64url( JSON [ 1, hash of the list key, token of the state, position ] )
 */
import { createHash } from 'node:crypto';
import {
  REGISTRY_GROUP,
  type Token,
  TokenError,
  formatElement,
  formatFullVersion,
  mergeTokens,
  parseToken,
} from '../../../lib/contract/token.ts';
import type { LogPosition } from '../../../lib/contract/model.ts';
import { historyOf } from '../../consistency/token-check.ts';
import type { Engine } from '../../engine/types.ts';
import type { Call } from '../call.ts';
import { type ReadFacts, ServiceError } from '../errors.ts';
import type { ShardMap } from '../routing/shard-map.ts';

const FORMAT = 1;

/** Identifies a list: its route, its filters, and the scope of the caller. A cursor is valid for an equal key only. */
export type ListKey = readonly (string | number | boolean | null | readonly string[])[];

export interface Cursor<P> {
  /** State that the first page was read from. */
  readonly asOf: Token;
  /** Group in whose log `asOfIndex` counts. */
  readonly group: string;
  readonly asOfIndex: number;
  readonly position: P;
}

function hashOf(listKey: ListKey): string {
  return createHash('sha256').update(JSON.stringify(listKey)).digest('base64url').slice(0, 16);
}

/** Makes the cursor for the page after `position`. */
export function encodeCursor(
  { engine, map }: { readonly engine: Engine; readonly map: Pick<ShardMap, 'epoch'> },
  group: string,
  listKey: ListKey,
  asOf: LogPosition,
  position: unknown,
): string {
  const history = historyOf(engine, group);
  // The registry's epoch is included, as in every token, so that no node with an older registry answers the next page.
  const registry = map.epoch === 0 ? '' : `,${formatFullVersion(history, REGISTRY_GROUP, { term: 0, index: map.epoch })}`;
  const state = formatFullVersion(history, group, asOf) + registry;
  return Buffer.from(JSON.stringify([FORMAT, hashOf(listKey), state, position])).toString('base64url');
}

/**
 * Makes the cursor of a list over several groups.
 *
 * @param states the groups' states when the first page was read, or the token that names them
 */
export function encodeVectorCursor(
  engine: Engine,
  listKey: ListKey,
  states: Token | readonly { readonly group: string; readonly applied: LogPosition }[],
  position: unknown,
): string {
  const state = states.map((one) =>
    'applied' in one ? formatFullVersion(historyOf(engine, one.group), one.group, one.applied) : formatElement(one),
  );
  return Buffer.from(JSON.stringify([FORMAT, hashOf(listKey), state.join(','), position])).toString('base64url');
}

/**
 * Decodes a cursor.
 *
 * @param isPosition whether a value is a position in this list
 * @throws ServiceError `invalid-cursor` if the text is no cursor or belongs to another list, `cursor-expired` if the cluster was restored
 * since
 */
export function decodeCursor<P>(engine: Engine, listKey: ListKey, text: string, isPosition: (value: unknown) => value is P): Cursor<P> {
  const invalid = (detail: string): ServiceError =>
    new ServiceError('invalid-cursor', detail, { errors: [{ parameter: 'cursor', detail }] });
  let parts: unknown;
  try {
    parts = JSON.parse(Buffer.from(text, 'base64url').toString('utf8'));
  } catch {
    throw invalid('this is not a cursor: send nextCursor back as it came');
  }
  if (!Array.isArray(parts) || parts.length !== 4 || parts[0] !== FORMAT)
    throw invalid('this is not a cursor: send nextCursor back as it came');
  const [, hash, state, position] = parts as readonly unknown[];
  if (hash !== hashOf(listKey)) throw invalid('this cursor was made for another list or other filters: start again without it');
  if (typeof state !== 'string' || !isPosition(position)) throw invalid('this is not a cursor: send nextCursor back as it came');
  const asOf = readState(state);
  const [element] = asOf ?? [];
  if (asOf === null || element === undefined) throw invalid('this is not a cursor: send nextCursor back as it came');
  if (element.history !== historyOf(engine, element.group))
    throw new ServiceError('cursor-expired', 'the cluster was restored since this cursor was made: start again without it');
  return { asOf, group: element.group, asOfIndex: Number(element.index), position };
}

function readState(text: string): Token | null {
  try {
    return parseToken(text);
  } catch (error) {
    if (error instanceof TokenError) return null;
    throw error;
  }
}

/** The call, changed to wait for the state of the cursor as well. */
export function withCursorVersion(call: Call, cursor: Pick<Cursor<unknown>, 'asOf'> | null): Call {
  if (cursor === null) return call;
  const { consistency } = call;
  const mode = consistency.mode === 'eventual' ? 'read-your-writes' : consistency.mode;
  const requested = consistency.mode === 'eventual' ? [] : consistency.token;
  try {
    return { ...call, consistency: { ...consistency, mode, token: mergeTokens(requested, cursor.asOf) } };
  } catch (error) {
    if (error instanceof TokenError)
      throw new ServiceError('cursor-expired', `the version asked for and this cursor belong to different logs: ${error.message}`);
    throw error;
  }
}

/**
 * Checks that a list continues in the log in which it began. An index of one log means nothing in another.
 *
 * @throws ServiceError `cursor-expired` if the namespace has moved to another group since
 */
export function requireSameLog(map: ShardMap, read: ReadFacts, namespace: string, cursor: Cursor<unknown> | null): void {
  if (cursor === null || (cursor.group === read.group && map.startIndexIn(read.group, namespace) <= cursor.asOfIndex)) return;
  throw new ServiceError(
    'cursor-expired',
    `${namespace} has moved to another group since this cursor was made: start again without it`,
    {},
    {
      read,
    },
  );
}

export function isText(value: unknown): value is string {
  return typeof value === 'string';
}

export function isRevision(value: unknown): value is number {
  return typeof value === 'number' && Number.isSafeInteger(value);
}
