/** Reads the entries of one namespace for an export, which marks the restricted ones. */
import { editId } from '../../../../lib/changes/edit.ts';
import { isConfmanError } from '../../../../lib/client/errors.ts';
import type { Entry } from '../../../../lib/contract/model.ts';
import type { ParsedEntry } from '../../../../lib/values/entry.ts';
import { flagOption } from '../../arguments.ts';
import type { Connection } from '../../connect.ts';
import type { Run } from '../../declaration.ts';

export type MarkedEntry = Entry & Pick<ParsedEntry, 'isSecret' | 'isMasked'>;

/**
 * Marks the restricted entries. The node has to tell which they are, because the caller may not see the policies of a source. One that
 * appears between the two reads counts as restricted.
 */
export async function readMarked<T extends { readonly entries: readonly Entry[] }>(
  run: Run,
  read: (restricted?: 'omit') => Promise<T>,
): Promise<T & { readonly entries: readonly MarkedEntry[] }> {
  if (flagOption(run, 'skipRestricted') || flagOption(run, 'skipSecrets')) return read('omit');
  const omitting = await read('omit').catch((error: unknown) => {
    // An agent omits nothing on request, and knows no restrictions.
    if (isConfmanError(error, 'invalid-parameter')) return null;
    throw error;
  });
  if (omitting === null) return read();
  const readable = new Set(omitting.entries.filter(({ restricted }) => restricted !== true).map(editId));
  if (readable.size === omitting.entries.length) return omitting;
  const full = await read();
  return { ...full, entries: full.entries.map((entry) => ({ ...entry, isSecret: !readable.has(editId(entry)) })) };
}

export async function readOwnEntries(run: Run, { client, read }: Connection, namespace: string): Promise<readonly MarkedEntry[]> {
  const { entries } = await readMarked(run, async (restricted) => ({
    entries: await client.config.list(namespace, { ...read, restricted, limit: 1000 }).all(),
  }));
  return entries;
}
