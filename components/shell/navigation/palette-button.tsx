'use client';

import { Search } from 'lucide-react';
import type { ReactElement } from 'react';
import { Button } from '../../ui/button.tsx';
import { Kbd } from '../../ui/kbd.tsx';
import { usePageKeys } from '../../ui/page-keys.ts';

/**
 * Button that opens the command palette. Ctrl+K also opens it from anywhere; on a Mac it is Cmd+K, because Ctrl+K is used for editing
 * there.
 */
export function PaletteButton({ onOpen }: { readonly onOpen: () => void }): ReactElement {
  usePageKeys(
    (event) => {
      const mac = navigator.userAgent.includes('Mac');
      if (event.key.toLowerCase() !== 'k' || event.altKey || event.shiftKey || !(mac ? event.metaKey : event.ctrlKey)) return;
      event.preventDefault();
      onOpen();
    },
    { capture: true },
  );
  return (
    <Button
      onClick={onOpen}
      aria-keyshortcuts="Control+K Meta+K"
      aria-haspopup="dialog"
      className="text-ink-soft max-sm:border-0 max-sm:bg-transparent max-sm:px-2 max-sm:shadow-none xl:w-52 xl:justify-start"
    >
      <Search aria-hidden />
      <span className="max-sm:sr-only">Search</span>
      <span className="sr-only">and commands</span>
      <span className="ml-auto max-xl:hidden" aria-hidden>
        <Kbd>Ctrl K</Kbd>
      </span>
    </Button>
  );
}
