'use client';

import { type RefObject, useEffect, useEffectEvent } from 'react';

/** Focuses the main field of a page when the page opens, unless another element already has the focus. */
export function useFocusAtStart(field: RefObject<HTMLElement | null>, enabled = true): void {
  const focus = useEffectEvent(() => {
    if (enabled && (document.activeElement === null || document.activeElement === document.body)) field.current?.focus();
  });
  useEffect(() => focus(), []);
}
