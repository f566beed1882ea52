/** The dependencies, conditions and type origins of a request: its fields, or its text if it is stored without `dependsOn`. */
import type { Dependency } from '../../../lib/contract/change-requests.ts';
import {
  dependenciesOf,
  isTypeFromFile,
  keepResolvedOf,
  withDependencies,
  withKeepResolved,
  withRetypeMark,
} from '../../../lib/contract/text-v06.ts';
import type { ProposedChange, RequestHead } from '../../state/types.ts';

interface Content extends Pick<RequestHead, 'title' | 'description' | 'dependsOn'> {
  readonly changes: readonly ProposedChange[];
}

export function dependsOnOf({
  dependsOn,
  description,
}: Pick<Content, 'dependsOn'> & { readonly description: string | null }): readonly Dependency[] {
  return dependsOn ?? dependenciesOf(description ?? '');
}

/** The changes of a request, each with its `keepResolvedAt` or `typeOrigin`. */
export function changesWithFacts<C extends ProposedChange>({
  dependsOn,
  title,
  description,
  changes,
}: Omit<Content, 'changes'> & { readonly changes: readonly C[] }): C[] {
  if (dependsOn !== undefined) return [...changes];
  const time = keepResolvedOf(description);
  return changes.map((change) => {
    if (change.op === 'delete') return { ...change, keepResolvedAt: change.keepResolvedAt ?? time };
    return change.op === 'put' && isTypeFromFile({ message: title }) ? { ...change, typeOrigin: 'file' } : change;
  });
}

/** Returns what to store for an edit. A new title or description drops no fact of the old one. */
export function editedContent(next: Content, old: Content): Content {
  if (old.dependsOn !== undefined) return { ...next, dependsOn: next.dependsOn ?? old.dependsOn };
  const stated = dependenciesOf(next.description);
  const dependsOn = next.dependsOn ?? (stated.length > 0 ? stated : dependenciesOf(old.description));
  return {
    title: isTypeFromFile({ message: old.title }) ? withRetypeMark(next.title) : next.title,
    description: withKeepResolved(withDependencies(next.description, dependsOn), old.description),
    changes: next.changes,
  };
}
