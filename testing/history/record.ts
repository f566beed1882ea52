/** Format of a recorded operation on Confman, as its client saw it. Both checkers read it. */
import * as z from 'zod';
import { DEFAULT_GROUP, parseToken, REGISTRY_GROUP, TokenError, type TokenElement } from '../../lib/contract/token.ts';
import { assert } from '../../lib/kernel/assert.ts';
import type { Position } from './position.ts';

function isToken(text: string): boolean {
  try {
    parseToken(text);
    return true;
  } catch (error) {
    if (error instanceof TokenError) return false;
    throw error;
  }
}

const Text = z.string().min(1);
// Checking stops at an invalid token, so that the later rules only get valid ones.
const TokenText = z.string().refine(isToken, { error: 'expected a version token, for example 5:42', abort: true });

/** Fields of every response: time and token. For a write, the token is the version of that write; otherwise, it is the applied version. */
const responseFields = { at: z.number(), token: TokenText };
const Written = z.strictObject({ outcome: z.literal('written'), ...responseFields });
/** The precondition did not hold (412). */
const Conflict = z.strictObject({ outcome: z.literal('conflict'), ...responseFields });
/** There was nothing to read or delete (404). */
const Absent = z.strictObject({ outcome: z.literal('absent'), ...responseFields });
const Found = z.strictObject({ outcome: z.literal('found'), value: z.string(), version: TokenText, ...responseFields });

const request = {
  /** Name of the session: one client that sends the tokens from earlier responses with its requests. */
  session: Text,
  /** Node that received the request. */
  node: Text,
  /** Raft group of the key; `default` if absent. */
  group: Text.optional(),
  key: Text,
  call: z.number(),
};
const conditional = { ...request, ifMatch: TokenText.optional(), ifNoneMatch: z.literal('*').optional() };

const Put = z.strictObject({
  op: z.literal('put'),
  value: z.string(),
  /** Response to a write; null if nobody knows whether it took effect. */
  answer: z.discriminatedUnion('outcome', [Written, Conflict]).nullable(),
  ...conditional,
});
const Delete = z.strictObject({
  op: z.literal('delete'),
  answer: z.discriminatedUnion('outcome', [Written, Conflict, Absent]).nullable(),
  ...conditional,
});
const Read = z.strictObject({
  op: z.literal('read'),
  /** Mode in which the read was carried out, according to the response; without a response, the requested mode. */
  mode: z.enum(['eventual', 'read-your-writes', 'linearizable']),
  minVersion: TokenText.optional(),
  answer: z.discriminatedUnion('outcome', [Found, Absent]).nullable(),
  ...request,
});

/**
 * One recorded operation. Times can be any numbers from one clock. Operations that certainly did not take place (503 `no-leader`, a refused
 * read) must be left out. Either all tokens of a history are in the long form with the cluster and lineage (`X-Confman-Token`), or none is.
 */
export const RecordedOperation = z
  .discriminatedUnion('op', [Put, Delete, Read])
  .refine((record) => record.answer === null || record.answer.at >= record.call, 'expected an answer after its call')
  .refine(
    (record) => record.answer?.outcome !== 'written' || hasElement(record.answer.token, groupOf(record)),
    'expected the token of a write to have an element for the group of its key',
  )
  .refine(
    (record) => record.answer?.outcome !== 'found' || isPosition(record.answer.version),
    'expected the version of an entry to be one element other than 0:0',
  )
  .refine(
    (record) => record.op === 'read' || record.ifMatch === undefined || (record.ifNoneMatch === undefined && isPosition(record.ifMatch)),
    'expected ifMatch to be one version, and not beside ifNoneMatch',
  );
export type RecordedOperation = z.infer<typeof RecordedOperation>;

export type RecordedRead = Extract<RecordedOperation, { readonly op: 'read' }>;
export type RecordedWrite = Exclude<RecordedOperation, RecordedRead>;

export function groupOf(record: { readonly group?: string | undefined }): string {
  return record.group ?? DEFAULT_GROUP;
}

/** Returns the elements of a token that name an entry. `0:0` and the epoch of the registry do not. */
export function elementsOf(token: string): readonly TokenElement[] {
  return parseToken(token).filter(({ group, index }) => group !== REGISTRY_GROUP && index !== 0n);
}

export function elementFor(token: string, group: string): TokenElement | undefined {
  return elementsOf(token).find((element) => element.group === group);
}

function hasElement(token: string, group: string): boolean {
  return elementFor(token, group) !== undefined;
}

function isPosition(token: string): boolean {
  return elementsOf(token).length === 1;
}

/** Returns the position that an element names. Indexes of real logs are safe integers. */
export function positionOf(element: TokenElement): Position {
  return { term: Number(element.term), index: Number(element.index) };
}

/**
 * Returns the position that a version names, either of an entry or of a write.
 *
 * @throws InvariantError if the version does not have exactly one element
 */
export function versionPosition(version: string): Position {
  const [element, ...more] = elementsOf(version);
  assert(element !== undefined && more.length === 0, () => `"${version}" is not the version of one entry`);
  return positionOf(element);
}
