/** Resolves entries of several layers whose keys differ, but take the same place in a document. */
import { withVariablePrecedence } from '../../../../lib/values/env.ts';
import type { ImportFormat } from '../../../../lib/values/documents.ts';
import type { ParsedEntry } from '../../../../lib/values/entry.ts';
import type { Shape } from '../../../../lib/values/shape.ts';

type LayeredEntry = Pick<ParsedEntry, 'key' | 'type'> & { readonly namespace: string; readonly value?: string | undefined };

/** Spring and .NET split names at these themselves, so `level.org` can have a value beside `level.org.web`. */
const PROGRAMS_SEPARATORS: readonly string[] = ['.', ':'];

/**
 * Lets the later layer win. In a nested document, its `cache: false` replaces `cache/host` of an earlier layer, and the other way round.
 *
 * @param layers the namespaces of the entries, of which the last one wins
 */
export function withLayerPrecedence<E extends LayeredEntry>(
  format: ImportFormat,
  { separator }: Shape,
  entries: readonly E[],
  layers: readonly string[],
): readonly E[] {
  if (format === 'env') return withVariablePrecedence(entries, layers);
  if (format === 'ini' || typeof separator !== 'string' || PROGRAMS_SEPARATORS.includes(separator)) return entries;
  const byKey = new Map(entries.map((entry) => [entry.key, entry]));
  const replaced = new Set<E>();
  for (const entry of entries) {
    for (let end = entry.key.indexOf(separator); end > 0; end = entry.key.indexOf(separator, end + separator.length)) {
      const outer = byKey.get(entry.key.slice(0, end));
      if (outer === undefined || outer.namespace === entry.namespace) continue;
      const isOuterLater = layers.indexOf(outer.namespace) > layers.indexOf(entry.namespace);
      // A deep merge with an empty map changes nothing.
      if (isOuterLater && !isEmptyMap(outer)) replaced.add(entry);
      else if (!hasMembers(outer)) replaced.add(outer);
    }
  }
  return entries.filter((entry) => !replaced.has(entry));
}

function isEmptyMap({ type, value = '' }: LayeredEntry): boolean {
  return type !== 'text' && /^\{\s*\}$/.test(value.trim());
}

/** Whether a value is a map that was not flattened. Its other members would be lost if one key replaced it. */
function hasMembers({ type, value = '' }: LayeredEntry): boolean {
  const content = value.replaceAll(/^(?:[ \t]*#.*|---)$/gm, '').trim();
  return (type === 'json' || type === 'yaml') && !/^(?:\[|-\s)/.test(content) && /:(?:\s|$)|":/.test(content);
}
