'use client';

import { useInfiniteQuery } from '@tanstack/react-query';
import type { ReactElement } from 'react';
import { useConsole } from '../shell/console-provider.tsx';
import { Ago } from '../ui/time.tsx';
import { historyQuery } from './queries/history.ts';
import { editId } from '../../lib/changes/edit.ts';
import { useInheritedIn } from '../inheritance/inherited.tsx';

/** Says where a missing key is inherited from, or who deleted it and when. */
export function MissingKey({ namespace, entryKey }: { readonly namespace: string; readonly entryKey: string }): ReactElement {
  const { reader } = useConsole();
  const last = useInfiniteQuery(historyQuery(reader, namespace, entryKey)).data?.pages[0]?.data.items[0];
  const { entries, unknown } = useInheritedIn([namespace]);
  const inherited = entries.get(editId({ namespace, key: entryKey }));
  if (inherited !== undefined)
    return (
      <>
        {namespace} inherits {entryKey} from {inherited.namespace}. An own entry overrides it.
      </>
    );
  if (last?.deleted !== true)
    return (
      <>
        {namespace} has no {unknown.length > 0 ? 'own entry' : 'key'} {entryKey}.
      </>
    );
  return (
    <>
      Deleted by {last.author} <Ago time={last.time} />
      {last.message === '' ? null : `: “${last.message}”`}
    </>
  );
}
