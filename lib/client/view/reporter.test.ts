import { expect, onTestFinished, test } from 'vitest';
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
