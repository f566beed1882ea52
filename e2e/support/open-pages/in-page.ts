/** Functions that run in the browser. Each is sent as text, so it uses nothing else of this file. */
import type { QueryClient } from '@tanstack/react-query';
import type { LiveMessage } from '../../../components/shell/live/live-stream.ts';
import type { Envelope } from '../../../components/shell/live/tab-election.ts';

interface Held {
  runPolls?: () => void;
  receivesStatuses?: boolean;
}

/**
 * Makes polls, clocks and the cluster's status, which comes every second, wait for `runPolls`. So the test does not wait for them, and an
 * idle page costs nothing, however long a slow machine needs. The tab that holds the event stream gets every status.
 */
export function holdPolls(): void {
  const held = window as Held;
  const polls = new Map<number, () => void>();
  const [start, stop] = [window.setInterval.bind(window), window.clearInterval.bind(window)];
  const setInterval = (run: () => void, ms: number): number => {
    const id = start(run, ms >= 1000 ? 2 ** 30 : ms);
    if (ms >= 1000) polls.set(id, run);
    return id;
  };
  const clearInterval = (id: number): void => {
    polls.delete(id);
    stop(id);
  };
  Object.assign(window, { setInterval, clearInterval });

  let [lacksStatus, isDue] = [false, false];
  const run = (): void => {
    [lacksStatus, isDue] = [false, false];
    for (const poll of Array.from(polls.values())) poll();
  };
  // A clock that ticks before the next status would find the stream silent.
  held.runPolls = () => (lacksStatus && !isDue ? void (isDue = true) : run());
  window.BroadcastChannel = class extends BroadcastChannel {
    constructor(name: string) {
      super(name);
      this.addEventListener('message', ({ data }: MessageEvent<Envelope<LiveMessage>>) => {
        if (data.type !== 'held' || data.message?.type !== 'event' || data.message.event !== 'cluster') return;
        lacksStatus = !isDue && held.receivesStatuses !== true;
        if (lacksStatus) Object.assign(data, { message: undefined });
        if (isDue) setTimeout(run);
      });
    }
  };
}

export function runPolls(): void {
  (window as Held).runPolls?.();
}

/** Exempts a tab from holding back statuses. */
export function receiveStatuses(): void {
  (window as Held).receivesStatuses = true;
}

export interface Shown {
  /** What a user can read, with the contents and states of controls. */
  readonly lines: readonly string[];
  /** Whether the page says that it is out of date. */
  readonly isOutOfDate: boolean;
}

/** Reads a page, and then takes its offer of newer data if `acceptsOffer` is set. */
export function read({ selector, acceptsOffer }: { readonly selector: string; readonly acceptsOffer: boolean }): Shown {
  const ignored = 'time, script, style, [data-version], [aria-label="Cluster status"]';
  const lines: string[] = [];
  const visit = (node: Element): void => {
    if (node.matches(ignored)) return;
    if (!node.checkVisibility({ visibilityProperty: true }) && getComputedStyle(node).display !== 'contents') return;
    lines.push(node.getAttribute('aria-label') ?? '');
    if (node.matches(':disabled, [readonly], [aria-disabled=true], [aria-readonly=true]')) lines.push('(locked)');
    if (node.matches(':checked, [aria-checked=true]')) lines.push('(checked)');
    if (node instanceof HTMLInputElement || node instanceof HTMLTextAreaElement) lines.push(node.value);
    // React splits a sentence into several nodes, and differently on the server.
    let text = '';
    for (const child of node.childNodes) {
      if (child instanceof Text) text += child.data;
      else if (child instanceof Element) {
        lines.push(text.trim());
        text = '';
        visit(child);
      }
    }
    lines.push(text.trim());
  };
  for (const root of document.querySelectorAll(selector)) visit(root);
  const marks = [...document.querySelectorAll<HTMLElement>('[data-testid=out-of-date]')];
  if (acceptsOffer) for (const mark of marks) (mark.querySelector('button') ?? mark).click();
  // An editor shows what has changed since it was opened, which a fresh load cannot know.
  for (const button of document.querySelectorAll<HTMLElement>('main button:not([aria-label])'))
    if (button.textContent === 'Dismiss') button.click();
  return { lines: lines.filter((line) => line !== ''), isOutOfDate: marks.length > 0 };
}

interface Fiber {
  readonly return: Fiber | null;
  readonly memoizedProps?: { readonly client?: Partial<QueryClient> } | null;
}

/**
 * Works on the query cache. With a path, it empties the cache and goes there. Without one, it repeats all reads of the page, which shows the
 * test those that the server made for its render.
 */
export async function readAgain(path: string | null): Promise<void> {
  const content = document.querySelector('#content') ?? {};
  let fiber = Object.entries(content).find(([name]) => name.startsWith('__reactFiber'))?.[1] as Fiber | null | undefined;
  while (fiber && fiber.memoizedProps?.client?.getQueryCache === undefined) fiber = fiber.return;
  const cache = fiber?.memoizedProps?.client?.getQueryCache?.();
  if (cache === undefined) throw new Error('the page has no query cache');
  if (path === null) {
    await Promise.allSettled(cache.findAll({ type: 'active' }).map(async (query) => query.fetch()));
    return;
  }
  cache.clear();
  (window as unknown as { readonly next: { readonly router: { replace: (path: string) => void } } }).next.router.replace(path);
}

/** Saves the time of painting. The layout stays the same. */
export function skipPainting(): void {
  const sheet = new CSSStyleSheet();
  sheet.replaceSync('body { opacity: 0 } * { animation: none !important; transition: none !important }');
  document.adoptedStyleSheets = [sheet];
}
