/** Parts of the page that could not be loaded. The page says so as long as there is one, and can try again. */

const retries = new Set<() => void>();
const listeners = new Set<() => void>();

/**
 * Reports that a part could not be loaded.
 *
 * @param retry loads it now
 * @returns a function that takes the report back
 */
export function reportMissing(retry: () => void): () => void {
  retries.add(retry);
  notify();
  return () => {
    if (retries.delete(retry)) notify();
  };
}

export function isAnyMissing(): boolean {
  return retries.size > 0;
}

export function loadMissing(): void {
  for (const retry of retries) retry();
}

/** Calls a function whenever the result of `isAnyMissing` may have changed. */
export function listenToMissing(listener: () => void): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

function notify(): void {
  for (const listener of listeners) listener();
}
