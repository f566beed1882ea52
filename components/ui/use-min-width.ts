import { useSyncExternalStore } from 'react';

function subscribe(onChange: () => void): () => void {
  addEventListener('resize', onChange);
  return () => removeEventListener('resize', onChange);
}

/** Whether the window has at least this CSS width. The server assumes so. */
export function useMinWidth(width: string): boolean {
  const matches = (): boolean => matchMedia(`(min-width: ${width})`).matches;
  return useSyncExternalStore(subscribe, matches, () => true);
}
