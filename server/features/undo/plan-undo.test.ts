import { expect, test } from 'vitest';
import { operationOf } from '../../../lib/changes/operation.ts';
import { createClient } from '../../../lib/client/create-client.ts';
import { BATCH_OPERATIONS_MAX } from '../../../lib/contract/batch-limits.ts';
import type { UndoPlan } from '../../../lib/contract/schemas/undo.ts';
import { type TestNamespace, put, reviewFixture } from '../change-requests/testing/review-fixture.ts';

const make = reviewFixture();
const remove = (key: string): object => ({ op: 'delete', key });

async function write(n: TestNamespace, ...operations: object[]): Promise<{ namespace: string; version: string }> {
  const { status, text, json } = await n.fixture.api.post(`${n.path}/batch`, { operations });
  expect(status, text).toBe(200);
  return { namespace: n.name, version: String(json['version']) };
}

/** The edits and obstacles of a plan as lines, or the code of its error. */
async function plan(n: TestNamespace, target: object, who = 'root'): Promise<unknown> {
  const { json } = await n.fixture.api.post('/api/v1/undo-plan', target, n.as(who));
  const { edits, obstacles } = json as UndoPlan;
  return (
    json['code'] ?? [
      ...edits.map(
        ({ namespace, key, after, description }) =>
          `${namespace === n.name ? '' : `${namespace} `}${key}=${after && after.value}${description === undefined ? '' : ` (${description})`}`,
      ),
      ...obstacles.map(({ key, reason, detail }) => (reason === 'consumer' ? detail : `${key} ${reason}`)),
    ]
  );
}

async function linked(): Promise<readonly [source: TestNamespace, consumer: TestNamespace]> {
  const source = await make({ sharedWith: ['shop'] });
  await write(source, put('other', '1'));
  return [source, await make({ inherits: [source.name] })];
}

test('a revert skips what is undone, and names what has changed or was purged', async () => {
  const n = await make({});
  const first = await write(n, ...['updated', 'deleted', 'undone', 'changed', 'purged'].map((key) => put(key, '1')));
  const bad = await write(n, ...['updated', 'undone', 'changed', 'purged', 'new'].map((key) => put(key, '2')), remove('deleted'));
  await write(n, put('undone', '1'), put('changed', '3'), put('later', '3'));
  await n.fixture.api.post(`${n.path}/config/purged/purge?confirm=${n.name}`, { revisions: [1] });
  expect(await plan(n, { writes: [bad] })).toEqual(['updated=1', 'new=null', 'deleted=1', 'changed changed', 'purged purged']);
  const restored = ['changed=1', 'later=null', 'new=null', 'updated=1', 'deleted=1', 'purged purged'];
  expect(await plan(n, { namespace: n.name, to: first.version })).toEqual(restored);
  expect(await plan(n, { writes: [first, bad] })).toBe('invalid-body');
  expect(await plan(n, { writes: [{ ...bad, namespace: 'shop/other' }] })).toBe('revision-not-found');
  for (const to of ['yesterday', '2999-01-01T00:00:00Z']) expect(await plan(n, { namespace: n.name, to })).toBe('invalid-parameter');
});

test('the deletion of a namespace, and a write from before a move to another group, can be reverted', async () => {
  const n = await make({});
  await write(n, put('a', '1'));
  const bad = await write(n, put('a', '2'));
  await n.fixture.group('g');
  await n.fixture.routed(n.name, 'g');
  expect(await plan(n, { writes: [bad] })).toEqual(['a=1']);
  const { json } = await n.fixture.api.delete(`${n.path}?confirm=${n.name}`);
  expect(await plan(n, { writes: [{ namespace: n.name, version: json['version'] }] })).toEqual(['a=2']);
});

test('no restricted value is sent, and only those who may reveal it learn that it is equal', async () => {
  const n = await make({ restricted: ['pin'] });
  const target = { namespace: n.name, to: (await write(n, put('pin', '1'))).version };
  await write(n, put('pin', '2'));
  const named = { ...target, keys: ['pin'] };
  expect([await plan(n, target), await plan(n, named)]).toEqual([['pin secret'], ['pin=']]);
  await write(n, put('pin', '1'));
  expect([await plan(n, target), await plan(n, named, 'ann')]).toEqual([[], ['pin=']]);
});

test.each([null, 'default'])('a consumer gets back a value that was moved over %s', async (replaced) => {
  const [source, consumer] = await linked();
  await make({ inherits: [source.name] });
  const { version: to } = await write(source, replaced === null ? put('other', '2') : put('k', replaced));
  await write(consumer, put('k', 'own'));
  const moved = await write(source, put('k', 'own'));
  await write(consumer, remove('k'));
  for (const target of [{ writes: [moved] }, { namespace: source.name, to }])
    expect(await plan(source, target)).toEqual([`k=${replaced}`, `${consumer.name} k=own`]);
});

