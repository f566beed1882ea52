import { type ComponentType, type LazyExoticComponent, lazy } from 'react';
import { reportMissing } from './missing-parts.ts';

/** Pause between two attempts to load a part. */
const PAUSE_MS = 2_000;

export type LazyPart<P extends object> = LazyExoticComponent<ComponentType<P>> & {
  /** Loads the part in advance, so that it is available even if the node cannot be reached later. */
  readonly preload: () => void;
};

/**
 * Creates a part of a page that is loaded when it is first shown. If that fails, the page says so, and loading is tried until it succeeds,
 * because a page with unsaved text must not break.
 */
export function lazyPart<P extends object>(load: () => Promise<ComponentType<P>>): LazyPart<P> {
  return partOf(load, reportMissing);
}

/** Creates a part that the page does not need. A failure to load it is not reported. */
export function optionalPart<P extends object>(load: () => Promise<ComponentType<P>>): LazyPart<P> {
  return partOf(load, () => () => undefined);
}

function partOf<P extends object>(load: () => Promise<ComponentType<P>>, report: typeof reportMissing): LazyPart<P> {
  const part = lazy(async () => ({ default: await loadWithRetry(load, report) }));
  return Object.assign(part, { preload: () => void load().catch(() => undefined) });
}

/** Loads code that no first load needs, however many attempts that takes. */
export async function loadQuietly<T>(load: () => Promise<T>): Promise<T> {
  return loadWithRetry(load, () => () => undefined);
}

/** Loads a part, however many attempts that takes. Each one begins after a pause, or when the user asks for it. */
export async function loadWithRetry<T>(load: () => Promise<T>, report: typeof reportMissing): Promise<T> {
  let retryNow = (): void => undefined;
  let clearReport: (() => void) | null = null;
  for (;;) {
    try {
      const loaded = await load();
      clearReport?.();
      return loaded;
    } catch {
      clearReport ??= report(() => retryNow());
      await new Promise<void>((resolve) => {
        const timer = setTimeout(resolve, PAUSE_MS);
        retryNow = () => {
          clearTimeout(timer);
          resolve();
        };
      });
    }
  }
}
