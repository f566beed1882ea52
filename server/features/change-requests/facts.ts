/** The dependencies, conditions and type origins of a request: fields where the cluster and the request have them, else the text of 0.6.0. */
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

/**
 * Returns what to store for an iteration. A new title or description drops no fact of the old one.
 *
 * @param hasFields whether the group has reached `CHANGES_LEVEL`
 * @param old the request before an edit
 */
export function storedContent(next: Content, hasFields: boolean, old?: Content): Content {
  if (old?.dependsOn !== undefined) return { ...next, dependsOn: next.dependsOn ?? old.dependsOn };
  if (old === undefined && hasFields) return next;
  const stated = dependenciesOf(next.description);
  const dependsOn = next.dependsOn ?? (stated.length > 0 ? stated : dependenciesOf(old?.description ?? ''));
  const inText = hasFields ? [] : next.changes;
  const isMarked = isTypeFromFile({ message: old?.title ?? '' }) || inText.some(({ typeOrigin }) => typeOrigin === 'file');
  return {
    title: isMarked ? withRetypeMark(next.title) : next.title,
    description: withKeepResolved(withDependencies(next.description, dependsOn), inText, old?.description),
    changes: hasFields ? next.changes : next.changes.map((change) => ({ ...change, keepResolvedAt: undefined, typeOrigin: undefined })),
  };
}
