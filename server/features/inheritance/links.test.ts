/** The rules of links: consent, schemas, required keys, and no way around review. */
import { MESSAGE_CHARS_MAX } from '../../../lib/contract/schemas/common.ts';
import { expect, test } from 'vitest';
import type { Policy } from '../../../lib/contract/schemas/policies.ts';
import { linksFixture } from './testing/links-fixture.ts';

const { client, keyOf } = linksFixture();
const SHARED = { sharedWith: ['shop', 'search'] };
const LINKED = { inherits: ['shared'] };
const refusal = (code: string, text: string) => ({ code, message: expect.stringContaining(text) as unknown });
const save = async (path: string, policy: Policy, more = {}) => client().policies.put(path, policy, { confirm: true, ...more });

test.each<[string, string, Policy, string]>([
  ['without consent', 'other', LINKED, 'is not shared with other'],
  ['to itself', 'shared', { ...SHARED, ...LINKED }, 'cannot inherit from itself'],
  ['from a namespace that does not exist', 'search', LINKED, 'there is no namespace search'],
  ['for the whole cluster', '', LINKED, 'apply to one namespace'],
])('refuses a link %s', async (_, path, policy, text) => {
  await expect(save(path, policy)).rejects.toMatchObject(refusal('link-conflict', text));
});

test('has no chains, and keeps a linked source shared and in existence', async () => {
  const { config, namespaces, policies } = client();
  for (const namespace of ['base', 'search']) await config.put(namespace, 'k', { value: 'v' });
  await save('base', { sharedWith: ['shared'] });
  await save('shop', { ...LINKED, sharedWith: ['search'] });
  await expect(save('search', { inherits: ['shop'] })).rejects.toMatchObject(refusal('link-conflict', 'do not chain'));
  await expect(save('shared', { ...SHARED, inherits: ['base'] })).rejects.toMatchObject(refusal('link-conflict', 'do not chain'));
  await expect(save('shared', { sharedWith: ['search'] })).rejects.toMatchObject(refusal('link-conflict', 'stay shared with shop'));
  await expect(policies.delete('shared')).rejects.toMatchObject(refusal('link-conflict', 'stay shared with shop'));
  const owner = client(await keyOf({ role: 'admin', scope: ['shared'] }));
  await expect(owner.namespaces.delete('shared')).rejects.toMatchObject(refusal('link-conflict', '1 namespace that you cannot read'));
  await expect(namespaces.delete('shop')).rejects.toMatchObject(refusal('link-conflict', 'remove inherits from its policy first'));
  await policies.delete('shop');
  expect((await namespaces.delete('shared')).data.entriesDeleted).toBe(1);
});

test('validates a source against the schemas of its consumers, which it names only to their readers', async () => {
  const schemas = [{ keys: '*', schema: { pattern: '^(amqp|80)' } }];
  await client().config.put('shared', 'pin', { value: '1234' });
  await expect(save('shop', { ...LINKED, schemas })).rejects.toMatchObject(refusal('schema-mismatch', 'pin in shared'));
  await save('shared', { ...SHARED, restricted: ['pin'] });
  expect((await save('shop', { ...LINKED, schemas })).data.warnings).toContainEqual(expect.stringContaining('1 restricted key'));

  const owner = client(await keyOf({ role: 'editor', scope: ['shared'] }));
  await expect(client().config.put('shared', 'port', { value: 'x' })).rejects.toMatchObject(refusal('schema-mismatch', 'policy of shop'));
  const hidden = await owner.config.put('shared', 'broker', { value: 'x' }).catch((error: unknown) => error);
  expect(hidden).toMatchObject(refusal('schema-mismatch', 'a namespace that inherits it'));
  expect(JSON.stringify(hidden)).not.toContain('shop');
  const request = { title: 'x', operations: [{ op: 'put' as const, key: 'broker', value: 'x' }] };
  await expect(owner.changeRequests.create('shared', request)).rejects.toMatchObject({ code: 'schema-mismatch' });
  expect((await client().config.put('shared', 'pin', { value: '5678' })).data.revision).toBe(2);
  await save('shop', { ...LINKED, schemas: [{ keys: 'broker', schema: { pattern: '^amqps' } }] });
  expect(await client().policies.mismatches('shop').all()).toMatchObject([{ namespace: 'shared', key: 'broker' }]);
  const { data } = await save('shared', { ...SHARED, restricted: ['pin', 'broker'] }, { dryRun: true });
  expect(data.warnings).toContainEqual(expect.stringContaining('subscribers that inherit from shared'));
});

