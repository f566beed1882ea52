'use client';

import { type ReactElement, Suspense, useEffect, useState } from 'react';
import { type Toast, listenToToasts } from './toast.ts';
import { lazyPart } from './lazy-part.ts';

const ToastList = lazyPart(async () => (await import('./toast-list.tsx')).ToastList);

/** Place where toasts appear. Their code is loaded with the first toast. */
export function ToastHost(): ReactElement | null {
  const [toasts, setToasts] = useState<readonly Toast[]>([]);
  useEffect(() => listenToToasts((toast) => setToasts((before) => [...before, toast])), []);
  if (toasts.length === 0) return null;
  return (
    <Suspense>
      <ToastList toasts={toasts} />
    </Suspense>
  );
}
