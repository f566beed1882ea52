import { expect, test } from 'vitest';
import { BATCH_OPERATIONS_MAX } from '../../../lib/contract/batch-limits.ts';
import { KEY_CHARS_MAX } from '../../../lib/contract/names.ts';
import type { SuiteResponse } from '../../http/testing/suite-api.ts';
import { put } from '../change-requests/testing/review-fixture.ts';
import { entry, shardsFixture } from './testing/shards-fixture.ts';

const current = shardsFixture(() => ({ nodes: ['n1'] }));

test('the largest batch of the longest keys is replayed after its namespace has moved', async () => {
  const fixture = current();
  const { api } = fixture;
  // Each of these characters has four bytes.
  const keyAt = (at: number): string => String.fromCodePoint(0x2_00_00 + at).repeat(KEY_CHARS_MAX);
  const operations = Array.from({ length: BATCH_OPERATIONS_MAX }, (_, at) => put(keyAt(at), 'first'));
  const send = async (): Promise<SuiteResponse> =>
    api.post('/api/v1/namespaces/shop/batch', { operations }, { headers: { 'idempotency-key': 'largest-batch' } });
  const first = await send();
  expect(first.status, first.text.slice(0, 500)).toBe(200);
  await fixture.group('other');
  await fixture.routed('shop', 'other');
  const later = await api.put(entry('shop', keyAt(0)), { value: 'later' });
  expect(later.version).toContain('other');

  const replay = await send();
  expect([replay.status, replay.headers.get('idempotent-replayed')]).toEqual([200, 'true']);
  // After a move, a version also has the position of the registry.
  expect(replay.version.split(',')).toContain(first.version);
  expect(replay.json).toEqual(first.json);
  expect((await api.get(entry('shop', keyAt(0)))).json).toMatchObject({ value: 'later', revision: 2 });
});
