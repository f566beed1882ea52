import { expect, test } from 'vitest';
import type { FetchAnswer, FetchInit } from '../../../lib/client/fetch.ts';
import { sharingWaits } from './shared-wait.ts';

function lagging() {
  const sent: string[] = [];
  const ends = new Map<string, (status: number | Error) => void>();
  const send = sharingWaits(async (url, { headers }) => {
    sent.push(`${url} ${headers['x-confman-max-wait']}`);
    const status = await new Promise<number | Error>((resolve) => {
      ends.set(url, resolve);
    });
    if (status instanceof Error) throw status;
    return { status } as FetchAnswer;
  }, 1500);
  const read = async (url: string, headers = {}) =>
    send(url, { headers: { 'x-confman-max-wait': '1500ms', ...headers } } as unknown as FetchInit).catch(() => null);
  return { sent, read, end: (url: string, status: number | Error) => ends.get(url)?.(status) };
}

test.each([
  ['times out', 503, '10ms'],
  ['is served', 200, '1500ms'],
  ['is aborted', new Error('aborted'), '1500ms'],
])('one read waits at the node, and the others follow when it %s', async (_, outcome, wait) => {
  const { sent, read, end } = lagging();
  for (const url of ['a', 'b', 'c']) void read(url);
  expect(sent).toEqual(['a 1500ms']);
  end('a', outcome);
  await expect.poll(() => sent).toEqual(['a 1500ms', `b ${wait}`, `c ${wait}`]);
  void read('d');
  expect(sent.at(-1)).toBe('d 1500ms');
});

test('a linearizable read follows with time to ask a quorum', async () => {
  const { sent, read, end } = lagging();
  for (const url of ['a', 'b']) void read(url, { 'x-confman-consistency': 'linearizable' });
  end('a', 503);
  await expect.poll(() => sent).toEqual(['a 1500ms', 'b 300ms']);
});

test.each([{ 'x-confman-max-wait': '300ms' }, { 'x-confman-on-timeout': 'forward' }])('a read with %o waits for no other', (headers) => {
  const { sent, read } = lagging();
  void read('a');
  void read('b', headers);
  expect(sent).toHaveLength(2);
});
