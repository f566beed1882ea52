'use client';

import { useCallback, useLayoutEffect, useRef, useState } from 'react';
import type { VirtualTableProps } from './virtual-table.tsx';
import { useWindowedRows } from './windowed.ts';

export interface Selection {
  readonly chosen: ReadonlySet<string>;
  readonly onChoose: (keys: readonly string[], on: boolean) => void;
}

export interface RowKeysOptions<Row> {
  readonly rowPx: number;
  readonly headPx: number;
  /** undefined if rows cannot be selected. */
  readonly selection: Selection | undefined;
  readonly isSelectable?: (row: Row) => boolean;
}

export interface RowKeys extends Pick<VirtualTableProps, 'count' | 'windowed' | 'scroller' | 'onKeyDown'> {
  /** Index of the row that the Tab key reaches. */
  readonly tabbable: number;
  readonly onFocus: (index: number) => void;
  /** Selects or deselects a row; with `range`, all from the one selected last. */
  readonly choose: (index: number, on: boolean, range: boolean) => void;
}

/**
 * Moves between the rows of a long table with arrows, Home, End and Page keys, and selects them with `x`. Each row has its number in the
 * attribute `data-row`, and takes keys at its element with `data-main`.
 */
export function useRowKeys<Row extends { readonly key: string }>(rows: readonly Row[], options: RowKeysOptions<Row>): RowKeys {
  const { rowPx, headPx, selection, isSelectable } = options;
  const count = rows.length;
  const scroller = useRef<HTMLDivElement>(null);
  const windowed = useWindowedRows(count, rowPx, scroller, headPx);
  const [current, setCurrent] = useState(0);
  const anchor = useRef<number | null>(null);
  const onChoose = selection?.onChoose;
  // As a dependency of `choose`, the rows would all be rendered again whenever a page arrives.
  const latestRows = useRef(rows);
  useLayoutEffect(() => void (latestRows.current = rows), [rows]);
  const choose = useCallback(
    (index: number, on: boolean, range: boolean): void => {
      const from = range && anchor.current !== null ? anchor.current : index;
      anchor.current = index;
      const rowsInRange = latestRows.current.slice(Math.min(from, index), Math.max(from, index) + 1);
      const keys = rowsInRange.filter((row) => isSelectable?.(row) ?? true).map(({ key }) => key);
      onChoose?.(keys, on);
    },
    [onChoose, isSelectable],
  );
  const focusRow = (requested: number): void => {
    const index = Math.max(0, Math.min(count - 1, requested));
    setCurrent(index);
    windowed.focus(index);
  };
  return {
    count,
    windowed,
    scroller,
    choose,
    tabbable: current >= windowed.first && current < windowed.end ? current : windowed.first,
    onFocus: setCurrent,
    onKeyDown: (event) => {
      if (event.ctrlKey || event.metaKey || event.altKey || !(event.target as HTMLElement).matches('[data-main]')) return;
      if (event.key === 'x' && selection !== undefined) {
        event.preventDefault();
        const key = rows[current]?.key;
        if (key !== undefined) choose(current, !selection.chosen.has(key), false);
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
