import { expect, onTestFinished, test, vi } from 'vitest';
import { PermitAgent } from './agent.ts';

test('names the namespaces of an instance that begins and stops to wait', async () => {
  const stopping = new AbortController();
  const changed: (readonly string[])[] = [];
  const agent = new PermitAgent({
    id: 'n1',
    hasLeader: () => true,
    monotonicMs: () => 0,
    openMax: 10,
    stopping: stopping.signal,
    send: ({ asks }) => Promise.resolve({ epoch: 'e', verdicts: asks.map(([id]) => [id, 'granted']) }),
    onChange: (namespaces) => void changed.push(namespaces),
  });
  const layers = ['shop/prod', 'shared/prod'];
  await agent.request({
    switchRequest: {
      instance: 'i',
      name: 'web-1',
      callerId: 'k',
      service: 'web',
      values: 'new',
      claims: [],
      status: 'waiting',
      sequence: 1,
      layers,
    },
    waitMs: 60_000,
    signal: stopping.signal,
    returning: [],
    subject: '',
    claims: () => Promise.resolve([]),
  });
  stopping.abort();
  expect(changed).toEqual([layers, layers]);
});

// A coordinator of 0.10.0 may respond with `held`.
test.each(['waiting', 'held'] as const)('a %s instance is listed between two requests, until the next one is overdue', async (verdict) => {
  vi.useFakeTimers();
  const stopping = new AbortController();
  onTestFinished(() => {
    stopping.abort();
    vi.useRealTimers();
  });
  const agent = new PermitAgent({
    id: 'n1',
    hasLeader: () => true,
    monotonicMs: () => 0,
    openMax: 10,
    stopping: stopping.signal,
    send: ({ asks }) => Promise.resolve({ epoch: 'e', verdicts: asks.map(([id]) => [id, verdict]) }),
    onChange: () => undefined,
  });
  const instance = { instance: 'i', name: 'web-1', callerId: 'k', service: 'web', layers: [] };
  const switchRequest = { ...instance, values: 'new', claims: [], status: 'waiting', sequence: 1 } as const;
  const claims = () => Promise.resolve([]);
  const state = agent.request({ switchRequest, waitMs: 300, signal: stopping.signal, returning: [], subject: '', claims });
  await vi.advanceTimersByTimeAsync(300);
  expect([await state, agent.waiting.length]).toEqual(['waiting', 1]);
  await vi.advanceTimersByTimeAsync(1000);
  expect(agent.waiting).toEqual([]);
});
