/** Streams by what they watch. Those with equal filters form one audience, so a change is matched and encoded once for all of them. */
import { isWithin } from '../../../lib/contract/hierarchy.ts';
import { covers, enclosingScope } from '../../../lib/contract/scope.ts';
import type { WatchChange } from '../../state/watch-types.ts';
import type { FeedQuery } from './change-feed.ts';
import { PrefixIndex } from './prefix-index.ts';

export type Filter = Omit<FeedQuery, 'rowsMax' | 'bytesMax'>;

export interface Audience<T> {
  readonly id: string;
  readonly filter: Filter;
  readonly members: Set<T>;
}

/** Whether a stream with this filter gets a change. It gets only the rollbacks of the namespace that it names. */
export function matchesFilter(
  { namespacePrefix: named, subtree, keyPrefix, scope, rollbacks }: Filter,
  { op, namespace, key }: WatchChange,
): boolean {
  if (op === 'rollback') return rollbacks === true && namespace === named;
  if (named !== null && (subtree === false ? namespace !== named : !isWithin(namespace, named))) return false;
  return covers(scope, namespace) && (key === null || key.startsWith(keyPrefix));
}

/** Topics of which a filter shows at most the changes: `a` is one namespace, `a/` is that and all below it, and `/` is everything. */
export function topicsOfFilter({ namespacePrefix: named, subtree, scope }: Omit<Filter, 'keyPrefix' | 'values'>): readonly string[] {
  if (named !== null) return [subtree === false ? named : `${named}/`];
  return (enclosingScope(scope) ?? ['']).map((root) => `${root}/`);
}

/** Topics to which a change in a namespace belongs. */
export function topicsOfNamespace(namespace: string): readonly string[] {
  const topics = [namespace, `${namespace}/`, '/'];
  for (let at = namespace.indexOf('/'); at > 0; at = namespace.indexOf('/', at + 1)) topics.push(namespace.slice(0, at + 1));
  return topics;
}

export class Audiences<T> {
  readonly #byId = new Map<string, Audience<T>>();
  /** By topic and key prefix. */
  readonly #index = new Map<string, PrefixIndex<Audience<T>>>();

  add(filter: Filter, member: T): Audience<T> {
    const { namespacePrefix, subtree, keyPrefix, values, rollbacks = false } = filter;
    // A scope that hides nothing does not divide an audience.
    const scope = namespacePrefix !== null && covers(filter.scope, namespacePrefix) ? null : filter.scope;
    const id = JSON.stringify([namespacePrefix, subtree, keyPrefix, values, scope, rollbacks]);
    let audience = this.#byId.get(id);
    if (audience === undefined) {
      audience = { id, filter: { namespacePrefix, subtree, keyPrefix, values, scope, rollbacks }, members: new Set() };
      this.#byId.set(id, audience);
      for (const topic of topicsOfFilter(audience.filter)) {
        const prefixes = this.#index.get(topic) ?? new PrefixIndex();
        this.#index.set(topic, prefixes);
        prefixes.add(keyPrefix, audience);
      }
    }
    audience.members.add(member);
    return audience;
  }

  delete(audience: Audience<T>, member: T): void {
    if (!audience.members.delete(member) || audience.members.size > 0) return;
    this.#byId.delete(audience.id);
    for (const topic of topicsOfFilter(audience.filter)) {
      const prefixes = this.#index.get(topic);
      prefixes?.delete(audience.filter.keyPrefix, audience);
      if (prefixes?.isEmpty === true) this.#index.delete(topic);
    }
  }

  /** The audiences that see at least one of the changes. */
  matching(changes: readonly WatchChange[]): ReadonlySet<Audience<T>> {
    const found = new Set<Audience<T>>();
    for (const change of changes) {
      const visit = (audience: Audience<T>): void => {
        if (!found.has(audience) && matchesFilter(audience.filter, change)) found.add(audience);
      };
      for (const topic of topicsOfNamespace(change.namespace)) {
        // The deletion of a namespace matches every key prefix.
        if (change.key === null) this.#index.get(topic)?.visitStartingWith('', visit);
        else this.#index.get(topic)?.visitPrefixesOf(change.key, visit);
      }
    }
    return found;
  }
}
