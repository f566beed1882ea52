import { expect, test } from 'vitest';
import type { FetchInit } from '../../lib/client/transport/fetch.ts';
import { forwardingReads } from './forward-reads.ts';

/** Sends one read to a node with these responses. @returns the final status, and the wait of each request */
async function read(statuses: readonly number[], given: Record<string, string> = {}): Promise<readonly unknown[]> {
  const waits: (string | undefined)[] = [];
  const send = forwardingReads(async (_, { headers }) => {
    waits.push(headers['x-confman-max-wait']);
    return new Response('{}', { status: statuses[waits.length - 1] ?? 500 });
  });
  const headers: Record<string, string> = { accept: 'application/json', 'x-confman-min-version': '1:9', ...given };
  return [(await send('http://node/api/v1/policies', { headers } as FetchInit)).status, waits];
}

test('a read gets the short wait, unless the user has chosen one', async () => {
  expect(await read([200])).toEqual([200, ['250ms']]);
  expect(await read([200], { 'x-confman-max-wait': '20ms' })).toEqual([200, ['20ms']]);
});

test('a refused key is not sent again', async () => {
  expect(await read([401, 200])).toEqual([401, ['250ms']]);
});
