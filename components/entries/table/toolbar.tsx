'use client';

import { Plus } from 'lucide-react';
import { type ComponentProps, type ReactElement, useEffect, useRef } from 'react';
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

interface KeyFilterProps extends ComponentProps<'input'> {
  /** Whether the table shows the rows for the typed text. Down waits for that, because the earlier rows would take the focus with them. */
  readonly isApplied: boolean;
}

/** The filter of the page's table. `/` leads to it, and Down into the table. */
export function KeyFilter({ isApplied, ...input }: KeyFilterProps): ReactElement {
  const field = useRef<HTMLInputElement>(null);
  const isDownPending = useRef(false);
  useShortcut('/', () => field.current?.focus());
  const enterTable = (): void => {
    if (!isDownPending.current || !isApplied) return;
    isDownPending.current = false;
    field.current?.closest('main')?.querySelector<HTMLElement>('table [data-main][tabindex="0"]')?.focus();
  };
  useEffect(enterTable);
  return (
    <FilterInput
      ref={field}
      label="Filter keys"
      aria-keyshortcuts="/"
      onBlur={() => void (isDownPending.current = false)}
      onKeyDown={(event) => {
        isDownPending.current = event.key === 'ArrowDown' && !event.nativeEvent.isComposing;
        if (isDownPending.current) event.preventDefault();
        enterTable();
      }}
      {...input}
    />
  );
}

/** The primary action of a table, until it has unsaved edits to review. */
export function NewKeyButton({ hasEdits, onClick }: { readonly hasEdits: boolean; readonly onClick: () => void }): ReactElement {
  useShortcut('n', onClick);
  return (
    <Button variant={hasEdits ? 'plain' : 'primary'} className="max-sm:w-8 max-sm:px-0" onClick={onClick} aria-keyshortcuts="n">
      <Plus aria-hidden />
      <span className="max-sm:sr-only">New key</span>
    </Button>
  );
}
