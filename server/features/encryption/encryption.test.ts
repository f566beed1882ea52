import { hash } from 'node:crypto';
import { expect, test } from 'vitest';
import { COMMAND_LEVEL_MAX } from '../../../lib/contract/command-levels.ts';
import { idOfKey } from '../../libraries/encryption/keyring.ts';
import { ANN, write } from '../../state/testing/harness.ts';
import { EncryptionFixture, NEW_KEY, OLD_KEY } from './testing/encryption-fixture.ts';
import { put } from '../change-requests/testing/review-fixture.ts';
import { entry } from '../shards/testing/shards-fixture.ts';
import { expectProblem } from '../../http/testing/suite-api.ts';

const K = entry('shop');
const ONCE = { headers: { 'idempotency-key': 'once' } };

test('activation needs a cluster administrator, and the key on every member', async () => {
  const t = await EncryptionFixture.start();
  expectProblem(await t.activate(OLD_KEY, { key: (await t.fixture.api.key('admin', ['shop'])).secret }), 'forbidden');
  t.fixture.apis.cluster.engine('n3').keyring.replace([NEW_KEY]);
  expect(expectProblem(await t.activate(OLD_KEY), 'key-not-distributed')['detail']).toContain(`n3 has only ${idOfKey(NEW_KEY)}`);
  expect(await t.status()).toMatchObject({ activeKeyId: null, phase: 'idle', keys: [{ missingOn: ['n3'] }, { missingOn: [] }] });
});

test('rewrites reach every table of every group although proposals fail, and change nothing that clients see', async () => {
  const t = await EncryptionFixture.start();
  const { apis } = t.fixture;
  await t.propose('root', [put('p', 'secret-proposed')]);
  await t.scatter('secret-1', 'secret-2', 'secret-3');
  const requestHash = hash('sha256', '{"value":"secret-1"}');
  expect(t.tablesWith('secret-')).toEqual(['b.request_changes', 'b.revisions', 'default.archived_events', 'default.revisions']);
  expect(t.tablesWith(requestHash)).toEqual(['b.idempotency', 'default.idempotency']);
  const changes = {
    type: 'changes',
    afterIndex: 0,
    namespacePrefix: null,
    keyPrefix: '',
    scope: null,
    values: true,
    rowsMax: 99,
    bytesMax: 1e6,
  } as const;
  const watched = (group: string, of?: string) => ({ ...apis.cluster.engine('n3').read(group, { ...changes, of }).data, upTo: null });
  const seen = async () => [
    await t.history(),
    (await t.show('root')).changes,
    await (await fetch(`${t.fixture.urls[0]}/v1/kv/shop/k`, { headers: { 'x-consul-token': apis.adminKey } })).text(),
    watched('default'),
    watched('default', 'a'),
    watched('b'),
  ];
  const before = await seen();
  let proposals = 0;
  for (const key of [OLD_KEY, NEW_KEY]) {
    expect((await t.activate(key)).json).toMatchObject({ pending: [] });
    expect((await t.status()).rowsLeft).toBeGreaterThan(5);
    await t.settle(() => apis.cluster.fates.push(proposals++ % 2 === 0 ? 'lose' : 'lose-answer'));
    expect([...t.tablesWith('secret-'), ...t.tablesWith(requestHash)]).toEqual([]);
  }
  t.distribute([NEW_KEY]);
  expect(await seen()).toEqual(before);
});

test('envelopes survive moves, archives, publications and rollbacks, and no log has plaintext', async () => {
  const t = await EncryptionFixture.start();
  await t.activate(OLD_KEY);
  await t.settle();
  await t.propose('root', [put('p', 'secret-proposed'), put('empty', '')]);
  await t.scatter('secret-1', 'secret-2', 'secret-3');
  expect(await t.act('root', '1/publish')).toBe('published');
  await t.fixture.api.post(`${K}/restore`, { revision: 1 });
  expect(await t.entries()).toEqual(['empty=@1', 'k=secret-1@4', 'p=secret-proposed@1']);
  expect((await t.fixture.api.get('/api/v1/configs?search=T-PROP')).json['items']).toMatchObject([{ key: 'p' }]);
  const { log, logs } = t.fixture.apis.cluster;
  expect([log, ...logs.values()].flat().filter(({ data }) => Buffer.from(data).includes('secret-'))).toEqual([]);
});

