'use client';

import { type ReactElement, Suspense } from 'react';
import { useLayers } from '../policies/environment.tsx';
import { RestartsBar } from '../rollouts/restarts-bar.tsx';
import { useOpenRequests } from '../shell/queries/use-open-requests.ts';
import { optionalPart } from '../ui/lazy-part.ts';

const OpenRequests = optionalPart(async () => (await import('./open-requests.tsx')).OpenRequests);

/** The holds, open change requests and rollouts of these namespaces and their sources; nothing if there are none. */
export function RequestsBar({ namespaces }: { readonly namespaces: readonly string[] }): ReactElement {
  const layers = useLayers(namespaces);
  const requests = useOpenRequests().filter(({ namespace }) => layers.includes(namespace));
  return (
    <>
      <RestartsBar namespaces={namespaces} className="max-h-[40dvh] shrink-0 overflow-y-auto border-t bg-ground px-4 py-2" />
      <Suspense>{requests.length === 0 ? null : <OpenRequests requests={requests} namespaces={namespaces} />}</Suspense>
    </>
  );
}
