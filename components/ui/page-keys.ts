'use client';

import { useEffectEvent, useLayoutEffect } from 'react';

export interface PageKeysOptions {
  /** Whether the listener gets a key before the focused element does. */
  readonly capture?: boolean | undefined;
  /** Whether the listener is active; true by default. */
  readonly active?: boolean | undefined;
}

/** Listens to keys on the whole page. It starts as soon as the page is visible, because the next key may follow immediately. */
export function usePageKeys(onKey: (event: KeyboardEvent) => void, { capture = false, active = true }: PageKeysOptions = {}): void {
  const handleKey = useEffectEvent(onKey);
  useLayoutEffect(() => {
    if (!active) return;
    const onKeyDown = (event: KeyboardEvent): void => handleKey(event);
    document.addEventListener('keydown', onKeyDown, { capture });
    return () => document.removeEventListener('keydown', onKeyDown, { capture });
  }, [active, capture]);
}

/** Whether a key is meant for the page: it is pressed without Ctrl, Cmd or Alt, and not while typing a text. */
export function isForPage({ target, ctrlKey, metaKey, altKey }: KeyboardEvent): boolean {
  const typing = target instanceof HTMLElement && target.closest('input, textarea, select, [contenteditable=true], [role=dialog]') !== null;
  return !typing && !ctrlKey && !metaKey && !altKey;
}
