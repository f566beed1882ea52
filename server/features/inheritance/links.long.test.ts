/** The rules of links: consent, schemas, required keys, and no way around review. */
import { MESSAGE_CHARS_MAX } from '../../../lib/contract/schemas/common.ts';
import { expect, test } from 'vitest';
import { COMMAND_LEVEL_MAX } from '../../../lib/contract/command-levels.ts';
import type { Policy } from '../../../lib/contract/schemas/policies.ts';
import { outagesAt } from '../watch/testing/outages.ts';
import { linksFixture } from './testing/links-fixture.ts';

const { fixture, client, createKey } = linksFixture(2);
const SHARED = { sharedWith: ['shop', 'search'] };
const LINKED = { inherits: ['shared'] };
const refusal = (code: string, text: string) => ({ code, message: expect.stringContaining(text) as unknown });
const save = async (path: string, policy: Policy, more = {}) => client().policies.put(path, policy, { confirm: true, ...more });

test.each<[string, string, Policy, string]>([
  ['without consent', 'other', LINKED, 'is not shared with other'],
  ['to itself', 'shared', { ...SHARED, ...LINKED }, 'cannot inherit from itself'],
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
  const owner = client(await createKey({ role: 'admin', scope: ['shared'] }));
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

  const owner = client(await createKey({ role: 'editor', scope: ['shared'] }));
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
  expect((await save('search', { ...LINKED, review })).data.links).toMatchObject({ altered: [], count: 0, emergency: false });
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
  const owner = client(await createKey({ role: 'viewer', scope: ['shared'] }));
  expect((await owner.inheritance.reach('shared')).data).toEqual({ consumers: [], hidden: { namespaces: 2, instances: 1 }, missing: [] });
});

test('linking creates a namespace that does not exist, if the caller administers it', async () => {
  const { namespaces } = client();
  await save('base', { sharedWith: ['search'] });
  const linked = { inherits: ['shared', 'base'] };
  const owner = client(await createKey({ role: 'admin', scope: ['search'] }));
  await expect(owner.policies.put('search', linked)).rejects.toMatchObject(refusal('link-conflict', 'there is no namespace base'));
  expect((await save('search', linked, { dryRun: true })).data.warnings).toContainEqual(
    expect.stringContaining('creates the empty namespace search'),
  );
  await expect(namespaces.get('search')).rejects.toMatchObject({ code: 'namespace-not-found' });
  await save('search', linked);
  expect([(await client().subscribe('search')).get('broker'), (await namespaces.get('base')).data.entries]).toEqual(['amqp://one', 0]);
});

test('an override without a type gets the inherited one, also at a node that has yet to learn of the link', async () => {
  const { config, changeRequests } = client();
  for (const key of ['a', 'b', 'c', 'd']) await config.put('shared', key, { value: '1', type: 'number' });
  const late = fixture().apis.cluster.engine('n2');
  late.pauseApply(true);
  await save('shop', LINKED);
  const written = client(undefined, 1).config.put('shop', 'a', { value: '2' });
  let isDone = false;
  void written.finally(() => (isDone = true));
  await expect.poll(() => isDone || late.waiters() > 0).toBe(true);
  late.pauseApply(false);
  expect((await written).data.type).toBe('number');

  await expect(config.put('shop', 'b', { value: '2OO' })).rejects.toMatchObject({ code: 'invalid-value' });
  expect((await config.dryRun('shop', 'b', { value: '2' })).data).toMatchObject({
    type: 'number',
    resolved: [{ key: 'b', before: { origin: 'shared', type: 'number' }, after: { origin: 'shop' } }],
  });
  const { data } = await changeRequests.create('shop', { title: 'x', operations: [{ op: 'put', key: 'c', value: '2' }] });
  expect((await changeRequests.get(data)).data.changes).toMatchObject([{ type: 'number' }]);
  await config.put('shop', 'd', { value: 'many', type: 'text' });
  expect((await config.put('shop', 'd', { value: 'more' })).data.type).toBe('text');
});

test('an own entry can be changed while the group of the source has no leader', async () => {
  const { config, changeRequests } = client();
  await save('shop', LINKED);
  outagesAt(fixture().apis.cluster.engine('n1')).leaderless.add('g');
  expect((await config.put('shop', 'port', { value: '81' })).data.revision).toBe(2);
  expect((await config.dryRun('shop', 'port', { value: '82' })).data.resolved).toMatchObject([{ after: { preview: '82' } }]);
  await changeRequests.create('shop', { title: 'x', operations: [{ op: 'put', key: 'port', value: '82' }] });
});

