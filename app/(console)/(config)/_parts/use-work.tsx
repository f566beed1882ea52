'use client';

import type { ReactElement } from 'react';
import { Suspense, useState } from 'react';
import { lazyPart } from '@/components/ui/lazy-part.ts';
import type { Work } from './work-dialogs.tsx';

const WorkDialog = lazyPart(async () => (await import('./work-dialogs.tsx')).WorkDialog);

/** Returns a function that opens a dialog about a path, and the element that shows it. */
export function useWork(namespace: string, onChanged: () => void = () => undefined): readonly [(work: Work) => void, ReactElement] {
  const [work, setWork] = useState<Work | null>(null);
  const dialog = (
    <Suspense>
      {work === null ? null : <WorkDialog namespace={namespace} work={work} onClose={() => setWork(null)} onChanged={onChanged} />}
    </Suspense>
  );
  return [setWork, dialog];
}
