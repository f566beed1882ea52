/** Lists all retained revisions of a key, newest first, also if the key is deleted. */
import type { History } from '../../../lib/contract/schemas/entries.ts';
import type { Call, ReadResult } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { decodeCursor, encodeCursor, isRevision, withCursorVersion } from '../../services/lists/cursor.ts';
import { ServiceError } from '../../services/errors.ts';
import { requireNamespace } from '../../services/guards.ts';
import { toRevision } from '../../services/rows.ts';
import { markSecrets } from '../../services/rules/past-secrets.ts';

export async function entryHistory(
  services: Services,
  call: Call,
  input: { readonly namespace: string; readonly key: string; readonly limit: number; readonly cursor: string | null },
): Promise<ReadResult<History>> {
  const { namespace, key, limit } = input;
  requireNamespace(call.principal, 'read', namespace);
  const { engine, reads } = services;
  const listKey = ['history', namespace, key];
  const cursor = input.cursor === null ? null : decodeCursor(engine, listKey, input.cursor, isRevision);
  const read = await reads.scan(
    namespace,
    { type: 'history', namespace, key, beforeRevision: cursor?.position ?? null, rowsMax: limit },
    withCursorVersion(call, cursor),
  );
  const { group } = read;
  const { rows, more, oldestKept } = read.data;
  if (rows.length === 0 && cursor === null)
    throw new ServiceError('entry-not-found', `there is no entry ${key} in ${namespace}, and there never was`, {}, { read });
  const last = rows.at(-1);
  const nextCursor = more && last !== undefined ? encodeCursor(services, group, listKey, read.applied, last.revision) : null;
  const revisions = rows.map((row) => toRevision(group, row));
  return { ...read, data: { items: await markSecrets(services, call, revisions), nextCursor, oldestKept } };
}
