'use client';

import { Plus } from 'lucide-react';
import { type ComponentProps, type ReactElement, useRef } from 'react';
import { Button } from '../../ui/button.tsx';
import { FilterInput } from '../../ui/field.tsx';
import { isForPage, usePageKeys } from '../../ui/page-keys.ts';

function useShortcut(key: string, run: () => void): void {
  usePageKeys((event) => {
    if (event.key !== key || !isForPage(event)) return;
    event.preventDefault();
    run();
  });
}

export function KeyFilter(props: ComponentProps<'input'>): ReactElement {
  const field = useRef<HTMLInputElement>(null);
  useShortcut('/', () => field.current?.focus());
  return <FilterInput ref={field} label="Filter keys" aria-keyshortcuts="/" {...props} />;
}

/** The primary action of a table, until it has unsaved edits to review. */
export function NewKeyButton({ hasEdits, onClick }: { readonly hasEdits: boolean; readonly onClick: () => void }): ReactElement {
  useShortcut('n', onClick);
  return (
    <Button variant={hasEdits ? 'plain' : 'primary'} onClick={onClick} aria-keyshortcuts="n">
      <Plus aria-hidden />
      New key
    </Button>
  );
}
