/** Refused reveals are audited, within limits, and webhooks can report both outcomes. */
import { expect, test } from 'vitest';
import { until } from '../../../testing/harness/until.ts';
import type { AuditEvent } from '../../../lib/contract/model.ts';
import { entry } from '../shards/testing/shards-fixture.ts';
import { expectProblem } from '../../http/testing/suite-api.ts';
import { groupRule, signInUser } from '../identity/testing/test-users.ts';
import { HOOKS, webhookFixture } from '../webhooks/testing/webhook-fixture.ts';

const { fixture: bed, clock, subscribe, write } = webhookFixture();

async function restrict(): Promise<void> {
  await write('shop', 'password');
  await bed().api.put('/api/v1/namespaces/shop/policy', { restricted: ['password*'] });
}

function refusals(count: number): Promise<readonly AuditEvent[]> {
  return until(`${count} refusals`, async () => {
    const items = (await bed().api.get('/api/v1/audit?action=secret.refused&limit=100')).json['items'] as readonly AuditEvent[];
    return items.length >= count && items.toReversed();
  });
}

test('a polling client leaves one event per key and hour, and one that invents keys at most 20', async () => {
  await restrict();
  const { api, urls } = bed();
  const [poller, inventor] = [await api.key('viewer'), await api.key('editor')].map(({ secret }) => ({ key: secret, url: urls[0] }));
  expect((await api.get(entry('shop', 'password'), { ...inventor, headers: { 'x-confman-restricted': 'omit' } })).status).toBe(200);
  for (let poll = 0; poll < 10; poll += 1) {
    expectProblem(await api.get(entry('shop', 'password'), poller), 'reveal-required');
    expect((await api.get('/v1/kv/shop/password', poller)).status).toBe(403);
  }
  for (let at = 0; at < 30; at += 1)
    expectProblem(await api.post(`${entry('shop', `password${at}`)}/restore`, { revision: 1 }, inventor), 'reveal-required');
  clock.skip(3_600_000);
  await api.get('/api/v1/namespaces/shop/config', poller);
  const events = await refusals(22);
  expect(events.map(({ key }) => key)).toEqual(['password', ...Array.from({ length: 20 }, (_, at) => `password${at}`), 'password']);
  expect(events[0]).toMatchObject({ namespace: 'shop', actorKind: 'key', message: 'No reveal permission for reading' });
  expect(events[20]?.message).toContain('further refusals of this caller are not recorded');
});

test('webhooks deliver reveals and refusals only if they subscribe to them', async () => {
  await restrict();
  const { api, apis } = bed();
  const { receiver, received } = await subscribe({ events: ['secrets'], namespaces: ['shop'] });
  const usual = await subscribe({ events: undefined }, `${HOOKS}/usual`);
  await api.put('/api/v1/access-rules/admins', { ...groupRule('admins', 'admin'), namespaces: undefined });
  await api.get(entry('shop', 'password'), { key: signInUser(apis.cluster, 'ada', ['admins']) });
  await api.get(entry('shop', 'password'), { key: (await api.key('viewer')).secret });
  expect(await received(2)).toMatchObject([
    { type: 'secret.revealed', data: { actor: 'ada', key: 'password', newRevision: 1 } },
    { type: 'secret.refused', data: { namespace: 'shop', key: 'password' } },
  ]);
  expect(JSON.stringify(receiver.requests)).not.toContain('the-value');
  await write('shop');
  expect((await usual.received(2)).map(({ type }) => type)).toEqual(['access-rule.changed', 'config.created']);
});
