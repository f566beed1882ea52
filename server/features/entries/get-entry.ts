/** Reads one entry or one of its revisions. This is the hot path of the whole API. */
import { namespacePath } from '../../../lib/contract/api-paths.ts';
import type { Revision } from '../../../lib/contract/model.ts';
import type { EntryRow } from '../../state/types.ts';
import type { Call, ReadResult } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError } from '../../services/errors.ts';
import { requireNamespace } from '../../services/guards.ts';
import { toRevision } from '../../services/rows.ts';
import { throughLink } from '../../services/rules/links.ts';
import { markSecrets } from '../../services/rules/past-secrets.ts';
import { withRestricted } from '../../services/reveal-permission.ts';
import type { EntryName } from '../../../lib/contract/paths.ts';

export type EntryRead = ReadResult<EntryRow>;

/** Returns the entry itself if that is possible without waiting, and a promise otherwise. */
export function getEntry(services: Services, call: Call, { namespace, key }: EntryName): EntryRead | Promise<EntryRead> {
  requireNamespace(call.principal, 'read', namespace);
  const query = { type: 'entry', namespace, key } as const;
  const immediate = services.reads.readNow(namespace, query, call);
  if (immediate !== null) return requireFound(services, call, immediate, query);
  return services.reads.read(namespace, query, call).then((read) => requireFound(services, call, read, query));
}

function requireFound(services: Services, call: Call, read: ReadResult<EntryRow | null>, name: EntryName): EntryRead {
  if (read.data !== null) return read as EntryRead;
  const detail = `there is no entry ${name.key} in ${name.namespace}${inheritanceHint(services, call, name)}`;
  throw new ServiceError('entry-not-found', detail, {}, { read });
}

/** Names the route that has an inherited key. Whoever may read a namespace may read its sources. A hint never waits for one of them. */
function inheritanceHint(services: Services, call: Call, { namespace, key }: EntryName): string {
  const route = `GET ${namespacePath(namespace)}/resolved includes inherited values`;
  for (const source of services.rules.sources(namespace).toReversed()) {
    const found = hasKeyNow(services, throughLink(services, call, namespace, source), { namespace: source, key });
    if (found === null) return ` itself, but it may inherit the key: ${route}`;
    if (found) return ` itself, but it inherits the key from ${source}: ${route}`;
  }
  return '';
}

/** Null if this node cannot tell at once. */
function hasKeyNow({ reads }: Services, call: Call, { namespace, key }: EntryName): boolean | null {
  try {
    const read = reads.readNow(namespace, { type: 'entry', namespace, key }, withRestricted(call, 'omit'));
    return read === null ? null : read.data !== null;
  } catch (error) {
    // The state of a source's group must not change the response for the namespace's own entries.
    if (error instanceof ServiceError) return null;
    throw error;
  }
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
