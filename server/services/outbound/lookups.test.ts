import { setImmediate as turn } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { type Addresses, Lookups } from './lookups.ts';

const FOUND = [{ address: '192.0.2.1', family: 4 }];

test('hosts whose DNS hangs take one lookup at a time, and hold up neither addresses nor health checks', async () => {
  const started = new Map<string, { resolve: (found: Addresses) => void; reject: (error: Error) => void }>();
  const calls: string[] = [];
  const lookups = new Lookups((host) => {
    calls.push(host);
    return new Promise((resolve, reject) => {
      started.set(host, { resolve, reject });
    });
  });
  const [ended, open] = [new AbortController(), new AbortController()];
  const resolve = (host: string, { signal }: AbortController): Promise<unknown> =>
    lookups.resolveQueued(host, signal).catch(() => 'failed');
  const results = [resolve('a.test', ended), resolve('b.test', ended), resolve('c.test', ended), resolve('c.test', open)];
  await turn();
  ended.abort();
  results.push(resolve('a.test', open));
  expect(await resolve('192.0.2.1', open)).toEqual(FOUND);
  void lookups.resolveNow('health.test');
  await turn();
  expect(calls).toEqual(['a.test', 'health.test']);

  started.get('a.test')?.reject(new Error('timed out'));
  await turn();
  started.get('c.test')?.resolve(FOUND);
  expect(await Promise.all(results)).toEqual(['failed', 'failed', FOUND, FOUND, 'failed']);
  void resolve('a.test', open);
  await turn();
  expect(calls).toEqual(['a.test', 'health.test', 'c.test', 'a.test']);
});
