/** Reads the histories that decide about types. */
import { earlierTypeOf, needsHistory } from '../../../lib/changes/plan-import.ts';
import type { ConfmanClient } from '../../../lib/client/create-client.ts';
import { isConfmanError } from '../../../lib/client/errors.ts';
import type { ReadOptions } from '../../../lib/client/types.ts';
import type { Entry } from '../../../lib/contract/model.ts';
import { isTypeFromFile } from '../../../lib/contract/text-v06.ts';
import { mapConcurrently } from '../../../lib/kernel/concurrently.ts';
import type { Connection } from '../connect.ts';
import { type SourceEntry, readValue } from './source.ts';

const KEYS_AT_ONCE = 8;
const REVISIONS_MAX = 100;

export function nullIfUnavailable(error: unknown): null {
  if (isConfmanError(error) && (error.status === 403 || error.status === 404)) return null;
  throw error;
}

/** Adds the earlier types to the entries of one namespace. */
export async function withEarlierTypes(
  { config }: ConfmanClient,
  entries: readonly SourceEntry[],
  current: ReadonlyMap<string, Entry>,
  { read, trimNewline, skipDeleted }: { readonly read: ReadOptions; readonly trimNewline: boolean; readonly skipDeleted: boolean },
): Promise<readonly SourceEntry[]> {
  const added = skipDeleted ? undefined : entries.find((entry) => !current.has(entry.key));
  const deleted = added && (await config.deleted(added.namespace, read).all().catch(nullIfUnavailable));
  const deletedKeys = new Set(deleted?.map(({ key }) => key));
  return mapConcurrently(entries, KEYS_AT_ONCE, async (entry) => {
    const now = current.get(entry.key);
    if (entry.isEncrypted === true || (now === undefined ? !deletedKeys.has(entry.key) : now.revision === 1)) return entry;
    const value = readValue(entry, trimNewline);
    if (typeof value !== 'string' || (now !== undefined && !(await needsHistory({ ...entry, value }, now)))) return entry;
    const history = async (restricted?: 'omit') => {
      const listing = config.history(entry.namespace, entry.key, { ...read, restricted, limit: REVISIONS_MAX });
      return (await listing.page().catch(nullIfUnavailable))?.data.items;
    };
    const revisions = (await history('omit')) ?? [];
    // Reading restricted values is audited, so it happens only where they can decide the type.
    const needsValues = revisions.some(({ restricted, type }) => restricted === true && type !== (now ?? entry).type);
    const earlierType = await earlierTypeOf({ ...entry, value }, (needsValues ? await history() : null) ?? revisions);
    return { ...entry, earlierType, lastRevision: revisions[0] };
  });
}

/** Marks the entries whose type files may have changed. In an export without its annotation, that type would count as reverted. */
export async function withStatedTypes<E extends Entry>({ client, read }: Connection, entries: readonly E[]): Promise<readonly E[]> {
  return mapConcurrently(entries, KEYS_AT_ONCE, async (entry) => {
    if (entry.revision === 1 || !isTypeFromFile(entry)) return entry;
    const listing = client.config.history(entry.namespace, entry.key, { ...read, restricted: 'omit', limit: REVISIONS_MAX });
    const page = await listing.page().catch(nullIfUnavailable);
    return { ...entry, explicitType: page?.data.items.some(({ type }) => type !== entry.type) ?? true };
  });
}
