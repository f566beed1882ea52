'use client';

import { useSearchParams } from 'next/navigation';
import { useState } from 'react';
import { useDebouncedAddress } from '../../shell/navigation/use-debounced-address.ts';
import { type TableView, viewFrom, viewQuery } from './table-view.ts';

export interface TableViewing {
  readonly view: TableView;
  readonly change: (part: Partial<TableView>) => void;
}

/** Keeps the view of a table in the address, so that it can be reopened and shared. */
export function useTableView(): TableViewing {
  const asked = viewQuery(viewFrom(useSearchParams()));
  const [view, setView] = useState(() => viewFrom(new URLSearchParams(asked)));
  const [seen, setSeen] = useState(asked);
  /**
   * Address that was written below, until the router reports it. Any other address from the router is older, and must not replace the view.
   */
  const [written, setWritten] = useState<string | null>(null);
  if (asked !== seen) {
    setSeen(asked);
    if (written === null) setView(viewFrom(new URLSearchParams(asked)));
    else if (written === asked) setWritten(null);
  }
  useDebouncedAddress(viewQuery(view), asked, (wanted) => {
    setWritten(wanted);
    window.history.replaceState(null, '', `${window.location.pathname}${wanted}`);
  });
  return { view, change: (part) => setView((before) => ({ ...before, ...part })) };
}
