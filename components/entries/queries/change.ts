/** Reads what one write has changed, and the current state of its keys. */
import type { UseQueryOptions } from '@tanstack/react-query';
import { isConfmanError, isNotFound } from '../../../lib/client/errors.ts';
import type { Answer } from '../../../lib/client/types.ts';
import type { Entry, Revision } from '../../../lib/contract/model.ts';
import { LATEST_LISTED, type ConsoleApi } from '../../shell/queries/console-api.ts';
import { type Withheld, withheldOf } from '../../../lib/contract/restricted.ts';
import { mapConcurrently } from '../../../lib/kernel/concurrently.ts';
import { changesNothing } from '../../../lib/changes/edit.ts';
import type { TimelinePart } from '../../../lib/contract/schemas/timeline.ts';
import type { ShownEdit } from '../../inheritance/resolve-edits.ts';
import { dependsOnValues } from '../../shell/queries/depends-on.ts';
import { keys } from '../../shell/queries/keys.ts';

const CONCURRENCY = 6;
/** More keys of one namespace are read by listing it. */
const SINGLE_READS_MAX = 100;

/** Resolves to null if the subject of a read does not exist. */
export async function unlessMissing<T>(read: Promise<Pick<Answer<T>, 'data'>>): Promise<T | null> {
  try {
    return (await read).data;
  } catch (error) {
    if (isNotFound(error)) return null;
    throw error;
  }
}

/** Returns the latest entry of each key, in order; null for a missing one. */
export async function currentEntries(
  { client }: ConsoleApi,
  names: readonly Pick<Entry, 'namespace' | 'key'>[],
): Promise<readonly (Entry | null)[]> {
  const first = names[0]?.namespace ?? '';
  if (names.length > SINGLE_READS_MAX && names.every((one) => one.namespace === first)) {
    const listed = await unlessMissing(
      client.config
        .list(first, { ...LATEST_LISTED, limit: 1000 })
        .all()
        .then((data) => ({ data })),
    );
    const byKey = new Map(listed?.map((entry) => [entry.key, entry]));
    return names.map(({ key }) => byKey.get(key) ?? null);
  }
  return mapConcurrently(names, CONCURRENCY, async ({ namespace, key }) => unlessMissing(client.config.get(namespace, key, LATEST_LISTED)));
}

type RetainedValue = Pick<Revision, 'type' | 'version' | 'purged' | 'secret'> & Withheld & { readonly value: string };

/** The response for a purged revision has neither its type nor its version. */
const PURGED: RetainedValue = { purged: true, value: '', type: 'text', version: '' };

interface PastWrite {
  readonly edits: readonly ShownEdit[];
  /** Keys whose revisions are past the retention. */
  readonly expired: readonly string[];
}

/** @param sourceWrites what the same change wrote to the sources of the namespace. They tell a move from a deletion */
export function pastWriteQuery(api: ConsoleApi, write: TimelinePart, sourceWrites: readonly TimelinePart[]): UseQueryOptions<PastWrite> {
  return {
    queryKey: [...keys.pastChange(write.namespace, write.version), write.keys, sourceWrites.length],
    meta: dependsOnValues(() => [write, ...sourceWrites].map(({ namespace }) => namespace)),
    staleTime: Number.POSITIVE_INFINITY,
    queryFn: async ({ signal }) => {
      const options = { ...api.options(), signal };
      const valueAt = async (namespace: string, key: string, revision: number | null): Promise<RetainedValue | null | 'expired'> => {
        if (revision === null) return null;
        const found = await unlessMissing(api.client.config.getRevision(namespace, key, revision, options)).catch((error: unknown) => {
          if (isConfmanError(error, 'revision-purged')) return 'purged' as const;
          throw error;
        });
        if (found === 'purged') return PURGED;
        if (found === null) return 'expired';
        return found.deleted
          ? null
          : { ...withheldOf(found), value: found.value ?? '', type: found.type, version: found.version, secret: found.secret };
      };
      const expired: string[] = [];
      const { namespace } = write;
      const shared = new Map(sourceWrites.flatMap((part) => part.keys.map((one) => [one.key, { ...one, source: part.namespace }])));
      const edits = await mapConcurrently(write.keys, CONCURRENCY, async ({ key, oldRevision, newRevision }): Promise<ShownEdit[]> => {
        if (oldRevision === newRevision) return [];
        const [before, after] = await Promise.all([valueAt(namespace, key, oldRevision), valueAt(namespace, key, newRevision)]);
        if (before === 'expired' || after === 'expired') {
          expired.push(key);
          return [];
        }
        const { source = '', newRevision: sharedRevision = null } = shared.get(key) ?? {};
        const moved = after === null ? await valueAt(source, key, sharedRevision) : null;
        const isMove = moved !== null && moved !== 'expired' && changesNothing({ before, after: moved });
        return [
          {
            namespace,
            key,
            before,
            after,
            secret: before?.secret ?? after?.secret,
            ...(isMove && { after: moved, origin: `Moved to ${source}` }),
          },
        ];
      });
      return { edits: edits.flat(), expired };
    },
  };
}
