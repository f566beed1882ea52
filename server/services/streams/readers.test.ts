import { expect, test } from 'vitest';
import { formatToken } from '../../../lib/contract/token.ts';
import { Readers } from './readers.ts';
import type { StreamEvent } from './stream-event.ts';

async function* events(...ids: readonly string[]): AsyncGenerator<StreamEvent> {
  for (const id of ids) yield { event: 'change', id, data: null };
}

test('a reader is counted once, by what its furthest stream was told, and forgotten some time after it has gone', async () => {
  let now = 0;
  const readers = new Readers({ tickMs: () => now, nowMs: () => now }, 'n');
  const first = readers.follow('shop/1', { namespace: 'shop', subtree: false }, events('1:4', '1:7'));
  const second = readers.follow('shop/1', { namespace: null, subtree: true }, events('1:5'));
  await first.next();
  await second.next();
  readers.report('shop/1', 'shop', '1:3');
  const known = (namespace: string): unknown =>
    readers.of(namespace).map(({ name, told, has }) => [name, formatToken(told), formatToken(has)]);
  expect([known('shop'), known('shop/prod'), known('other')]).toEqual([
    [['shop/1', '1:5', '1:3']],
    [['shop/1', '1:5', '0:0']],
    [['shop/1', '1:5', '0:0']],
  ]);
  const before = readers.revision;
  expect(readers.revision).toBe(before);
  await first.next();
  expect(readers.revision).not.toBe(before);
  await first.return(undefined);
  await second.return(undefined);
  now = 29_999;
  expect(known('shop')).toHaveLength(1);
  now = 30_001;
  expect(known('shop')).toEqual([]);
});
