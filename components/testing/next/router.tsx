/** Stands in for the router of Next.js. As there, a navigation keeps the layouts that both pages have. */
import { Fragment, type ReactElement, type ReactNode, useSyncExternalStore } from 'react';
import { Redirect, renderOnServer, routeOf } from './routes.ts';

/** A rendered layout or page. It keeps its state while its key stays the same. */
interface Level {
  readonly key: string;
  readonly node: ReactNode;
}

let current: Router | null = null;

export function currentRouter(): Router {
  if (current === null) throw new Error('no page is open');
  return current;
}

// Next.js also follows the addresses that a page writes itself.
const native = { pushState: history.pushState.bind(history), replaceState: history.replaceState.bind(history) };
type HistoryMethod = keyof typeof native;
for (const method of ['pushState', 'replaceState'] as const)
  history[method] = (...entry) => {
    native[method](...entry);
    current?.followAddress();
  };
addEventListener('popstate', () => current?.followHistory());

/** The router of one document. */
export class Router {
  url = new URL(location.href);
  levels: readonly Level[] = [];
  /** Address of the latest render. A render of an earlier one is dropped. */
  #target = this.url;
  readonly #renders = new Set<Promise<void>>();
  readonly #listeners = new Set<() => void>();
  readonly #cookie: () => string;

  private constructor(cookie: () => string) {
    this.#cookie = cookie;
  }

  /** @param cookie returns the header that the browser sends */
  static start(cookie: () => string): Router {
    current = new Router(cookie);
    return current;
  }

  readonly subscribe = (listener: () => void): (() => void) => {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  };

  readonly push = (address: string): void => void this.navigate(address, 'pushState');
  readonly replace = (address: string): void => void this.navigate(address, 'replaceState');
  readonly refresh = (): void => void this.navigate(this.#target.href, 'replaceState', []);

  requestHeaders(): Headers {
    return new Headers({ cookie: this.#cookie(), 'x-confman-path': this.#target.pathname + this.#target.search });
  }

  followAddress(): void {
    if (this.url.href !== location.href) this.#show((this.#target = new URL(location.href)), this.levels);
  }

  followHistory(): void {
    if (this.url.href !== location.href) this.replace(location.href);
  }

  async navigate(address: string, method: HistoryMethod, kept = this.levels): Promise<void> {
    const render = this.#render(new URL(address, location.href), method, kept);
    this.#renders.add(render);
    await render.finally(() => this.#renders.delete(render));
  }

  /** Resolves when no render needs the API any more. */
  async stop(): Promise<void> {
    this.#target = this.url;
    await Promise.allSettled(this.#renders);
  }

  async #render(url: URL, method: HistoryMethod, kept: readonly Level[]): Promise<void> {
    this.#target = url;
    const { layouts, page, params } = routeOf(url.pathname);
    const props = { params: Promise.resolve(params), searchParams: Promise.resolve(Object.fromEntries(url.searchParams)) };
    const levels: Level[] = [];
    try {
      for (const [depth, key] of layouts.entries())
        levels.push(
          kept[depth]?.key === key ? kept[depth] : { key, node: await renderOnServer(key, { children: <Outlet depth={depth + 1} /> }) },
        );
      levels.push({ key: url.pathname, node: await renderOnServer(page, props) });
    } catch (error) {
      if (!(error instanceof Redirect)) throw error;
      if (this.#target === url) await this.#render(new URL(error.address, url), method, kept);
      return;
    }
    if (this.#target !== url) return;
    native[url.href === location.href ? 'replaceState' : method](null, '', url.href);
    this.#show(url, levels);
  }

  #show(url: URL, levels: readonly Level[]): void {
    this.url = url;
    this.levels = levels;
    for (const listener of this.#listeners) listener();
  }
}

/** Shows the layout or page at a depth of the current route. */
export function Outlet({ depth }: { readonly depth: number }): ReactElement {
  const router = currentRouter();
  const level = useSyncExternalStore(router.subscribe, () => router.levels[depth]);
  return <Fragment key={level?.key}>{level?.node}</Fragment>;
}
