/** The administrator of a source removes links that she cannot see. */
import { beforeEach, expect, test } from 'vitest';
import type { ConfmanClient } from '../../../lib/client/create-client.ts';
import { pacedParts } from '../../../lib/client/instance/switch.ts';
import { linksFixture } from './testing/links-fixture.ts';

const { fixture, client, createKey } = linksFixture(2);
const LINKED = { inherits: ['shared'] };
const NARROWED = { sharedWith: ['search'] };
const REVIEW = { review: { approvals: 1 } };
let ownerKey = '';
const owner = (node = 0): ConfmanClient => client(ownerKey, node);
const policyOf = async (path: string) => (await client().policies.get(path)).data.own;

beforeEach(async () => {
  ownerKey = await createKey({ role: 'admin', scope: ['shared', 'search'] });
  await client().policies.put('search', LINKED);
});

test('a consumer cannot bind its source by a schema or a required key', async () => {
  const rules = { required: ['broker'], protected: true, schemas: [{ keys: 'broker', schema: { const: 'amqp://one' } }] };
  await client().policies.put('shop', { ...LINKED, ...rules });
  const view = await client(await createKey({ role: 'viewer', scope: ['shop'] })).subscribe('shop');
  await expect(owner().policies.put('shared', NARROWED, { confirm: true })).rejects.toThrow('unlink=true');

  const preview = (await owner().policies.put('shared', NARROWED, { unlink: true, dryRun: true })).data;
  expect(preview).toMatchObject({ unlinked: { count: 1, consumers: [], altered: ['broker'], emergency: false } });
  expect([preview.weaker.at(-1), JSON.stringify(preview).includes('shop')]).toEqual(['required keys that are lost there: broker', false]);
  expect((await policyOf('shop'))?.revision).toBe(1);

  fixture().apis.cluster.engine('n2').pauseApply(true);
  const { data } = await owner(1).policies.put('shared', NARROWED, { unlink: true });
  expect([data.unlinked, data.weaker]).toEqual([preview.unlinked, preview.weaker]);
  expect([(await policyOf('shop'))?.policy, (await policyOf('search'))?.policy]).toEqual([rules, LINKED]);
  await owner().config.put('shared', 'broker', { value: 'rotated' });
  await view.catchUp();
  expect(view.entry('broker')).toBeUndefined();
  await expect(client().policies.put('shop', LINKED)).rejects.toThrow('is not shared');
});

test('a protected consumer loses many keys only if the source is named', async () => {
  const operations = Array.from({ length: 11 }, (_, at) => ({ op: 'put' as const, key: `k${at}`, value: 'v' }));
  await client().config.batch('shared', { operations });
  await client().policies.put('shop', { ...LINKED, protected: true });
  for (const confirm of [undefined, true, 'shop'])
    await expect(owner().policies.put('shared', NARROWED, { unlink: true, confirm })).rejects.toMatchObject({
      code: 'confirmation-needed',
      message: expect.not.stringContaining('shop') as unknown,
    });
  expect((await policyOf('shop'))?.revision).toBe(1);
  expect((await owner().policies.put('shared', NARROWED, { unlink: true, confirm: 'shared' })).data.unlinked?.count).toBe(1);
});

test('no link is removed if the policy itself is refused', async () => {
  await expect(owner().policies.put('shared', {}, { unlink: true, ifMatch: '7' })).rejects.toMatchObject({ code: 'version-conflict' });
  await expect(owner().policies.put('shared', { except: ['other'] }, { unlink: true })).rejects.toMatchObject({ code: 'invalid-body' });
  expect((await policyOf('search'))?.policy).toEqual(LINKED);
});

test('under review it is an emergency change, which the audit of the consumer shows', async () => {
  await client().policies.put('shop', LINKED);
  await client().policies.put('shared', { sharedWith: ['shop', 'search'], ...REVIEW }, { confirm: true });
  await client().policies.put('shop', { ...LINKED, ...REVIEW }, { confirm: true });
  await expect(owner().policies.delete('shared', { unlink: true })).rejects.toMatchObject({ code: 'emergency-required' });
  expect((await policyOf('search'))?.policy).toEqual(LINKED);
  const { data } = await owner().policies.delete('shared', { unlink: true, emergency: 'leak' });
  expect(data.unlinked).toMatchObject({ count: 2, consumers: ['search'], emergency: true });
  const { items } = (await fixture().api.get('/api/v1/audit?namespace=shop&limit=1')).json;
  expect(items).toMatchObject([{ action: 'policy.weakened', message: expect.stringContaining('Emergency: leak') as unknown }]);
});

test.each([{}, { emergency: false }])('a ban on emergencies holds, unless no value changes (consumer: %j)', async (ban) => {
  const strict = { ...REVIEW, emergency: false };
  await client().policies.put('shop', LINKED);
  await client().config.put('search', 'broker', { value: 'own' });
  await client().policies.put('shared', { sharedWith: ['shop', 'search'], ...strict }, { confirm: true });
  for (const path of ['shop', 'search']) await client().policies.put(path, { ...LINKED, ...REVIEW, ...ban }, { confirm: true });
  const options = { unlink: true, emergency: 'leak', confirm: true };
  await expect(owner().policies.put('shared', { ...NARROWED, ...strict }, options)).rejects.toThrow('emergency changes are not allowed');
  expect((await owner().policies.put('shared', { sharedWith: ['shop'], ...strict }, options)).data.unlinked?.altered).toEqual([]);
});

test('a write to a source that was unlinked meanwhile may need a permit', async () => {
  const view = await client().subscribe('search');
  const running = view.snapshot();
  await client().policies.put('search', {}, { confirm: 'shared' });
  await view.catchUp();
  await client().config.put('shared', 'broker', { value: 'rotated' });
  await client().policies.put('search', LINKED);
  await view.catchUp();
  expect(pacedParts({ from: [running], to: [view.snapshot()] })).toContainEqual({ namespace: 'shared', keys: ['broker'] });
});
