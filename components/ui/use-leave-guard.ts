'use client';

import { useEffect, useEffectEvent } from 'react';

/**
 * Keeps the user on a page with unsaved input: a reload asks first, and links in dialogs open in a new tab. Back and Forward call
 * `onTraverse` instead, in browsers with the Navigation API.
 */
export function useLeaveGuard(isActive: boolean, onTraverse: () => void): void {
  const traverse = useEffectEvent(onTraverse);
  useEffect(() => {
    if (!isActive) return;
    const ending = new AbortController();
    const options = { signal: ending.signal, capture: true };
    const onNavigate = (event: Event): void => {
      if (!event.cancelable || !('navigationType' in event) || event.navigationType !== 'traverse') return;
      event.preventDefault();
      traverse();
    };
    const onClick = ({ target }: Event): void => (target as Element).closest('[role=dialog] a[href]')?.setAttribute('target', '_blank');
    addEventListener('beforeunload', (event) => event.preventDefault(), options);
    addEventListener('click', onClick, options);
    (globalThis as { readonly navigation?: EventTarget }).navigation?.addEventListener('navigate', onNavigate, options);
    return () => ending.abort();
  }, [isActive]);
}
