'use client';

import { useMutation, useQueryClient } from '@tanstack/react-query';
import { type TransferFormat, writeDocument } from '../../../lib/values/documents.ts';
import { keys } from '../../shell/queries/keys.ts';
import { refreshAfterWrite } from '../review/submit.ts';
import { useOwnWrite } from '../review/use-own-write.ts';
import { useConsole } from '../../shell/console-provider.tsx';
import { withSettingsLabels } from '../../policies/settings-terms.ts';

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
  return { pending: mutation.isPending, error: mutation.error && withSettingsLabels(mutation.error.message), run: () => mutation.mutate() };
}

/** Exports entries of a namespace with their values to a file. */
export function useExport(
  namespace: string,
  selectedKeys: ReadonlySet<string> | null,
  onDone: (count: number) => void,
): MutationState<TransferFormat> {
  const { api } = useConsole();
  const mutation = useMutation({
    mutationFn: async (format: TransferFormat) => {
      const all = await api.client.config.list(namespace, { ...api.options(), values: true, limit: 1000 }).all();
      const entries = await Promise.all(
        all
          .filter(({ key }) => selectedKeys?.has(key) ?? true)
          .map(async (entry) =>
            entry.restricted === true
              ? { ...entry, value: (await api.client.config.getRevision(namespace, entry.key, entry.revision)).data.value }
              : entry,
          ),
      );
      const content = writeDocument(
        format,
        namespace,
        entries.map(({ key, type, value, description }) => ({ key, type, description, value: value ?? '' })),
      );
      download(`${namespace.replaceAll('/', '-')}.${format}`, content);
      return entries.length;
    },
    onSuccess: onDone,
  });
  return { pending: mutation.isPending, error: mutation.error?.message ?? null, run: (format) => mutation.mutate(format) };
}

function download(name: string, content: string): void {
  const url = URL.createObjectURL(new Blob([content], { type: 'text/plain;charset=utf-8' }));
  const link = document.createElement('a');
  link.href = url;
  link.download = name;
  link.click();
  // The browser has started to save the file by then.
  setTimeout(() => URL.revokeObjectURL(url), 10_000);
}
