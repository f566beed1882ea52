import { expect, test } from 'vitest';
import { STOPS_LEVEL } from '../../state/levels.ts';
import { IdentityFixture } from '../identity/testing/identity-fixture.ts';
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

test('at level 12, a change of routes has the event that nodes of that level store', async () => {
  const api = await IdentityFixture.start({}, STOPS_LEVEL);
  await api.ok('POST /cluster/groups', { id: 'g' });
  await api.ok('PUT /cluster/routes', { prefix: 'shop', group: 'g' });
  const { json, text } = await api.send(api.admin, 'GET /audit?action=routes.changed');
  expect(json).toMatchObject({ items: [{ message: expect.stringMatching(/^epoch/) as unknown }] });
  expect(text).not.toContain('"subject"');
});