test('a protected consumer loses many keys only with a confirmation, by its link or by its source', async () => {
  const { config } = client();
  const keys = Array.from({ length: 11 }, (_, at) => `k${at}`);
  await config.batch('shared', { operations: keys.map((key) => ({ op: 'put', key, value: '1' })) });
  await save('shop', { ...LINKED, protected: true });
  for (const policy of [{ protected: true }, {}])
    await expect(save('shop', policy)).rejects.toMatchObject(refusal('confirmation-needed', 'would lose broker, k0'));
  const deletion = { operations: keys.map((key) => ({ op: 'delete' as const, key })) };
  await expect(config.batch('shared', deletion)).rejects.toMatchObject(
    refusal('confirmation-needed', 'shop is protected, and would lose 11'),
  );
  await config.put('shop', 'k0', { value: 'own' });
  await config.dryRunBatch('shared', deletion);
  expect((await save('shop', {}, { confirm: 'shop' })).data.links).toMatchObject({ lost: 11, protected: true });
});

test('a comparison has inherited values with their origin if it is asked to, and otherwise names the sources', async () => {
  const { config, namespaces } = client();
  await config.put('search', 'broker', { value: 'own' });
  await save('shared', { ...SHARED, secret: ['broker'] });
  for (const consumer of ['shop', 'search']) await save(consumer, LINKED);
  const compare = async (inherited: boolean) =>
    (await namespaces.compare(['shop', 'search'], { inherited, previews: true, search: 'b' })).data;
  const inherited = {
    origin: 'shared',
    type: 'text',
    preview: 'amqp://one',
    secret: true,
    version: expect.stringMatching(/^g=/) as unknown,
  };
  expect((await compare(true)).items).toMatchObject([
    {
      state: 'different',
      cells: [
        { state: 'missing', inherited },
        { state: 'present', preview: 'own', inherited },
      ],
    },
  ]);
  const plain = await compare(false);
  expect([plain.sources, plain.items[0]?.state, plain.items[0]?.cells[0]?.inherited]).toEqual([
    [['shared'], ['shared']],
    'missing',
    undefined,
  ]);
});

test('the audit log distinguishes sharing from other weakenings, whatever the message says', async () => {
  const { config, policies } = client();
  await config.put('base', 'k', { value: 'v' });
  const long = 'x'.repeat(MESSAGE_CHARS_MAX);
  await policies.put('base', { protected: true, sharedWith: ['*/prod'], message: long }, { confirm: true });
  await policies.put('base', { sharedWith: ['*/prod', 'qa'], message: 'Shared with qa' }, { confirm: true });
  const events = await client().audit({ action: 'policy.weakened', namespace: 'base' }).all();
  expect(events.map(({ message }) => message)).toEqual(['Policy weakened\nShared with qa', `Shared with */prod\n${long}`]);
});

test('a source has at most 500 consumers, and a write to it is one log entry that meets the schema of each', async () => {
  const { config, inheritance } = client();
  const { cluster } = fixture().apis;
  const policyOf = (at: number): Policy => ({ ...LINKED, schemas: [{ keys: 'broker', schema: { maxLength: 600 - at } }] });
  await save('shared', { sharedWith: ['many'] });
  for (let at = 0; at <= 500; at++) await config.put(`many/${at}`, 'k', { value: 'v' });
  // Through the API, each link would read all earlier ones.
  for (let at = 0; at < 499; at++) {
    const expectedEpoch = cluster.engine('n1').read('default', { type: 'guard' }).data;
    const document = { kind: 'policy', name: `many/${at}`, content: JSON.stringify(policyOf(at)) } as const;
    const body = { type: 'put-document', ...document, expectedEpoch, message: '', weakens: false } as const;
    cluster.append({ level: COMMAND_LEVEL_MAX, actor: { keyId: '', name: 'confman' }, requestId: '', idempotency: null, body });
  }
  await save('many/499', policyOf(499));
  await expect(save('many/500', policyOf(500))).rejects.toMatchObject(refusal('link-conflict', '500 consumers'));
  expect((await inheritance.reach('shared')).data.consumers).toHaveLength(500);

  await config.put('shared', 'broker', { value: 'first' });
  const entries = (): number => [cluster.log, ...cluster.logs.values()].flat().length;
  const before = entries();
  await config.put('shared', 'broker', { value: 'x'.repeat(101) });
  expect(entries() - before).toBe(1);
  await expect(config.put('shared', 'broker', { value: 'x'.repeat(102) })).rejects.toMatchObject({ code: 'schema-mismatch' });
});