test('a required key may become inherited, and then stays', async () => {
  const { config, namespaces } = client();
  await config.put('shop', 'broker', { value: 'amqp://one' });
  const required = ['broker', 'port'];
  await save('shop', { ...LINKED, required });
  await expect(config.delete('shop', 'port')).rejects.toMatchObject({ code: 'required-key' });
  await config.delete('shop', 'broker');
  await expect(config.delete('shared', 'broker')).rejects.toMatchObject(refusal('required-key', 'shop inherits from shared'));
  await expect(save('shop', { required })).rejects.toMatchObject(refusal('required-key', 'would lose the required key broker'));
  const keys = async (inherited: boolean) => (await namespaces.compare(['shop'], { inherited })).data.items.map(({ key }) => key);
  expect([await keys(false), await keys(true)]).toEqual([['port'], ['broker', 'port']]);
});

test.each<[string, Policy]>([
  ['2 approvals', { review: { approvals: 2 } }],
  ['a rollout', { rollout: { required: true } }],
  ['health checks in rollouts', { rollout: { required: true, requireHealthCheck: true } }],
  ['a bake time of 1h', { rollout: { required: true, bake: '1h' } }],
  ['5 stages', { rollout: { required: true, stages: [1, 2, 3, 4, 100] } }],
  ['paced writes', { rollout: { paceWrites: true } }],
  ['a ban on emergency publications', { review: { approvals: 1 }, emergency: false }],
])('a source has to require %s if a consumer does', async (demand, rule) => {
  const weaker = { review: { approvals: 1 }, rollout: { required: demand !== 'a rollout' } };
  await save('shop', LINKED);
  await save('shared', { ...SHARED, ...weaker });
  await expect(save('shop', { ...LINKED, ...rule })).rejects.toMatchObject(refusal('link-conflict', `shop requires ${demand}`));
  await expect(save('shop/db', rule)).rejects.toMatchObject(refusal('link-conflict', `${demand} for db/`));
  await save('shared', { ...SHARED, ...rule });
  await save('shop', { ...LINKED, ...rule });
  await expect(save('shared', { ...SHARED, ...weaker })).rejects.toMatchObject(refusal('link-conflict', demand));
  await expect(save('shared', { ...SHARED, ...rule, except: ['shared/db'] })).rejects.toMatchObject(refusal('link-conflict', 'for db/'));
});

test('under review, a link that alters values is an emergency, and one that alters none needs nothing', async () => {
  const review = { approvals: 1 };
  await client().config.put('search', 'broker', { value: 'amqp://one' });
  await save('shared', { ...SHARED, review, emergency: false });
  for (const path of ['shop', 'search']) await save(path, { review });
  expect((await save('search', { ...LINKED, review })).data.links).toEqual({ altered: [], count: 0, emergency: false });
  expect((await save('shop', { ...LINKED, review }, { dryRun: true })).data.links).toMatchObject({ altered: ['broker'], emergency: true });
  for (const policy of [{ ...LINKED, review }, LINKED])
    await expect(save('shop', policy)).rejects.toMatchObject({ code: 'emergency-required' });
  await expect(save('shop', { ...LINKED, review, emergency: false }, { emergency: 'x' })).rejects.toMatchObject(
    refusal('link-conflict', 'allows no emergency'),
  );
  const message = 'Use the shared broker'.padEnd(MESSAGE_CHARS_MAX, '.');
  await client().policies.put('shop', { ...LINKED, review, message }, { confirm: true, emergency: 'Broker is down' });
  const [event] = await client().audit({ action: 'policy.weakened', namespace: 'shop' }).all();
  expect(event?.message).toContain(`Emergency: Broker is down\n${message}`);
  await expect(client().policies.delete('shop')).rejects.toMatchObject({ code: 'emergency-required' });
});

test('linking names the clients that would not see inherited values, and the reach counts those that do', async () => {
  const named = async (name: string, inherit: boolean) =>
    client(undefined, 1, { headers: { 'x-confman-client': name } }).subscribe('shop', { inherit });
  const [modern] = [await named('modern', true), await named('plain', false)];
  await expect.poll(async () => (await client().readers.list('shop')).data.readers.filter(({ connected }) => connected).length).toBe(2);
  expect((await save('shop', LINKED)).data.warnings).toEqual([expect.stringMatching(/do not see inherited values: plain$/)]);
  await client().config.put('search', 'broker', { value: 'own' });
  await save('search', LINKED);
  await expect
    .poll(async () => (await client().inheritance.reach('shared', { keys: ['broker'] })).data.consumers)
    .toEqual([
      { namespace: 'search', instances: 0, overrides: ['broker'], reached: false },
      { namespace: 'shop', instances: 1, overrides: [], reached: true },
    ]);
  await expect.poll(() => modern.entry('broker')?.value).toBe('amqp://one');
  const owner = client(await keyOf({ role: 'viewer', scope: ['shared'] }));
  expect((await owner.inheritance.reach('shared')).data).toEqual({ consumers: [], hidden: { namespaces: 2, instances: 1 }, missing: [] });
});
