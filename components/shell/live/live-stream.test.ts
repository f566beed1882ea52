import { QueryClient } from '@tanstack/react-query';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { ConsoleEvent } from '../../../lib/client/console-events.ts';
import type { CoreClient } from '../../../lib/client/core-client.ts';
import { linkedSignal } from '../../../lib/kernel/on-abort.ts';
import { keys } from '../queries/keys.ts';
import { statusOf } from '../testing/status-fixture.ts';
import { catchUp } from './catch-up.ts';
import { type LiveHooks, type LiveListener, LiveStream } from './live-stream.ts';
import { stalenessOf } from './staleness.ts';

const at = (index: number): string => `0123abcd.89abcdef/5:${index}`;
const event = (name: string, id: string | null): ConsoleEvent => ({ type: 'event', event: name, id, data: { changes: [] } });

const connected = { type: 'connected', endpoint: '' } as const;
const status: ConsoleEvent = { type: 'event', event: 'cluster', id: null, data: statusOf({ commit: 9, leader: 'n1', replicas: [] }) };

/** The channel between the tabs, on the test's clock. */
class Channel extends EventTarget {
  static all: Channel[] = [];
  /** Whether its tab is cut off from the others, as when it is suspended. */
  isCut = false;

  constructor() {
    super();
    Channel.all.push(this);
  }

  postMessage(data: unknown): void {
    const receivers = Channel.all.filter((other) => other !== this && !other.isCut && !this.isCut);
    for (const other of receivers) queueMicrotask(() => other.dispatchEvent(new MessageEvent('message', { data })));
  }

  close(): void {
    this.isCut = true;
  }
}

/** One lock of a browser. */
class Locks {
  #holder: object | null = null;
  #waiting: { readonly grant: () => void; readonly signal: AbortSignal | undefined }[] = [];

