/** The query by path (namespace, `/`, key), for Consul's protocol. It is part of the contract in `../types.ts`. */
import type { EntryRow } from './types.ts';
import type { Scope } from '../identity/key-types.ts';

/** One lookup: for the first of several entries that exists, or for all entries whose path begins with a text. */
export type PathLookup =
  | { readonly names: readonly { readonly namespace: string; readonly key: string }[] }
  | { readonly prefix: string; readonly values: boolean };

export interface PathRow extends EntryRow {
  /** Numbers of the changes that created the entry and last changed it; 0 below command level 3. */
  readonly changes: { readonly created: number; readonly last: number };
}

export interface PathResult {
  /** Rows in the order of namespace and key. */
  readonly rows: readonly PathRow[];
  /** Greatest number of a change within the lookup, deletions included, for each namespace that has one. */
  readonly indexes: readonly { readonly namespace: string; readonly index: number }[];
}

export interface PathQueries {
  /** Runs all lookups on one state. Returns no results if the entries exceed `bytesMax`. */
  paths: {
    readonly q: { readonly asks: readonly PathLookup[]; readonly scope: Scope; readonly bytesMax: number };
    readonly a: { readonly answers: readonly PathResult[]; readonly isTooLarge: boolean };
  };
}
