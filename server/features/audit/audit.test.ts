import { expect, test } from 'vitest';
import { shardsFixture } from '../shards/testing/shards-fixture.ts';

const fixture = shardsFixture();

test('an export that a lagging node forwards has all its pages', async () => {
  const { api, apis } = fixture();
  apis.cluster.leader = 'n2';
  apis.cluster.engine('n1').pauseApply(true);
  const operations = Array.from({ length: 600 }, (_, at) => ({ op: 'put', key: `k${at}`, value: 'v' }));
  const { token } = await api.post('/api/v1/namespaces/shop/batch', { operations });
  const lagging = { 'x-confman-min-version': token, 'x-confman-on-timeout': 'forward', 'x-confman-max-wait': '1ms' };
  const { text } = await api.get('/api/v1/audit?action=config.created', { headers: { ...lagging, accept: 'application/x-ndjson' } });
  expect(text.trimEnd().split('\n')).toHaveLength(600);
});

test('a change of routes names the prefixes that it changes', async () => {
  await fixture().group('g');
  for (const prefix of ['shop', 'pay']) await fixture().routed(prefix, 'g');
  const { json } = await fixture().api.get('/api/v1/audit?action=routes.changed');
  expect(json).toMatchObject({
    items: [{ subject: 'pay', message: expect.stringMatching(/^pay: epoch/) as unknown }, { subject: 'shop' }],
  });
});
