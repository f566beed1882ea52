import { expect, onTestFinished, test, vi } from 'vitest';
import { ScriptedServer, problem } from '../testing/scripted-server.ts';
import { Exchange } from '../transport/exchange.ts';
import { Reporter } from './reporter.ts';
import type { NamespaceState } from './state.ts';

test('a report that is too large is sent again with the oldest version in use alone', async () => {
  const server = await ScriptedServer.start(() => problem('body-too-large'));
  const reporter = new Reporter({
    exchange: new Exchange({ endpoints: [server.url] }),
    state: { head: { namespace: 'shop' } } as NamespaceState,
    prefix: undefined,
    closed: new AbortController().signal,
  });
  onTestFinished(async () => {
    reporter.stop();
    await server.stop();
  });
  reporter.report({ version: '1:2', keys: ['a', 'b'], pinned: { version: '1:1', keys: ['b'] } });
  await expect.poll(() => server.requests[1]?.body, { timeout: 20_000 }).toBe('{"namespace":"shop","version":"1:1"}');
});

test('a report waits for the one before it, so that an older state never arrives last', async () => {
  const sent: unknown[] = [];
  const responses: (() => void)[] = [];
  const exchange = new Exchange({ endpoints: ['http://127.0.0.1:1'] });
  vi.spyOn(exchange, 'call').mockImplementation(async ({ body }) => {
    sent.push((body as { version: string }).version);
    return new Promise((resolve) => responses.push(() => resolve({} as never)));
  });
  const state = { head: { namespace: 'shop' } } as NamespaceState;
  const reporter = new Reporter({ exchange, state, prefix: undefined, closed: new AbortController().signal });
  onTestFinished(() => reporter.stop());
  for (const version of ['1:1', '1:2', '1:3']) reporter.report({ version });
  expect(sent).toEqual(['1:1']);
  responses[0]?.();
  await expect.poll(() => sent).toEqual(['1:1', '1:3']);
});
