'use client';

import type { ReactElement } from 'react';
import { PAGE_FAILURE_HINT } from '@/components/shell/labels.ts';

/**
 * Page that is shown after an error. It keeps drafts, and can try again. It imports only texts, because it is part of every first load.
 */
export default function PageError({
  error,
  reset,
}: {
  readonly error: Error & { readonly digest?: string };
  readonly reset: () => void;
}): ReactElement {
  return (
    <main className="flex min-h-full flex-1 flex-col items-center justify-center p-6 text-center">
      <h1 className="text-lg font-semibold">Something went wrong on this page</h1>
      <p className="mb-4 max-w-md text-ink-soft">{PAGE_FAILURE_HINT}</p>
      {error.digest === undefined ? null : <p className="mb-3 font-mono text-xs text-ink-faint">{error.digest}</p>}
      <button
        type="button"
        onClick={() => (reset(), location.reload())}
        className="h-8 rounded-md bg-accent px-3 text-sm font-medium text-on-accent hover:bg-accent-strong"
      >
        Try again
      </button>
    </main>
  );
}
