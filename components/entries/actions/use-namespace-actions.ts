'use client';

import { useMutation, useQueryClient } from '@tanstack/react-query';
import { keys } from '../../shell/queries/keys.ts';
import { useOwnWrite } from '../review/use-own-write.ts';
import { useConsole } from '../../shell/console-provider.tsx';
import { refusalText } from '../../policies/refusal-text.ts';

/** State of a mutation. */
export interface MutationState {
  readonly pending: boolean;
  readonly error: string | null;
  readonly run: () => void;
}

/** Deletes a namespace with its entries. */
export function useDeleteNamespace(namespace: string, onDone: () => void): MutationState {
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
