import { expect, test } from 'vitest';
import { formatToken } from '../../../lib/contract/token.ts';
import { Subscribers } from './subscribers.ts';

test('a subscriber is counted once, by what its furthest stream was sent, and forgotten some time after it has disconnected', () => {
  let now = 0;
  const readers = new Subscribers({ monotonicMs: () => now, wallMs: () => now }, 'n');
  const first = readers.follow('shop/1', { namespace: 'shop', subtree: false });
  const second = readers.follow('shop/1', { namespace: null, subtree: true });
  first.sent('1:4');
  second.sent('1:5');
  readers.report('shop/1', 'shop', '1:3');
  const known = (namespace: string): unknown =>
    readers.followersOf(namespace).map(({ name, told, has }) => [name, formatToken(told), formatToken(has)]);
  expect([known('shop'), known('shop/prod'), known('other')]).toEqual([
    [['shop/1', '1:5', '1:3']],
    [['shop/1', '1:5', '0:0']],
    [['shop/1', '1:5', '0:0']],
  ]);
  const before = readers.revision;
  expect(readers.revision).toBe(before);
  first.sent('1:7');
  expect(readers.revision).not.toBe(before);
  first.end();
  second.end();
  now = 29_999;
  expect(known('shop')).toHaveLength(1);
  now = 30_001;
  expect(known('shop')).toEqual([]);
});
