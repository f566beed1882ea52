'use client';

import { type RefObject, useCallback, useEffect, useLayoutEffect, useRef, useState } from 'react';
import { flushSync } from 'react-dom';

/** Number of rows that the server renders. No screen shows more at first. */
const FIRST_ROWS = 60;
/** Number of rows that are rendered above and below the visible ones, so that scrolling shows no gap. */
const MARGIN_ROWS = 4;

export interface WindowedRows {
  /** Index of the first rendered row. `end` is the index after the last one. */
  readonly first: number;
  readonly end: number;
  /** Height in pixels of the rows that are left out above and below. It is 0 in the first render, which must not contain inline styles. */
  readonly before: number;
  readonly behind: number;
  /** Whether the list has its full height. */
  readonly isMeasured: boolean;
  /** Scrolls a row into view. */
  readonly scrollTo: (index: number) => void;
  /**
   * Scrolls a row into view, and focuses the element with the attribute `data-main` in it before the next key arrives. Only for event
   * handlers.
   */
  readonly focus: (index: number) => void;
}

interface Range {
  readonly first: number;
  readonly end: number;
}

/** Returns the range of visible rows and a few more. It changes in steps, so that most scroll events change nothing. */
function visibleRange(element: HTMLElement, rowPx: number, previous: Range | null): Range {
  const from = Math.floor(element.scrollTop / rowPx);
  const visibleCount = Math.ceil(element.clientHeight / rowPx);
  // Dragging the scrollbar replaces all rows in every frame, so rows out of sight would be wasted.
  if (previous !== null && (from >= previous.end || from + visibleCount <= previous.first))
    return { first: Math.max(0, from), end: from + visibleCount + 1 };
  const first = Math.max(0, Math.floor((from - MARGIN_ROWS) / MARGIN_ROWS) * MARGIN_ROWS);
  const end = Math.ceil((from + visibleCount + MARGIN_ROWS) / MARGIN_ROWS) * MARGIN_ROWS;
  return previous?.first === first && previous.end === end ? previous : { first, end };
}

/**
 * Selects the rows to render from a long list of rows with equal heights. The first render, also on the server, has the first rows and no
 * heights, because a content security policy without `unsafe-inline` forbids style attributes in HTML.
 *
 * @param headPx height of the elements that stick to the top of the scroller
 */
export function useWindowedRows(count: number, rowPx: number, scroller: RefObject<HTMLElement | null>, headPx = 0): WindowedRows {
  const [range, setRange] = useState<Range | null>(null);

  useEffect(() => {
    const element = scroller.current;
    if (element === null) return;
    const measure = (): void => setRange((previous) => visibleRange(element, rowPx, previous));
    measure();
    const observer = new ResizeObserver(measure);
    observer.observe(element);
    element.addEventListener('scroll', measure, { passive: true });
    return () => {
      observer.disconnect();
      element.removeEventListener('scroll', measure);
    };
  }, [scroller, rowPx]);

  const pendingRow = useRef<number | null>(null);
  const isMeasured = range !== null;
  const scrollTo = useCallback(
    (index: number): void => {
      const element = scroller.current;
      // Before the first measurement, the list has no height for the other rows, so it cannot scroll to them.
      if (element === null || !isMeasured) {
        pendingRow.current = index;
        return;
      }
      const top = index * rowPx;
      if (top < element.scrollTop) element.scrollTo({ top });
      const minScrollTop = top + rowPx + headPx - element.clientHeight;
      if (minScrollTop > element.scrollTop) element.scrollTo({ top: minScrollTop });
    },
    [scroller, rowPx, headPx, isMeasured],
  );
  useLayoutEffect(() => {
    if (!isMeasured || pendingRow.current === null) return;
    scrollTo(pendingRow.current);
    pendingRow.current = null;
  }, [isMeasured, scrollTo]);

  const focus = useCallback(
    (index: number): void => {
      const element = scroller.current;
      if (element === null) return;
      scrollTo(index);
      // The scroll event arrives only with the next frame. Without this update, a key that is pressed before it would still go to the
      // previous row.
      flushSync(() => setRange((previous) => visibleRange(element, rowPx, previous)));
      element.querySelector<HTMLElement>(`[data-row="${index}"] [data-main]`)?.focus();
    },
    [scroller, rowPx, scrollTo],
  );

  if (range === null) return { first: 0, end: Math.min(count, FIRST_ROWS), before: 0, behind: 0, isMeasured, scrollTo, focus };
  const first = Math.min(range.first, Math.max(0, count - 1));
  const end = Math.min(range.end, count);
  return { first, end, before: first * rowPx, behind: (count - end) * rowPx, isMeasured, scrollTo, focus };
}
