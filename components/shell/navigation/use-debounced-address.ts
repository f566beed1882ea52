'use client';

import { useEffect, useEffectEvent } from 'react';

/** Pause after a change before the address is written, because browsers do not allow to write it after every key. */
export const DEBOUNCE_MS = 150;
/**
 * Events that come before a click does anything: a pointer goes down, or the focus leaves a field. The click itself comes last, for software
 * that causes clicks alone. Writing renders the page, and React loses a click on a checkbox if it renders during that click.
 */
const BEFORE_CLICKS = ['pointerdown', 'focusout', 'click'] as const;

/**
 * Writes the state of a page into its address after a pause, or before a click. A write after the click could undo the navigation that the
 * click has started.
 *
 * @param desiredQuery query for the state that is shown
 * @param writtenQuery query in the address
 */
export function useDebouncedAddress(desiredQuery: string, writtenQuery: string, write: (desiredQuery: string) => void): void {
  const writeNow = useEffectEvent(write);
  useEffect(() => {
    if (desiredQuery === writtenQuery) return;
    const cancel = (): void => {
      clearTimeout(timer);
      for (const event of BEFORE_CLICKS) document.removeEventListener(event, flush, { capture: true });
    };
    const flush = (): void => {
      cancel();
      writeNow(desiredQuery);
    };
    const timer = setTimeout(flush, DEBOUNCE_MS);
    for (const event of BEFORE_CLICKS) document.addEventListener(event, flush, { capture: true });
    return cancel;
  }, [desiredQuery, writtenQuery]);
}