test('a value that a rollback copies during the last page of a rewrite is rewritten too', async () => {
  const t = await EncryptionFixture.start();
  await t.write('secret-1', 'secret-2');
  await t.activate(OLD_KEY);
  await t.settle(async (_, body) => {
    if (body.type === 'reencrypt' && body.from.table === 'revisions' && body.from.after === 0)
      await t.fixture.api.post(`${K}/restore`, { revision: 1 });
  });
  expect([await t.entries(), t.tablesWith('secret-')]).toEqual([['k=secret-1@3'], []]);
});

test('a command of a rewrite has at most 500 rows and 1 MiB, or one row', async () => {
  const t = await EncryptionFixture.start();
  for (let batch = 0; batch < 5; batch += 1)
    await t.fixture.api.post(`${t.path}/batch`, { operations: Array.from({ length: 120 }, (_, at) => put(`k${at}`, 'v')) });
  await t.write('a'.repeat(2 ** 20), 'b'.repeat(2 ** 20));
  await t.activate(OLD_KEY);
  const pages: number[] = [];
  await t.settle((_, body) => body.type === 'reencrypt' && body.from.table === 'revisions' && pages.push(body.rows.length));
  expect(pages).toEqual([500, 100, 1, 1, 0]);
  await t.write('c'.repeat(2 ** 20));
});

test('a retry is replayed across activation and rotation, and another body is refused', async () => {
  const t = await EncryptionFixture.start();
  const first = await t.fixture.api.put(K, { value: 'one' }, ONCE);
  for (const step of [() => t.activate(OLD_KEY), () => t.settle(), () => t.activate(NEW_KEY), () => t.settle()]) {
    await step();
    expect((await t.fixture.api.put(K, { value: 'one' }, ONCE)).json).toEqual(first.json);
    expectProblem(await t.fixture.api.put(K, { value: 'two' }, ONCE), 'idempotency-key-reused');
  }
  expect(await t.entries()).toEqual(['k=one@1']);
});

test('a put that only changes the description makes no revision, directly or by a change request', async () => {
  const t = await EncryptionFixture.start();
  await t.write('');
  await t.activate(OLD_KEY);
  for (const description of ['new value', 'same value']) await t.fixture.api.put(K, { value: 'v', description });
  await t.propose('root', [put('k', 'v', { description: 'proposed' })]);
  expect(await t.act('root', '1/publish')).toBe('published');
  expect((await t.fixture.api.get(K)).json).toMatchObject({ value: 'v', revision: 2, description: 'proposed' });
});

test('the old key is in use until every node has scrubbed', async () => {
  const t = await EncryptionFixture.start();
  await t.activate(OLD_KEY);
  await t.activate(NEW_KEY);
  t.fixture.apis.cluster.engine('n3').pauseApply(true);
  expect([await t.step(), await t.step(), await t.step()]).toEqual([true, true, true]);
  const nodes = [{ scrub: 'done' }, { scrub: 'done' }, { scrub: 'queued' }];
  expect(await t.status()).toMatchObject({ phase: 'scrubbing', keys: [{ state: 'active' }, { state: 'in-use' }], nodes });
  t.fixture.apis.cluster.engine('n3').pauseApply(false);
  await t.settle();
  await t.activate(NEW_KEY);
  expect(await t.status()).toMatchObject({ phase: 'idle', keys: [{ id: idOfKey(NEW_KEY) }, { state: 'unused' }] });
});

