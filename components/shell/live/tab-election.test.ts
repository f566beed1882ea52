import { afterEach, expect, test, vi } from 'vitest';
import { runInElectedTab } from './tab-election.ts';

/** Tabs of a browser without locks. Each can be closed. */
class Tabs {
  readonly holding = new Set<number>();
  readonly #ends: AbortController[] = [];
  readonly #runs: Promise<void>[] = [];

  open(name: string): number {
    const tab = this.#ends.length;
    const end = new AbortController();
    this.#ends.push(end);
    const hold = async (signal: AbortSignal): Promise<void> => {
      this.holding.add(tab);
      await new Promise((resolve) => {
        signal.addEventListener('abort', resolve, { once: true });
      });
      this.holding.delete(tab);
    };
    this.#runs.push(runInElectedTab(name, end.signal, hold, { locks: undefined, responseMs: 40, checkMs: 100 }));
    return tab;
  }

  close(tab: number): void {
    this.#ends[tab]?.abort();
  }

  async closeAll(): Promise<void> {
    for (const end of this.#ends) end.abort();
    await Promise.all(this.#runs);
  }
}

let tabs = new Tabs();
afterEach(async () => {
  await tabs.closeAll();
  tabs = new Tabs();
});

test('is done by one of six tabs, and by the next when that is closed', async () => {
  vi.stubGlobal('navigator', {});
  for (let tab = 0; tab < 6; tab += 1) tabs.open('stream');
  await vi.waitFor(() => expect(tabs.holding.size).toBe(1));
  const [first = 0] = tabs.holding;
  tabs.close(first);
  await vi.waitFor(() => expect([...tabs.holding]).toEqual([expect.not.toBeOneOf([first])]));
});

test('is not taken from the tab that does it by one that comes later', async () => {
  vi.stubGlobal('navigator', {});
  const first = tabs.open('stream');
  await vi.waitFor(() => expect([...tabs.holding]).toEqual([first]));
  for (let tab = 0; tab < 4; tab += 1) tabs.open('stream');
  const other = tabs.open('another');
  await vi.waitFor(() => expect([...tabs.holding]).toEqual([first, other]));
});

test("uses the browser's locks where they are available", async () => {
  const requested: string[] = [];
  const locks = { request: (name: string) => Promise.resolve(requested.push(name)) };
  await runInElectedTab('stream', new AbortController().signal, () => Promise.resolve(), { locks });
  expect(requested).toEqual(['stream']);
});
