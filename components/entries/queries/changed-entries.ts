import type { Entry } from '../../../lib/contract/model.ts';
import type { ConsoleApi } from '../../shell/queries/console-api.ts';
import { type Dependency, type LiveChange, changesEntries, dependsOnValues } from '../../shell/queries/depends-on.ts';
import { precedesVersion } from '../../shell/queries/newest.ts';

/** Maximum number of keys that are read one by one. */
const KEYS_MAX = 16;

export interface ChangedEntry {
  readonly key: string;
  /** Null if the entry no longer exists. */
  readonly entry: Entry | null;
}

export function changesEntry(change: LiveChange, namespace: string, key: string): boolean {
  return changesEntries(change, [namespace]) && (change.key ?? key) === key;
}

export function dependsOnEntry(namespace: string, key: string): Dependency {
  return dependsOnValues(
    () => [namespace],
    (change) => changesEntry(change, namespace, key),
  );
}

/** Reads only the changed entries of a long list. @returns null if the whole list has to be read */
export async function readChanged(
  api: ConsoleApi,
  namespace: string,
  changes: readonly LiveChange[],
): Promise<readonly ChangedEntry[] | null> {
  const versions = new Map(changes.map(({ key, version }) => [key ?? '', version]));
  if (versions.has('') || versions.size > KEYS_MAX) return null;
  const found = await Promise.all(
    Array.from(versions, async ([key, version]) => {
      const response = await api.client.config.list(namespace, { ...api.options(), prefix: key, values: true, limit: 1 }).page();
      // The first key with this prefix is the key itself if it exists.
      const [first] = response.data.items;
      return precedesVersion(response, version) ? null : { key, entry: first?.key === key ? first : null };
    }),
  );
  return found.every((one) => one !== null) ? found : null;
}
