import { must } from '../../lib/kernel/assert.ts';
import { selfAndAncestors } from './paths.ts';
import type { Routing } from './types.ts';

/** Group of a namespace, and the line of the registry that decides it. */
export type Placement =
  | { readonly group: string; readonly by: 'prefix'; readonly prefix: string }
  | { readonly group: string; readonly by: 'partition'; readonly partition: number };

/** Finds the group of namespaces by routes and partitions, for one state of the registry. */
export class Router {
  readonly #groupOfPrefix: ReadonlyMap<string, string>;
  readonly #partitions: readonly string[];

  constructor({ routes, partitions }: Routing) {
    this.#groupOfPrefix = new Map(routes.map(({ prefix, group }) => [prefix, group]));
    this.#partitions = partitions;
  }

  /**
   * The group of a namespace: that of the longest prefix route that covers it, otherwise that of its partition. Takes at most 8 look-ups.
   *
   * @param partition returns the namespace's partition; called only if no prefix route covers it
   */
  place(namespace: string, partition: () => number): Placement {
    for (const prefix of selfAndAncestors(namespace)) {
      const group = this.#groupOfPrefix.get(prefix);
      if (group !== undefined) return { group, by: 'prefix', prefix };
    }
    const number = partition();
    return { group: must(this.#partitions[number], 'every partition has a group'), by: 'partition', partition: number };
  }
}
