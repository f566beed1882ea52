/** During a rolling upgrade, what older nodes would not understand is refused or held back. */
import { expect, onTestFinished, test } from 'vitest';
import { until } from '../../../testing/harness/until.ts';
import { idOfKey } from '../../libraries/encryption/keyring.ts';
import { EncryptionFixture, OLD_KEY } from '../encryption/testing/encryption-fixture.ts';
import { entry, ShardsFixture } from '../shards/testing/shards-fixture.ts';
import { expectProblem } from '../../http/testing/suite-api.ts';
import { HOOK } from './testing/webhook-fixture.ts';

test('at level 5 webhooks stay readable and the status says so; level 6 encrypts them and audits earlier refusals', async () => {
  const fixture = await ShardsFixture.start({ settings: { webhookAllow: ['127.0.0.1'] } });
  onTestFinished(async () => fixture.apis.close());
  const { api, apis, urls } = fixture;
  const body = { type: 'raise-level', level: 5 } as const;
  apis.cluster.append({ level: 1, actor: { keyId: '', name: 'confman' }, requestId: '', idempotency: null, body });
  const t = new EncryptionFixture(fixture, new Map(), 'shop');
  t.distribute([OLD_KEY]);
  expect((await t.activate(OLD_KEY)).json['keyId']).toBe(idOfKey(OLD_KEY));
  expect((await api.put(HOOK, { url: 'http://127.0.0.1/hidden-path', paused: true })).status).toBe(201);
  await t.settle();
  const hurried = { headers: { 'x-confman-max-wait': '50ms' } };
  for (const settings of [{ batch: true }, { events: ['secrets'] }, { events: ['secret.refused'] }])
    expectProblem(await api.put(HOOK, settings, hurried), 'level-too-low');
  expectProblem(await api.post('/api/v1/redactions?confirm=true', { text: 'hunter2' }, hurried), 'level-too-low');
  expect((await t.status()).waitingFor.join()).toContain('webhooks stay unencrypted');
  expect(t.tablesWith('hidden-path')).toEqual(['default.documents']);
  await t.write('v');
  await t.setPolicy({ restricted: ['k'] });
  const refuse = async (): Promise<unknown> => api.get(entry('shop'), { key: (await api.key('viewer')).secret, url: urls[0] });
  const refusals = async (): Promise<number> => ((await api.get('/api/v1/audit?action=secret.refused')).json['items'] as unknown[]).length;
  await refuse();
  expect(await refusals()).toBe(0);

  apis.cluster.raiseLevel();
  expect(await t.status()).toMatchObject({ phase: 'rewriting', waitingFor: [] });
  await t.settle();
  expect(t.tablesWith('hidden-path')).toEqual([]);
  await refuse();
  await until('both refusals are audited', async () => (await refusals()) === 2);
});
