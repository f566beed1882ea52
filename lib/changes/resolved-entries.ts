/** The resolved entries of a namespace, in the form that `compareEntries` takes. */
import { resolveIn } from '../contract/resolution.ts';
import type { InheritedEntry } from '../contract/schemas/entries.ts';
import { withSourceSecrecy } from '../contract/secrets.ts';
import type { ComparedEntry } from './compare.ts';

/** @param layers the result of `inheritance.list` with `layers` */
export function resolvedEntries(
  namespace: string,
  { sources, entries }: { readonly sources: readonly string[]; readonly entries: readonly InheritedEntry[] },
): readonly ComparedEntry[] {
  const ownEntries = entries.filter((entry) => entry.namespace === namespace).map((entry) => ({ ...entry, secret: undefined }));
  const sourceEntries = withSourceSecrecy(entries.filter((entry) => entry.namespace !== namespace));
  return resolveIn<ComparedEntry>(namespace, {
    sources,
    entries: [...sourceEntries.map((entry) => ({ ...entry, origin: entry.namespace })), ...ownEntries],
  })
    .all()
    .flatMap(({ before }) => before ?? []);
}
