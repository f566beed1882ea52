import { type ReactElement, useEffect, useSyncExternalStore } from 'react';

/** Its source also runs as an inline script before the first paint, so it may use only globals. */
function applyTheme(chosen?: string): void {
  const root = document.documentElement;
  let theme = chosen ?? root.dataset['theme'];
  try {
    if (chosen) localStorage.setItem('theme', chosen);
    theme = localStorage.getItem('theme') ?? 'system';
  } catch {
    // Without a storage, the choice lasts until the next reload.
  }
  root.dataset['theme'] = theme;
  const isDark = theme === 'dark' || (theme !== 'light' && matchMedia('(prefers-color-scheme: dark)').matches);
  root.classList.toggle('dark', isDark);
  root.classList.toggle('light', !isDark);
  // Otherwise buttons would fade to their new colours.
  for (const animation of document.getAnimations()) if (animation instanceof CSSTransition) animation.finish();
}

function subscribe(listener: () => void): () => void {
  const controller = new AbortController();
  addEventListener('storage', ({ key }) => (key === 'theme' ? listener() : undefined), controller);
  matchMedia('(prefers-color-scheme: dark)').addEventListener('change', listener, controller);
  return () => controller.abort();
}

export function setTheme(theme: string): void {
  applyTheme(theme);
  dispatchEvent(new StorageEvent('storage', { key: 'theme' }));
}

export const useTheme = (): string | undefined => useSyncExternalStore(subscribe, () => document.documentElement.dataset['theme']);

/** Applies the theme, and follows the system and other tabs. */
export function ThemeScript({ nonce }: { readonly nonce: string }): ReactElement {
  useEffect(() => {
    applyTheme();
    return subscribe(() => applyTheme());
  }, []);
  return <script nonce={nonce} suppressHydrationWarning>{`(${String(applyTheme)})()`}</script>;
}
