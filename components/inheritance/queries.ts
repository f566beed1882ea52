import type { UseQueryOptions } from '@tanstack/react-query';
import type { Answer } from '../../lib/client/types.ts';
import type { InheritedList } from '../../lib/contract/schemas/entries.ts';
import { keys } from '../shell/queries/keys.ts';
import { LATEST_LISTED, type ConsoleApi } from '../shell/queries/console-api.ts';
import { changesEntries, dependsOnValues } from '../shell/queries/depends-on.ts';

/** Inherited values are polled if the user cannot read a source, and so gets no events from it. */
export const POLL_MS = 5000;

/** `offered`: what the sources have. `layers`: own and overridden entries too. `review`: the same, read linearizably. */
export type InheritedKind = 'offered' | 'layers' | 'review';

export type InheritedRead = Answer<InheritedList> & { readonly namespace: string };

export function inheritedQuery(
  api: ConsoleApi,
  namespace: string,
  sources: readonly string[],
  kind: InheritedKind,
): Pick<UseQueryOptions<InheritedRead>, 'queryKey' | 'queryFn' | 'meta'> {
  return {
    queryKey: [...keys.inherited(), namespace, kind, sources],
    meta: dependsOnValues(
      () => [namespace, ...sources],
      (change) => changesEntries(change, kind === 'offered' ? sources : [namespace, ...sources]),
    ),
    queryFn: async ({ signal }) => {
      const options = kind === 'review' ? LATEST_LISTED : api.options();
      return {
        namespace,
        ...(await api.client.inheritance.list(namespace, { ...options, layers: kind !== 'offered' || undefined, signal })),
      };
    },
  };
}
