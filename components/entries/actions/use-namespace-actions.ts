'use client';

import { useMutation, useQueryClient } from '@tanstack/react-query';
import { keys } from '../../shell/queries/keys.ts';
import { refreshAfterWrite } from '../review/submit.ts';
import { useOwnWrite } from '../review/use-own-write.ts';
import { useConsole } from '../../shell/console-provider.tsx';
import { refusalText } from '../../policies/refusal-text.ts';

/** State of a mutation. */
export interface MutationState<T> {
  readonly pending: boolean;
  readonly error: string | null;
  readonly run: (input: T) => void;
}

/** Changes the description and the owner of a namespace. */
export function useEditNamespace(
  namespace: string,
  onDone: () => void,
): MutationState<{ readonly description: string; readonly owner: string }> {
  const { api } = useConsole();
  const queries = useQueryClient();
  const recordWrite = useOwnWrite();
  const mutation = useMutation({
    mutationFn: (details: { readonly description: string; readonly owner: string }) => api.client.namespaces.put(namespace, details),
    onSuccess: ({ data, meta }) => {
      recordWrite(meta, { namespace, revisions: [], record: data });
      refreshAfterWrite(queries, [namespace]);
      onDone();
    },
  });
  return { pending: mutation.isPending, error: mutation.error?.message ?? null, run: (details) => mutation.mutate(details) };
}

/** Deletes a namespace with its entries. */
export function useDeleteNamespace(namespace: string, onDone: () => void): MutationState<void> {
  const { api } = useConsole();
  const queries = useQueryClient();
  const recordWrite = useOwnWrite();
  const mutation = useMutation({
    // The dialog has already asked the user to type the name.
    mutationFn: () => api.client.namespaces.delete(namespace, { confirm: namespace }),
    onSuccess: ({ meta }) => {
      onDone();
      recordWrite(meta, { namespace, revisions: null, record: null });
      void queries.invalidateQueries({ queryKey: keys.namespaces() });
    },
  });
  return { pending: mutation.isPending, error: mutation.error && refusalText(mutation.error), run: () => mutation.mutate() };
}
