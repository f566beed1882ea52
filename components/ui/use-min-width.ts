import { useSyncExternalStore } from 'react';

function onResize(changed: () => void): () => void {
  addEventListener('resize', changed);
  return () => removeEventListener('resize', changed);
}

/** Whether the window has at least this CSS width. The server assumes so. */
export function useMinWidth(width: string): boolean {
  const matches = (): boolean => matchMedia(`(min-width: ${width})`).matches;
  return useSyncExternalStore(onResize, matches, () => true);
}
