'use client';

import { useInfiniteQuery } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import { useConsole } from '../shell/console-provider.tsx';
import { Ago } from '../ui/time.tsx';
import { historyQuery } from './queries/history.ts';

/** Says who deleted a missing key, and when. */
export function MissingKey({ namespace, entryKey }: { readonly namespace: string; readonly entryKey: string }): ReactElement {
  const { api } = useConsole();
  const last = useInfiniteQuery(historyQuery(api, namespace, entryKey)).data?.pages[0]?.data.items[0];
  if (last?.deleted !== true)
    return (
      <>
        {namespace} has no key {entryKey}.
      </>
    );
  return (
    <>
      Deleted by {last.author} <Ago time={last.time} />
      {last.message === '' ? null : `: “${last.message}”`}
    </>
  );
}
