/** Selects among the consumers of a source. */
import { byPath, nameFilter } from './name-order.ts';

export interface ConsumerFilter {
  readonly search: string;
  readonly limit: number;
}

/** Returns the first consumers whose names contain the words of a text, in natural order, and the number of all that do. */
export function selectConsumers<T>(
  consumers: readonly T[],
  nameOf: (consumer: T) => string,
  { search, limit }: ConsumerFilter,
): { readonly items: T[]; readonly matching: number } {
  const matches = nameFilter(search);
  const found = consumers.filter((one) => matches(nameOf(one)));
  return { items: found.toSorted((a, b) => byPath(nameOf(a), nameOf(b))).slice(0, limit), matching: found.length };
}