test('a consumer that the caller cannot read, and one of a reverted request, keep their key', async () => {
  const [source, consumer] = await linked();
  const { api } = source.fixture;
  await write(consumer, put('k', 'own'));
  await source.propose('ann', [put('k', 'own')]);
  await source.act('ann', '1/publish');
  await write(consumer, remove('k'));
  const key = String((await api.post('/api/v1/keys', { name: 'source', role: 'editor', scope: [source.name] })).json['secret']);
  const revert = async (who: string): Promise<string> =>
    (await api.post(`${source.path}/change-requests/1/revert`, {}, source.as(who))).text;
  expect(await revert('ann')).toContain(`k in ${consumer.name} must be restored first`);
  expect(await revert(key)).toContain('an inheriting namespace that you cannot read would lose k');
  expect(await plan(source, { namespace: consumer.name, to: '1:1' }, key)).toBe('forbidden');
});

test('a consumer that had the key from a former source is named', async () => {
  const [, consumer] = await linked();
  const source = await make({ sharedWith: ['shop'] });
  const copied = await write(source, put('other', '1'));
  await consumer.setPolicy({ inherits: [source.name] });
  expect(await plan(source, { writes: [copied] })).toContainEqual(expect.stringContaining(`${consumer.name} would lose other`));
});

test('an expired value is named, and not taken for a key that did not exist', async () => {
  const n = await make({});
  const { version: to } = await write(n, put('k', '1'));
  const bad = await write(n, put('k', '2'));
  const actor = { keyId: '', name: 'confman' };
  const ages = { revisionsBeforeMs: 2 ** 46, auditBeforeMs: 0, idempotencyBeforeMs: 0 };
  const body = { type: 'expire', ...ages, revisionsPerKey: 1, idempotencyKeep: 10_000, rowsMax: 1000 } as const;
  n.fixture.apis.cluster.append({ level: 1, actor, requestId: '', idempotency: null, body });
  for (const target of [{ writes: [bad] }, { namespace: n.name, to }]) expect(await plan(n, target)).toEqual(['k expired']);
});

test('a second revert does not undo a later write of the same value', async () => {
  const n = await make({});
  await write(n, put('flag', 'off'), put('gone', '1'));
  const bad = await write(n, put('flag', 'on'), remove('gone'));
  await write(n, put('flag', 'off'), put('gone', '1'));
  await write(n, put('flag', 'on'), remove('gone'));
  expect(await plan(n, { writes: [bad] })).toEqual(['flag changed', 'gone changed']);
});

test('a move is not reverted while its other half awaits review, or by somebody who cannot give the value back', async () => {
  const [source, consumer] = await linked();
  await write(consumer, put('k', 'own'), put('other', 'own'));
  const half = await write(source, put('k', 'own'));
  await consumer.propose('ann', [remove('k')]);
  expect(await plan(source, { writes: [half] })).toContainEqual(expect.stringContaining('open change request'));
  const moved = await write(source, put('other', 'own'));
  await write(consumer, remove('other'));
  expect(await plan(source, { writes: [moved] }, 'vic')).toContainEqual(expect.stringContaining(`${consumer.name} would lose`));
});

const nextMillisecond = async () => expect.poll(() => Date.now(), { interval: 1 }).toBeGreaterThan(Date.now());
const describe = (key: string, description: string): object => ({ op: 'describe', key, description });

test('descriptions are restored, also after a move, and a later one is kept or is a conflict', async () => {
  const n = await make({});
  const { version: to } = await write(
    n,
    ...['both', 'only', 'value', 'again'].map((key) => ({ ...put(key, '1'), description: 'old' })),
    put('none', '1'),
  );
  const bad = await write(
    n,
    { ...put('both', '2'), description: 'bad' },
    put('value', '2'),
    ...['only', 'again', 'none'].map((key) => describe(key, 'bad')),
  );
  await n.fixture.group('descriptions');
  await n.fixture.routed(n.name, 'descriptions');
  await write(n, put('only', '3'), describe('value', 'later'), describe('again', 'later'));
  expect(await plan(n, { writes: [bad] })).toEqual(['both=1 (old)', 'value=1', 'only=3 (old)', 'none=1 ()', 'again changed']);
  expect(await plan(n, { namespace: n.name, to })).toEqual(['again=1 (old)', 'both=1 (old)', 'none=1 ()', 'only=1 (old)', 'value=1 (old)']);
  await write(n, describe('only', 'old'), describe('again', 'old'), describe('none', ''));
  expect(await plan(n, { writes: [bad] })).toEqual(['both=1 (old)', 'value=1']);
});

