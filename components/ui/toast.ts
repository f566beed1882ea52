/** A short message that disappears by itself, for example after copying. Important messages are notices, which stay on the page. */
export interface Toast {
  readonly title: string;
  readonly detail?: string | undefined;
  readonly variant?: 'ok' | 'bad' | undefined;
  /** Button of the toast, which then stays longer. */
  readonly action?: { readonly label: string; readonly run: () => void } | undefined;
}

type Listener = (toast: Toast) => void;

const queuedToasts: Toast[] = [];
let listener: Listener | null = null;

/** Shows a toast for a few seconds, and announces it to screen readers. */
export function toast(message: Toast): void {
  if (listener === null) queuedToasts.push(message);
  else listener(message);
}

/** Passes all toasts to a listener, including those from before it started to listen. Only the single host of a page uses this. */
export function listenToToasts(next: Listener): () => void {
  listener = next;
  for (const message of queuedToasts.splice(0)) next(message);
  return () => {
    if (listener === next) listener = null;
  };
}
