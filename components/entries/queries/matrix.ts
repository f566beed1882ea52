import type { QueryClient, UseQueryOptions } from '@tanstack/react-query';
import type { Answer } from '../../../lib/client/types.ts';
import type { Comparison } from '../../../lib/contract/schemas/compare.ts';
import type { ConsoleApi } from '../../shell/queries/console-api.ts';
import { keys } from '../../shell/queries/keys.ts';
import { changesEntries, dependsOnValues } from '../../shell/queries/depends-on.ts';

/** A window starts at a multiple of this many rows and is twice as long, so that it covers the screen. */
export const MATRIX_STEP = 100;

export interface MatrixView {
  readonly search: string;
  readonly differences: boolean;
  readonly offset: number;
  /** Set if one of the namespaces has sources. */
  readonly inherited?: true | undefined;
}

export type Matrix = Answer<Comparison> & { readonly offset: number };

/** Query for a window of keys across namespaces, with the start of each value. */
export function matrixQuery(api: ConsoleApi, namespaces: readonly string[], view: MatrixView): UseQueryOptions<Matrix> {
  const { search, differences, offset, inherited } = view;
  const layersOf = (matrix: Matrix | undefined): readonly string[] => [...namespaces, ...(matrix?.data.sources?.flat() ?? [])];
  return {
    queryKey: keys.matrix(namespaces, view),
    meta: dependsOnValues<Matrix>(layersOf, (change, matrix) => changesEntries(change, layersOf(matrix))),
    queryFn: async ({ signal }) => ({
      offset,
      ...(await api.client.namespaces.compare(namespaces, {
        ...api.options(),
        search,
        offset,
        only: differences ? 'differences' : undefined,
        limit: 2 * MATRIX_STEP,
        previews: true,
        inherited,
        signal,
      })),
    }),
  };
}

export function invalidateMatrices(queries: QueryClient, namespace: string): void {
  void queries.invalidateQueries({
    queryKey: keys.matrices(),
    predicate: ({ queryKey }) => (queryKey[1] as readonly string[]).includes(namespace) || (queryKey[2] as MatrixView).inherited === true,
  });
}
