/** Lists people who have signed in with an account, and ends their sessions. For administrators of the whole cluster. */
import type { EndSessionsAnswer, PersonList } from '../../../lib/contract/schemas/people.ts';
import { formatVersion } from '../../../lib/contract/token.ts';
import type { Claims } from '../../auth/access-rules.ts';
import { writeOrThrow } from '../../services/write/refusals.ts';
import type { Call, ReadResult, WriteCall, WriteResult } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { CLUSTER_GROUP } from '../../services/routing/placement.ts';
import { requireCluster } from '../../services/guards.ts';
import { decodeCursor, encodeCursor, isText, withCursorVersion } from '../../services/lists/cursor.ts';
import { timeOf } from '../../services/rows.ts';
import { mutableGrant } from './access-rules.ts';
import { propagateEpoch } from '../../services/rules/documents.ts';
import type { PageQuery } from '../../../lib/contract/schemas/queries.ts';

const LIST_KEY = ['people'];

export async function listPeople(
  { accessRules, engine, map, reads }: Services,
  call: Call,
  input: PageQuery,
): Promise<ReadResult<PersonList>> {
  requireCluster(call.principal);
  const cursor = input.cursor === null ? null : decodeCursor(engine, LIST_KEY, input.cursor, isText);
  const query = { type: 'people', rowsMax: input.limit, after: cursor?.position ?? null } as const;
  const read = await reads.readCluster(query, withCursorVersion(call, cursor), 'scan');
  const { rows, more } = read.data;
  const last = rows.at(-1);
  const items = rows.map(({ id, name, email, issuer, subject, signedInMs, claims }) => {
    const grants = accessRules.grants(issuer, JSON.parse(claims) as Claims).map(mutableGrant);
    return { id, name, email, issuer, subject, signedInAt: timeOf(signedInMs), grants };
  });
  const nextCursor = more && last !== undefined ? encodeCursor({ engine, map }, CLUSTER_GROUP, LIST_KEY, read.applied, last.id) : null;
  return { ...read, data: { items, nextCursor } };
}

export async function endSessions(services: Services, call: WriteCall, person: string): Promise<WriteResult<EndSessionsAnswer>> {
  requireCluster(call.principal);
  const body = { type: 'end-sessions', person, everywhere: true } as const;
  const written = await writeOrThrow(services, call, { namespace: null, body, frees: true });
  const { data } = written;
  if (data.kind === 'person' && data.epoch !== undefined) await propagateEpoch(services, call, data.epoch, written.deadlineMs);
  return { ...written, data: { id: person, version: formatVersion(CLUSTER_GROUP, written.position) } };
}
