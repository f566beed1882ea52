'use client';

import { type ReactElement, useSyncExternalStore } from 'react';
import { Button } from './button.tsx';
import { isAnyMissing, listenToMissing, loadMissing } from './missing-parts.ts';
import { Notice } from './notice.tsx';

/** Says that a part of the page cannot be loaded, with ways to go on. It is part of every page, because nothing can be loaded then. */
export function MissingNotice(): ReactElement | null {
  const missing = useSyncExternalStore(listenToMissing, isAnyMissing, () => false);
  if (!missing) return null;
  return (
    <div className="fixed inset-x-3 bottom-3 z-60 mx-auto max-w-xl rounded-lg bg-raised shadow-float">
      <Notice
        variant="bad"
        live="assertive"
        title="A part of this page could not be loaded"
        actions={
          <>
            <Button size="sm" onClick={() => location.reload()}>
              Reload the page
            </Button>
            <Button size="sm" variant="primary" onClick={loadMissing}>
              Try again
            </Button>
          </>
        }
      >
        The node cannot be reached, or it has been updated since this page was opened. In the second case, reload the page: drafts of
        entries are kept.
      </Notice>
    </div>
  );
}
