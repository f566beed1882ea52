/** Puts a DOM into the process, in which the API runs too. It is loaded before React, Base UI and Testing Library, which look for one. */
import '@testing-library/jest-dom/vitest';
import { GlobalWindow } from 'happy-dom';
import { populateGlobal } from 'vitest/runtime';

/** The API needs Node's own versions of these. */
const OF_NODE = /^(?:Abort(?:Controller|Signal)|Blob|DOMException|File|Headers|MessagePort|Request|Response|URL|URLSearchParams|fetch)$/;

const VIEWPORT = { width: 1280, height: 720 };

/** Reports each element as visible. The observer of happy-dom reports nothing. */
class AlwaysInView {
  readonly #report: (entries: readonly Partial<IntersectionObserverEntry>[]) => void;

  constructor(report: (entries: readonly Partial<IntersectionObserverEntry>[]) => void) {
    this.#report = report;
  }

  observe(target: Element): void {
    queueMicrotask(() => this.#report([{ target, isIntersecting: true }]));
  }

  disconnect(): void {}
}

/** Browsers report a change of the selection in a later task. happy-dom does so at once, in the middle of an update of CodeMirror. */
function queueSelectionChanges(): void {
  const dispatch = document.dispatchEvent.bind(document);
  document.dispatchEvent = (event) => {
    if (event.type !== 'selectionchange' || event.eventPhase !== Event.NONE) return dispatch(event);
    setImmediate(() => dispatch(event));
    return true;
  };
}

// Files that share a process run this again.
if (!('document' in globalThis)) {
  const settings = { navigation: { disableMainFrameNavigation: true }, errorCapture: 'disabled' } as never;
  const window = new GlobalWindow({ url: 'http://127.0.0.1/', ...VIEWPORT, console, settings });
  const { originals } = populateGlobal(globalThis, window, { bindFunctions: true });
  for (const [name, original] of originals) if (OF_NODE.test(String(name))) Reflect.set(globalThis, name, original);
  // Nothing has a size here, but a long list renders only the rows that fit.
  Object.defineProperty(HTMLElement.prototype, 'clientHeight', { get: () => VIEWPORT.height });
  // Role queries, Base UI and CodeMirror ask for styles all the time, and happy-dom is slow to compute them.
  globalThis.getComputedStyle = (element) => (element as HTMLElement).style;
  Reflect.set(globalThis, 'IntersectionObserver', AlwaysInView);
  queueSelectionChanges();
  // There is one tab, so it gets every lock at once.
  const request = async (_name: string, _options: object, work: () => Promise<void>): Promise<void> => work();
  Object.defineProperty(navigator, 'locks', { value: { request } });
}
