'use client';

import { type KeyboardEvent, type RefObject, useState } from 'react';
import { type WindowedRows, useWindowedRows } from './windowed.ts';

export interface RowKeysOptions {
  readonly count: number;
  readonly rowPx: number;
  readonly headPx: number;
  readonly scroller: RefObject<HTMLElement | null>;
  /** Called if `x` was pressed on a row, to select it or to remove it from the selection; null if rows cannot be selected. */
  readonly onChoose: ((index: number) => void) | null;
}

export interface RowKeys {
  readonly windowed: WindowedRows;
  /** Index of the row that the Tab key reaches. */
  readonly tabbable: number;
  readonly onFocus: (index: number) => void;
  /** Handler for the keys of the table. They come from the element with the attribute `data-main` in each row. */
  readonly onKeyDown: (event: KeyboardEvent<HTMLElement>) => void;
}

/** Moves between the rows of a long table with arrows, Home, End and Page keys. Each row has its number in the attribute `data-row`. */
export function useRowKeys({ count, rowPx, headPx, scroller, onChoose }: RowKeysOptions): RowKeys {
  const windowed = useWindowedRows(count, rowPx, scroller, headPx);
  const [current, setCurrent] = useState(0);
  const focusRow = (requested: number): void => {
    const index = Math.max(0, Math.min(count - 1, requested));
    setCurrent(index);
    windowed.focus(index);
  };
  return {
    windowed,
    tabbable: current >= windowed.first && current < windowed.end ? current : windowed.first,
    onFocus: setCurrent,
    onKeyDown: (event) => {
      if (event.ctrlKey || event.metaKey || event.altKey || !(event.target as HTMLElement).matches('[data-main]')) return;
      if (event.key === 'x' && onChoose !== null) {
        event.preventDefault();
        onChoose(current);
        return;
      }
      const page = Math.max(1, Math.floor((scroller.current?.clientHeight ?? 400) / rowPx) - 2);
      const target = {
        ArrowDown: current + 1,
        ArrowUp: current - 1,
        PageDown: current + page,
        PageUp: current - page,
        Home: 0,
        End: count - 1,
      }[event.key];
      if (target === undefined) return;
      event.preventDefault();
      focusRow(target);
    },
  };
}