test('a node without the key is not ready, neither reads nor writes values, and recovers with it', async () => {
  const t = await EncryptionFixture.start();
  const { api } = t.fixture;
  await t.activate(OLD_KEY);
  await t.write('secret-1');
  t.distribute([NEW_KEY]);
  for (const response of [await api.get(K), await api.get(`${t.path}/config`), await api.put(K, { value: 'secret-2' })])
    expect(expectProblem(response, 'encryption-key-missing')['detail']).toContain(idOfKey(OLD_KEY));
  for (const probe of ['ready', 'readable']) expect((await api.get(`/health/${probe}`)).json['failing']).toEqual(['encryption']);
  expect((await api.get(`${t.path}/config?values=false`)).status).toBe(200);
  t.distribute([OLD_KEY]);
  expect([await t.entries(), (await api.get('/health/ready')).status]).toEqual([['k=secret-1@1'], 200]);
});

test('the envelope of another entry gives an error, and stops a rotation until it is purged', async () => {
  const t = await EncryptionFixture.start();
  const { cluster } = t.fixture.apis;
  await t.activate(OLD_KEY);
  const envelope = cluster.engine('n1').keyring.encrypt(idOfKey(OLD_KEY), { namespace: 'shop', key: 'other' }, 'secret').toString('base64');
  const body = write('shop', [{ op: 'put', key: 'k', value: '', type: null, validFor: ['text'], envelope }]);
  cluster.append({ level: COMMAND_LEVEL_MAX, actor: ANN, requestId: '', idempotency: null, epoch: cluster.commitIndex, body });
  expectProblem(await t.fixture.api.get(K), 'decryption-failed');
  await t.activate(NEW_KEY);
  await expect(t.step()).rejects.toThrow('cannot be decrypted');
  expect((await t.status()).waitingFor).toEqual([expect.stringContaining('a value of k in shop cannot be decrypted')]);
  await t.fixture.api.put(K, { value: 'new', description: 'replaced' });
  expect((await t.purge([1], 'dryRun=true')).json).toMatchObject({ sameValue: null });
  await t.purge([1]);
  await t.settle();
  expect(await t.entries()).toEqual(['k=new@2']);
});

test('moves and the removal of groups exclude rewrites and purges, in both directions', async () => {
  const t = await EncryptionFixture.start();
  const { api, driver } = t.fixture;
  await t.write('1', '2');
  for (const group of ['a', 'b']) await t.fixture.group(group);
  await api.put('/api/v1/cluster/routes', { prefix: 'shop', group: 'a' });
  for (const response of [await t.activate(OLD_KEY), await t.purge([1])]) expectProblem(response, 'move-in-progress');
  await driver.driveAll();
  await t.activate(OLD_KEY);
  expectProblem(await api.put('/api/v1/cluster/routes', { prefix: 'shop', group: 'b' }), 'rewrite-in-progress');
  expectProblem(await api.delete('/api/v1/cluster/groups/b'), 'rewrite-in-progress');
  await t.settle();
  expect((await api.delete('/api/v1/cluster/groups/b')).status).toBeLessThan(300);
  expectProblem(await t.activate(NEW_KEY), 'move-in-progress');
});

test('a leader without the key hands over to a node that has it', async () => {
  const t = await EncryptionFixture.start();
  const { cluster } = t.fixture.apis;
  await t.activate(OLD_KEY);
  await t.settle();
  t.distribute([NEW_KEY]);
  await t.step();
  expect(cluster.leader).toBe('n1');
  cluster.engine('n3').keyring.replace([OLD_KEY]);
  await t.step();
  expect(cluster.leader).toBe('n3');
});

test('a node without the key refuses a watch with values, and serves one without', async () => {
  const t = await EncryptionFixture.start();
  await t.activate(OLD_KEY);
  t.distribute([NEW_KEY]);
  const headers = { authorization: `Bearer ${t.fixture.apis.adminKey}` };
  const watch = async (values: boolean) => fetch(`${t.fixture.urls[0]}/api/v1/watch?values=${values}`, { headers });
  const [refused, served] = [await watch(true), await watch(false)];
  await served.body?.cancel();
  expect([refused.status, served.status]).toEqual([503, 200]);
  expect(await refused.json()).toMatchObject({ code: 'encryption-key-missing' });
});