test('a request that changed only a description is reverted', async () => {
  const n = await make({ restricted: ['k'] });
  await write(n, { ...put('k', '1'), description: 'old' });
  await n.propose('ann', [describe('k', 'bad')]);
  await n.act('ann', '1/publish');
  await n.fixture.api.post(`${n.path}/change-requests/1/revert`, {}, n.as('ann'));
  await n.act('ann', '2/publish');
  expect((await n.fixture.api.get(`${n.path}/config/k`)).json).toMatchObject({ revision: 1, description: 'old' });
});

test('an expired description is named, and not guessed', async () => {
  const n = await make({});
  const { version: to } = await write(n, { ...put('k', '1'), description: 'old' });
  const bad = await write(n, describe('k', 'bad'));
  for (let at = 0; at < 20; at++) await write(n, describe('k', String(at)));
  for (const target of [{ writes: [bad] }, { namespace: n.name, to }])
    expect((await n.fixture.api.post('/api/v1/undo-plan', target)).json).toMatchObject({
      edits: [],
      notes: [expect.stringContaining('description of k')],
    });
});

test.each(['batch', 'request', 'revert'])('a consumer that drops its entry after the plan keeps the key: %s', async (way) => {
  const [source, consumer] = await linked();
  await make({ inherits: [source.name] });
  const { api } = source.fixture;
  const { version: to } = await write(consumer, put('k', 'own'));
  await nextMillisecond();
  await source.propose('ann', [put('k', 'own')]);
  await source.act('ann', '1/publish');
  const { edits } = (await api.post('/api/v1/undo-plan', { namespace: source.name, to })).json as UndoPlan;
  const operations = edits.map(operationOf);
  if (way === 'request') await source.propose('ann', operations);
  if (way === 'revert') await api.post(`${source.path}/change-requests/1/revert`, {}, source.as('ann'));
  const undo = async () =>
    way === 'batch'
      ? api.post(`${source.path}/batch`, { operations })
      : api.post(`${source.path}/change-requests/2/publish`, { iteration: 1 });
  await write(consumer, remove('k'));
  expect((await undo()).text).toContain(`${consumer.name} would lose k`);
  await write(consumer, put('k', 'own'));
  expect((await undo()).status).toBe(200);
});

test('the revert of a request does not overwrite a later description', async () => {
  const n = await make({});
  await write(n, put('k', '1'));
  await n.propose('ann', [{ ...put('k', '2'), description: 'bad' }]);
  await n.act('ann', '1/publish');
  await write(n, describe('k', 'later'));
  expect(await n.act('ann', '1/revert', { iteration: undefined })).toBe('out-of-date');
});

test('the publication of a restore protects what its plan does, and no more', async () => {
  const [source, consumer] = await linked();
  const { version: to } = await write(source, put('other', '2'));
  for (const [n, operation] of [
    [source, put('a', '1')],
    [consumer, put('a', '2')],
    [consumer, put('b', '2')],
    [source, put('b', '1')],
    [consumer, remove('a')],
  ] as const) {
    await nextMillisecond();
    await write(n, operation);
  }
  const { edits } = (await source.fixture.api.post('/api/v1/undo-plan', { namespace: source.name, to })).json as UndoPlan;
  await source.propose('ann', edits.map(operationOf));
  await write(consumer, remove('b'));
  expect(await source.act('ann', '1/publish')).toBe('link-conflict');
  await write(consumer, put('b', '2'));
  expect(await source.act('ann', '1/publish')).toBe('published');
});

test('a plan has every key of several full batches', { timeout: 120_000 }, async () => {
  const n = await make({});
  const client = createClient({ endpoints: [...n.fixture.urls], key: n.as('ann').key }).withChange();
  const fill = async (prefix: string) =>
    client.config.batch(n.name, {
      operations: Array.from({ length: BATCH_OPERATIONS_MAX }, (_, at) => ({ op: 'put', key: prefix + at, value: '1' })),
    });
  const [{ data, meta }] = await Promise.all([fill('a'), fill('b'), fill('c')]);
  expect(await plan(n, { writes: [{ namespace: n.name, version: data.version }] })).toHaveLength(BATCH_OPERATIONS_MAX);
  expect(await plan(n, { change: meta.change })).toHaveLength(3 * BATCH_OPERATIONS_MAX);
});

test('to keep one half of a move keeps the other', async () => {
  const [source, consumer] = await linked();
  await write(consumer, put('k', 'own'));
  const writes = [await write(source, put('k', 'own')), await write(consumer, remove('k'))];
  for (const { namespace } of writes) {
    const { json } = await source.fixture.api.post('/api/v1/undo-plan', { writes, keep: [{ namespace, key: 'k' }] });
    expect(json).toMatchObject({ edits: [], obstacles: [], kept: [{ namespace, reason: 'requested' }, { reason: 'linked' }] });
  }
});
