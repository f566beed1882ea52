'use client';

import { type ReactElement, Suspense, useState } from 'react';
import { lazyPart } from '../../ui/lazy-part.ts';
import type { EntryAction } from './action-dialog.tsx';

const ActionDialog = lazyPart(async () => (await import('./action-dialog.tsx')).ActionDialog);

/** Returns a function that opens a dialog about a path, and the element that shows it. */
export function useActionDialog(
  namespace: string,
  onChanged: () => void = () => undefined,
): readonly [(action: EntryAction) => void, ReactElement] {
  const [action, setAction] = useState<EntryAction | null>(null);
  const dialog = (
    <Suspense>
      {action === null ? null : <ActionDialog namespace={namespace} work={action} onClose={() => setAction(null)} onChanged={onChanged} />}
    </Suspense>
  );
  return [setAction, dialog];
}
