/** The id of a change and the other stored facts, from the client to the audit log. `shared` is in a group of its own. */
import { expect, test } from 'vitest';
import type { ConfmanClient } from '../../../lib/client/create-client.ts';
import { CHANGE_ID } from '../../../lib/contract/change-key.ts';
import { isTypeFromFile } from '../../../lib/contract/text-v06.ts';
import { linksFixture } from '../inheritance/testing/links-fixture.ts';
import { entry } from '../shards/testing/shards-fixture.ts';

const { fixture, client, createKey } = linksFixture();
const BODY = { value: '1' };

async function put(writer: ConfmanClient, namespace: string, key: string, options = {}): Promise<string> {
  const { change = '' } = (await writer.config.put(namespace, key, BODY, options)).meta;
  expect(change).toMatch(CHANGE_ID);
  return change;
}

async function keysOf(change: string | undefined, reader = client()): Promise<readonly (string | null)[]> {
  return (await reader.audit({ change, limit: 1 }).all()).map(({ key }) => key);
}

async function retireGroup(): Promise<void> {
  await fixture().routed('shared', 'default');
  await client().shards.deleteGroup('g');
  await fixture().driver.retire('g');
}

test('a change has its writes of all nodes and groups, also of a retired one, and no others', async () => {
  const change = await put(client().withChange('key'), 'shop', 'a');
  await put(client(), 'shared', 'between');
  await put(client(undefined, 1).withChange('key').withChange(), 'shared', 'b');
  await put(client().withChange('key').withToken('1:1'), 'shop', 'c', { node: 'n3' });
  expect(await keysOf(change)).toEqual(['c', 'b', 'a']);
  expect(await keysOf(change, client(await createKey({ role: 'viewer', scope: ['shared'] })))).toEqual(['b']);
  await retireGroup();
  expect(await keysOf(change)).toEqual(['c', 'b', 'a']);
  const exported = await fixture().api.get(`/api/v1/audit?change=${change}`, { headers: { accept: 'application/x-ndjson' } });
  expect(
    exported.text
      .trim()
      .split('\n')
      .map((line): unknown => JSON.parse(line)),
  ).toMatchObject([{ change }, { change }, { change }]);
});

test('only its author can add to a change', async () => {
  const change = await put(client().withChange('key'), 'shop', 'a');
  const other = client(await createKey({ role: 'admin' }));
  for (const key of ['key', change]) await put(other.withChange(key), 'shop', 'b');
  expect(await keysOf(change)).toEqual(['a']);
});

test('each other call of the client is a change of its own, and plain HTTP has none', async () => {
  const writer = client();
  expect(await put(writer, 'shop', 'a')).not.toBe(await put(writer, 'shop', 'b'));
  expect(await put(writer.withChange(), 'shop', 'a')).not.toBe(await put(writer.withChange(), 'shop', 'b'));
  await fixture().api.put(entry('shop'), BODY);
  expect((await writer.audit({ key: 'k' }).all()).map(({ change }) => change)).toEqual([undefined]);
});

test('calls with the same request id and message are one change', async () => {
  const options = { requestId: 'deploy-7' };
  for (const key of ['a', 'b']) await client().config.put('shop', key, { ...BODY, message: 'Deploy' }, options);
  const [newest] = await client().timeline('shop').all();
  expect(newest?.parts.flatMap(({ keys }) => keys.map(({ key }) => key)).toSorted()).toEqual(['a', 'b']);
  expect(await keysOf(await put(client().withChange(), 'shop', 'c', options))).toEqual(['c']);
});

test('a retry gets the id of the first attempt, also after a move', async () => {
  const attempt = async (): Promise<string> => put(client(), 'shared', 'a', { idempotencyKey: 'once' });
  const change = await attempt();
  expect(await attempt()).toBe(change);
  await fixture().routed('shared', 'default');
  expect(await attempt()).toBe(change);
});

test('a malformed key or id is refused', async () => {
  const { api } = fixture();
  for (const key of ['a b', 'a'.repeat(129)]) {
    expect((await api.put(entry('shop'), BODY, { headers: { 'x-confman-change-key': key } })).status).toBe(400);
    expect(() => client().withChange(key)).toThrow('1 to 128');
  }
  expect((await api.get('/api/v1/audit?change=12')).status).toBe(400);
});

test('the deletion of a Consul tree is one change', async () => {
  for (const name of ['a', 'b']) await put(client(), `shop/${name}`, name);
  const headers = { 'x-consul-token': fixture().apis.adminKey };
  expect(await (await fetch(`${fixture().urls[0]}/v1/kv/shop/?recurse`, { method: 'DELETE', headers })).json()).toBe(true);
  const changes = (await client().audit({ action: 'config.deleted' }).all()).map(({ change }) => change);
  expect(changes).toEqual([expect.stringMatching(CHANGE_ID), changes[0], changes[0]]);
});

test('a publication has the change and the number of its request, whoever publishes it', async () => {
  const { meta } = await client().changeRequests.create('shared', { title: '#7', operations: [{ op: 'put', key: 'a', ...BODY }] });
  await client(await createKey({ role: 'admin' })).changeRequests.publish({ namespace: 'shared', number: 1 }, { iteration: 1 });
  await retireGroup();
  const events = await client().audit({ change: meta.change, key: 'a' }).all();
  expect(events).toMatchObject([{ action: 'config.created', change: meta.change, request: 1 }]);
});

test('the origin of a type survives a restore and a move, and a message counts only without a change id', async () => {
  const { config } = client();
  const marked = { ...BODY, message: '[types from files] Port' };
  const isFromFile = async (): Promise<boolean> => isTypeFromFile((await config.get('shared', 'k')).data);
  await config.batch('shared', { operations: [{ op: 'put', key: 'k', ...BODY, type: 'number', typeOrigin: 'file' }] });
  expect(await isFromFile()).toBe(true);
  await config.put('shared', 'k', marked);
  expect(await isFromFile()).toBe(false);
  await fixture().api.put(entry('shared'), marked);
  expect(await isFromFile()).toBe(true);
  await config.restore('shared', 'k', { revision: 1 });
  await fixture().routed('shared', 'default');
  expect((await config.history('shared', 'k').all()).map(({ typeOrigin }) => typeOrigin)).toEqual(['file', undefined, 'caller', 'file']);
});

test('events have their subject, and say whether a policy only shares', async () => {
  const admin = client();
  await admin.policies.put('shop', { protected: true });
  await admin.policies.put('shop', { message: 'Shared with nobody' });
  expect((await admin.audit({ action: 'policy.weakened' }).all()).map(({ sharing }) => sharing)).toEqual([false, true]);
  expect(await admin.audit({ action: 'group.created' }).all()).toMatchObject([{ subject: 'g' }]);
});
