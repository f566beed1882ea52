import { QueryClient } from '@tanstack/react-query';
import { expect, test, vi } from 'vitest';
import type { ConsoleEvent } from '../../../lib/client/console-events.ts';
import type { CoreClient } from '../../../lib/client/core-client.ts';
import { keys } from '../queries/keys.ts';
import { catchUp } from './catch-up.ts';
import { type LiveHooks, type LiveListener, LiveStream } from './live-stream.ts';

const at = (index: number): string => `0123abcd.89abcdef/5:${index}`;
const event = (name: string, id: string | null): ConsoleEvent => ({ type: 'event', event: name, id, data: { changes: [] } });

/** Creates a tab of a browser. If it holds the stream, the stream contains the given events and then stays open. */
function tab(streamed: readonly ConsoleEvent[], signal: AbortSignal) {
  const hooks = { onStart: vi.fn<LiveHooks['onStart']>(), onGap: vi.fn<LiveHooks['onGap']>(), onEvent: vi.fn<LiveListener>() };
  async function* events(): AsyncGenerator<ConsoleEvent> {
    yield* streamed;
    await new Promise((resolve) => {
      signal.addEventListener('abort', resolve, { once: true });
    });
  }
  const stream = new LiveStream({ events } as unknown as CoreClient, 'tabs-of-a-test', null, 0, hooks);
  stream.listen(hooks.onEvent);
  return { hooks, stream, ended: stream.run(signal, 'ana') };
}

test('every tab is notified once of the version from which it receives all changes', async () => {
  const ending = new AbortController();
  const first = tab([{ type: 'connected', endpoint: '' }, event('bookmark', at(7)), event('change', at(9))], ending.signal);
  await vi.waitFor(() => expect(first.hooks.onEvent).toHaveBeenCalledTimes(2));
  const second = tab([], ending.signal);
  await vi.waitFor(() => expect(second.stream.state().connection).toBe('live'));
  await vi.waitFor(() => expect(second.hooks.onStart.mock.calls).toEqual([[at(9)]]));
  expect(first.hooks.onStart.mock.calls).toEqual([[at(7)]]);
  expect(first.hooks.onGap).not.toHaveBeenCalled();
  ending.abort();
  await Promise.all([first.ended, second.ended]);
});

test('a new connection, as when another tab takes over, names its start again', async () => {
  const ending = new AbortController();
  const connected = { type: 'connected', endpoint: '' } as const;
  const { hooks, ended } = tab(
    [connected, event('bookmark', at(7)), event('bookmark', at(8)), connected, event('bookmark', at(9))],
    ending.signal,
  );
  await vi.waitFor(() => expect(hooks.onStart.mock.calls).toEqual([[at(7)], [at(9)]]));
  ending.abort();
  await ended;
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
  expect(stale()).toEqual([old, keys.latest()]);
});
