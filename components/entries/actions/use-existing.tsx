'use client';

import { useQuery } from '@tanstack/react-query';
import { useId } from 'react';
import { isNamespace } from '../../../lib/contract/names.ts';
import { useConsole } from '../../shell/console-provider.tsx';
import { LATEST } from '../../shell/queries/console-api.ts';
import { keys } from '../../shell/queries/keys.ts';
import { type ListedNamespace, type Selection, readNamespaces, selectionAt } from '../../shell/queries/namespace-lists.ts';
import type { Snapshot } from '../../shell/queries/use-snapshot.tsx';
import { Notice } from '../../ui/notice.tsx';
import { untilOutageEnds } from '../../shell/queries/retry.ts';
import { FOR_INPUT } from '../../shell/queries/depends-on.ts';

/** Reads namespaces once per typed path, by default those at and directly below it: what the dialog then creates is no conflict. */
export function useExisting(path: string, selection: Selection = selectionAt(path)): Snapshot<readonly ListedNamespace[]> {
  const { api } = useConsole();
  const { data, error } = useQuery({
    queryKey: [...keys.snapshot(useId()), path],
    meta: FOR_INPUT,
    queryFn: async ({ signal }) => (await readNamespaces(api, selection, { ...LATEST, signal })).data.items,
    enabled: isNamespace(path),
    staleTime: 'static',
    gcTime: 0,
    refetchInterval: untilOutageEnds,
  });
  return { data, notice: error === null ? null : <Notice variant="bad" live="assertive" title={error.message} /> };
}