  async request(_name: string, { steal, signal }: LockOptions, work: () => Promise<void>): Promise<void> {
    if (this.#holder !== null && steal !== true) await new Promise<void>((grant) => void this.#waiting.push({ grant, signal }));
    const holder = {};
    this.#holder = holder;
    await work();
    if (this.#holder !== holder) return;
    this.#holder = null;
    this.#waiting = this.#waiting.filter((one) => one.signal?.aborted !== true);
    this.#waiting.shift()?.grant();
  }
}

let ending = new AbortController();
beforeEach(() => {
  [ending, Channel.all] = [new AbortController(), []];
  vi.useFakeTimers();
  vi.stubGlobal('navigator', {});
  vi.stubGlobal('BroadcastChannel', Channel);
});
afterEach(() => {
  ending.abort();
  vi.useRealTimers();
  vi.unstubAllGlobals();
});

/** Opens a tab of a browser, and lets a second pass. If it holds the stream, the stream contains the given events and then stays open. */
async function tab(streamed: readonly ConsoleEvent[], actor = 'ana') {
  const connections: AbortSignal[] = [];
  const hooks = { onStart: vi.fn<LiveHooks['onStart']>(), onGap: vi.fn<LiveHooks['onGap']>(), onEvent: vi.fn<LiveListener>() };
  async function* events({ signal }: { readonly signal: AbortSignal }): AsyncGenerator<ConsoleEvent> {
    connections.push(signal);
    yield* streamed;
    await new Promise((resolve) => {
      signal.addEventListener('abort', resolve, { once: true });
    });
  }
  const stream = new LiveStream({ events } as unknown as CoreClient, 'tabs-of-a-test', null, 0, hooks);
  stream.listen(hooks.onEvent);
  const closing = linkedSignal(ending.signal);
  stream.run(closing.signal, actor);
  const channel = Channel.all.at(-1)!;
  await vi.advanceTimersByTimeAsync(1000);
  const warning = (): string | undefined => stalenessOf(stream.state(), Date.now())?.cause;
  return { hooks, stream, channel, warning, close: () => closing.abort(), areOpen: () => connections.map(({ aborted }) => !aborted) };
}

test('every tab is notified once of the version from which it receives all changes', async () => {
  const first = await tab([connected, event('bookmark', at(7)), event('change', at(9))]);
  const second = await tab([]);
  expect(second.stream.state().connection).toBe('live');
  expect([first.hooks.onStart.mock.calls, second.hooks.onStart.mock.calls]).toEqual([[[at(7)]], [[at(9)]]]);
  expect([first.hooks.onGap.mock.calls, second.hooks.onGap.mock.calls, second.areOpen()]).toEqual([[], [], []]);
});

test('a new connection names its start again', async () => {
  const { hooks } = await tab([connected, event('bookmark', at(7)), event('bookmark', at(8)), connected, event('bookmark', at(9))]);
  expect(hooks.onStart.mock.calls).toEqual([[at(7)], [at(9)]]);
});

test.each(['with', 'without'])(
  '%s locks, a tab takes over from a suspended one, which gives way later, and both read again',
  async (mode) => {
    if (mode === 'with') vi.stubGlobal('navigator', { locks: new Locks() });
    const first = await tab([connected, event('bookmark', at(7)), status]);
    const second = await tab([connected, event('bookmark', at(9))]);
    first.channel.isCut = true;
    await vi.advanceTimersByTimeAsync(4500);
    expect([second.areOpen(), second.warning()]).toEqual([[true], 'gets no live updates']);
    expect(second.hooks.onGap).toHaveBeenCalledOnce();
    first.channel.isCut = false;
    await tab([]);
    expect([first.areOpen(), second.areOpen(), first.stream.state().connection]).toEqual([[false], [true], 'live']);
    expect(first.hooks.onGap).toHaveBeenCalledOnce();
  },
);

test('a tab that has missed messages is told again from which version it receives all changes', async () => {
  await tab([connected, event('bookmark', at(7))]);
  const second = await tab([]);
  second.channel.isCut = true;
  await tab([]);
  second.channel.isCut = false;
  await vi.advanceTimersByTimeAsync(2000);
  expect(second.hooks.onGap).toHaveBeenCalledOnce();
  expect(second.hooks.onStart.mock.calls).toEqual([[at(7)], [at(7)]]);
});

test('with locks, the next tab takes over at once when the holder closes, also after a takeover', async () => {
  vi.stubGlobal('navigator', { locks: new Locks() });
  const [first, second] = [await tab([connected]), await tab([connected])];
  first.channel.isCut = true;
  await vi.advanceTimersByTimeAsync(5000);
  first.channel.isCut = false;
  const third = await tab([connected]);
  second.close();
  await vi.advanceTimersByTimeAsync(0);
  expect([first.areOpen(), second.areOpen(), third.areOpen()]).toEqual([[false], [false], [true]]);
});

test('all tabs name the node if it is silent while the holder responds', async () => {
  const tabs = [await tab([connected, event('bookmark', at(7)), status]), await tab([])];
  await vi.advanceTimersByTimeAsync(20_000);
  expect(tabs.map((one) => [one.warning(), one.areOpen()])).toEqual([
    ['does not respond', [true]],
    ['does not respond', []],
  ]);
});

test('the holder connects again when a tab of another user opens', async () => {
  const first = await tab([connected, { type: 'event', event: 'access', id: null, data: { session: { actor: { id: 'ana' } } } }]);
  await tab([]);
  expect(first.areOpen()).toEqual([true]);
  await tab([], 'ben');
  expect(first.areOpen()).toEqual([false, true]);
});

test('what was read before the stream began is read again, and nothing else', () => {
  const queries = new QueryClient();
  const read = (index: number) => ({ data: {}, meta: { token: at(index) } });
  const [old, current, audit] = [keys.entry('a', 'old'), keys.namespaces(), keys.audit({})];
  queries.setQueryData(old, read(6));
  queries.setQueryData(current, { pages: [read(7)] });
  queries.setQueryData(audit, { pages: [read(6)] });
  queries.setQueryData(keys.latest(), read(6));
  const stale = (): readonly unknown[] =>
    queries
      .getQueryCache()
      .findAll({ predicate: ({ state }) => state.isInvalidated })
      .map(({ queryKey }) => queryKey);
  void catchUp(queries, at(6));
  expect(stale()).toEqual([]);
  void catchUp(queries, at(7));
  expect(stale()).toEqual([old, audit, keys.latest()]);
});
