/** Reads one entry or one of its revisions. This is the hot path of the whole API. */
import type { Revision } from '../../../lib/contract/model.ts';
import type { EntryRow } from '../../state/types.ts';
import type { Call, ReadResult } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError } from '../../services/errors.ts';
import { requireNamespace } from '../../services/guards.ts';
import { toRevision } from '../../services/rows.ts';
import { markSecrets } from '../../services/rules/past-secrets.ts';
import { withRestricted } from '../../services/reveal-permission.ts';
import type { EntryName } from '../../../lib/contract/paths.ts';

export type EntryRead = ReadResult<EntryRow>;

/** Returns the entry itself if that is possible without waiting, and a promise otherwise. */
export function getEntry(services: Services, call: Call, { namespace, key }: EntryName): EntryRead | Promise<EntryRead> {
  requireNamespace(call.principal, 'read', namespace);
  const query = { type: 'entry', namespace, key } as const;
  const immediate = services.reads.readNow(namespace, query, call);
  if (immediate !== null) return requireFound(immediate, key, namespace);
  return services.reads.read(namespace, query, call).then((read) => requireFound(read, key, namespace));
}

function requireFound(read: ReadResult<EntryRow | null>, key: string, namespace: string): EntryRead {
  if (read.data !== null) return read as EntryRead;
  throw new ServiceError('entry-not-found', `there is no entry ${key} in ${namespace}`, {}, { read });
}

export async function getRevision(
  services: Services,
  call: Call,
  { namespace, key, revision }: EntryName & { readonly revision: number },
): Promise<ReadResult<Revision>> {
  requireNamespace(call.principal, 'read', namespace);
  const { reads } = services;
  const read = await reads.read(namespace, { type: 'revision', namespace, key, revision }, call);
  if (read.data?.purged === true)
    throw new ServiceError('revision-purged', `the value of revision ${revision} of ${key} was purged`, {}, { read });
  const [found] = read.data === null ? [] : await markSecrets(services, call, [toRevision(read.group, read.data)]);
  if (found !== undefined) return { ...read, data: found };
  const { data } = await reads.read(
    namespace,
    { type: 'history', namespace, key, beforeRevision: null, rowsMax: 1 },
    withRestricted(call, 'omit'),
  );
  if (data.rows.length === 0) throw new ServiceError('entry-not-found', `there is no entry ${key} in ${namespace}`, {}, { read });
  const extras = data.oldestKept === null ? {} : { oldest: String(data.oldestKept) };
  throw new ServiceError(
    'revision-not-found',
    `${key} has no revision ${revision}; ${data.oldestKept} to ${data.rows[0]?.revision} are kept`,
    extras,
    { read },
  );
}
