import type { ParsedEntry } from './entry.ts';

export const REPEATED_NOTE = 'it occurs more than once: the last one counts';

/** Programs that read a document take the last of equal names. `repeated` has the entries that it replaces. */
export function lastOfEachKey(entries: readonly ParsedEntry[]): Readonly<Record<'last' | 'repeated', readonly ParsedEntry[]>> {
  const byKey = new Map(entries.map((entry) => [entry.key, entry]));
  return { last: [...byKey.values()], repeated: entries.filter((entry) => byKey.get(entry.key) !== entry) };
}
