'use client';

import { type UseMutationResult, useMutation } from '@tanstack/react-query';
import { isMarked } from '../../lib/contract/secrets.ts';
import { type TransferFormat, writeDocument } from '../../lib/values/documents.ts';
import { withKeptKeys } from '../../lib/values/kept-keys.ts';
import { useMasks } from '../policies/secret-masking.tsx';
import { useConsole } from '../shell/console-provider.tsx';

export interface ExportChoice {
  readonly format: TransferFormat;
  readonly skipsRestricted: boolean;
}

export interface Exported {
  readonly count: number;
  /** Keys that were left out because their values are restricted. */
  readonly skipped: readonly string[];
}

/**
 * Exports entries of a namespace to a file. As with the CLI, the file names its restricted and masked keys, and those that were left out.
 *
 * @param only the keys to export; null for all
 */
export function useExport(
  namespace: string,
  only: ReadonlySet<string> | null,
  onDone: (exported: Exported) => void,
): UseMutationResult<Exported, Error, ExportChoice> {
  const { api } = useConsole();
  const masks = useMasks(namespace);
  return useMutation({
    mutationFn: async ({ format, skipsRestricted }: ExportChoice) => {
      const all = await api.client.config.list(namespace, { ...api.options(), values: true, limit: 1000 }).all();
      const chosen = all.filter(({ key }) => only?.has(key) ?? true);
      const skipped = skipsRestricted ? chosen.filter(({ restricted }) => restricted === true).map(({ key }) => key) : [];
      const entries = await Promise.all(
        chosen
          .filter(({ restricted }) => restricted !== true || !skipsRestricted)
          .map(async ({ key, type, description, value, restricted, revision }) => ({
            key,
            type,
            description,
            isSecret: restricted,
            isMasked: restricted !== true && isMarked(masks, key) === true,
            value: (restricted === true ? (await api.client.config.getRevision(namespace, key, revision)).data.value : value) ?? '',
          })),
      );
      const content = writeDocument(format, namespace, entries);
      download(`${namespace.replaceAll('/', '-')}.${format}`, withKeptKeys(format, content, skipped) ?? content);
      return { count: entries.length, skipped };
    },
    onSuccess: onDone,
  });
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
