import { MessageChannel, receiveMessageOnPort } from 'node:worker_threads';
import { expect, test, vi } from 'vitest';
import type { RelayRequest } from '../../engine/types.ts';
import { relayTo } from '../relay.ts';
import { EngineHost, type EngineHostOptions } from './engine-host.ts';

const request: RelayRequest = { method: 'GET', url: '/', headers: {}, body: null, principal: '{}' };

function host(services: object = {}): EngineHost {
  return new EngineHost({
    nodeId: 'n1',
    runtime: { monotonicMs: () => 0, wallMs: () => 0, random: () => 0, defer: setImmediate, after: () => () => undefined },
    lab: false,
    hasOneGroup: false,
    staleAfterMs: 1,
    waitersMax: 1,
    services,
    backups: { end: () => undefined },
  } as unknown as EngineHostOptions);
}

test('fails requests to an exited thread at once, uses another thread from then on, and reuses its slot', async () => {
  const engines = host();
  const [main, web] = [new MessageChannel(), new MessageChannel()];
  const received: string[] = [];
  for (const [name, { port1, port2 }] of Object.entries({ main, web })) {
    port2.on('message', (messages: readonly { readonly type: string }[]) => {
      for (const { type } of messages) if (type === 'relay') received.push(name);
    });
    expect(engines.connect(port1).client).toBe(name === 'main' ? 0 : 1);
    port2.postMessage([{ type: 'serve-relays' }]);
  }
  // Until the thread serves relays, a relayed request is refused at once. Such responses are skipped.
  let waiting: Promise<unknown> = Promise.resolve(null);
  await vi.waitFor(async () => {
    const relay = relayTo(
      { self: 'n1', members: [], transport: null as never, server: async (one) => engines.serveRelay(one) },
      'n1',
      request,
      0,
    );
    await new Promise((resolve) => setImmediate(resolve));
    expect(received).toContain('web');
    waiting = relay;
  });
  web.port2.close();
  // The thread may have written before it ended.
  expect(await waiting).toEqual({ kind: 'timeout' });
  received.length = 0;
  const last = engines.serveRelay(request);
  await vi.waitFor(() => expect(received).toEqual(['main']));
  expect(engines.connect(new MessageChannel().port1).client).toBe(1);
  main.port2.close();
  await expect(last).rejects.toThrow('has not responded');
});

test('a thread that waits for no index is notified only of commands other than plain writes, and only at the leader', () => {
  const view = { term: 1, commitIndex: 9, appliedIndex: 0, commonIndex: 0, role: 'leader', level: 1, leader: null, contactMs: null };
  const engines = host({ view: () => view });
  const { port1, port2 } = new MessageChannel();
  engines.connect(port1);
  const publish = (changes: Partial<typeof view>): unknown => {
    Object.assign(view, changes);
    engines.publish('default');
    return receiveMessageOnPort(port2)?.message;
  };
  publish({});
  expect(publish({ appliedIndex: 1, commonIndex: 1 })).toEqual([{ type: 'common-applied', group: 'default' }]);
  expect(publish({ appliedIndex: 2 })).toBeUndefined();
  expect(publish({ appliedIndex: 3, commonIndex: 3, role: 'follower' })).toBeUndefined();
  port2.close();
});
