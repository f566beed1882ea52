'use client';

import { useQueries, useQuery } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import { useHydrated } from '../ui/use-hydrated.ts';
import { useConsole } from './console-provider.tsx';
import { ancestorOwnerQueries, namespaceQuery } from './queries/namespaces.ts';

const NEEDS = {
  editor: 'To change values or propose changes, you need the Editor role',
  reveal: 'To read it, you need the reveal permission',
} as const;

/** Two sentences: what the user lacks in a namespace, and whom to ask. */
export function MissingPermission({ namespace, needs }: { readonly namespace: string; readonly needs: keyof typeof NEEDS }): ReactElement {
  const { api } = useConsole();
  const { data, isPending } = useQuery(namespaceQuery(api, namespace));
  const own = data?.data.owner ?? '';
  const above = useQueries({ queries: isPending || own !== '' ? [] : [...ancestorOwnerQueries(api, namespace)] });
  // A nearer path that is not loaded may have another owner.
  const owner = [own, ...above.map((read) => read.data?.data)].find((name) => name !== '');
  const isHydrated = useHydrated();
  return (
    <span className="break-words">
      {NEEDS[needs]} in {namespace}. Ask {isHydrated && owner ? `its owner, ${owner}, or ` : null}an administrator.
    </span>
  );
}
