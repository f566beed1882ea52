/** What a timeline has with `include`: rollouts, and the values of a row. */
import { beforeEach, expect, test } from 'vitest';
import type { ConfmanClient } from '../../../../lib/client/create-client.ts';
import { Timeline } from '../../../../lib/contract/schemas/timeline.ts';
import { TIMELINE_EXTRAS as include, summaryOf } from '../../../../lib/contract/timeline.ts';
import { linksFixture } from '../../inheritance/testing/links-fixture.ts';

const { client, createKey } = linksFixture(1);
let admin: ConfmanClient;

beforeEach(async () => {
  admin = client();
  await admin.config.put('shop/prod', 'pool', { value: '40' });
  await admin.policies.put('shop/prod', { inherits: ['shared'] });
});

/** The rows after those of the fixture. */
async function rows(reader = admin, limit = 50): Promise<readonly string[]> {
  const changes = await reader.timeline('shop', { include, limit }).all();
  return changes
    .slice(0, -3)
    .map((change) => `${change.parts.map(({ kind, rollout }) => rollout?.state ?? kind).join()}: ${summaryOf(change)}`);
}

async function rollOut({ changeRequests }: ConfmanClient, namespace: string, key: string, value: string) {
  await admin.subscribe('shop/prod', { apply: () => undefined });
  await expect.poll(async () => (await changeRequests.previewRollout(namespace)).data.instances).toBeGreaterThan(0);
  const { data: request } = await changeRequests.create(namespace, { title: 'Unpublished', operations: [{ op: 'put', key, value }] });
  await changeRequests.publish(request, { iteration: 1, rollout: {} });
  const { id } = (await changeRequests.rollout(request)).data;
  return { request, control: async (action: 'pause' | 'rollback') => admin.changeRequests.controlRollout(request, { id, action }) };
}

test('a rollout in progress is the first row, with the rest of its change, and only for callers that ask', async () => {
  const save = admin.withChange();
  await save.config.put('shop/dev', 'pool', { value: '0' });
  const { control } = await rollOut(save, 'shop/prod', 'pool', '0');
  for (const key of 'ab') await admin.config.put('shop/prod', key, { value: '1' });
  const later = ['entries: b (none) → 1', 'entries: a (none) → 1'];
  for (const limit of [1, 50]) expect(await rows(admin, limit)).toEqual(['running,entries: pool 40 → 0 in prod and 1 more', ...later]);
  Timeline.parse((await admin.timeline('shop', { include }).page()).data);
  expect(JSON.stringify(await admin.timeline('shop').all())).not.toMatch(/rollout|previews/);
  await control('pause');
  expect(await rows()).toEqual(['paused,entries: pool 40 → 0 in prod and 1 more', ...later]);
  await control('rollback');
  expect(await rows()).toEqual([...later, 'rolled-back,entries: pool (none) → 0 in dev']);
});

test('a rolled-back rollout keeps its values when its request is corrected and published', async () => {
  const { request } = await rollOut(admin, 'shop/prod', 'pool', '0');
  await admin.changeRequests.edit(request, { iteration: 1, operations: [{ op: 'put', key: 'pool', value: '50' }] });
  expect(await rows()).toEqual(['rolled-back: pool 40 → 0']);
  await admin.changeRequests.publish(request, { iteration: 2 });
  expect(await rows()).toEqual(['entries,rolled-back: pool 40 → 50']);
});

test('the rollout of a source is listed unless it is overridden, and a viewer does not see what it proposes', async () => {
  const overridden = await rollOut(admin, 'shared', 'pool', '1');
  expect(await rows()).toEqual([]);
  await overridden.control('rollback');
  await rollOut(admin.withChange(), 'shared', 'broker', 'amqp://two');
  expect(await rows()).toEqual(['running: broker amqp://one → amqp://two']);
  const viewer = client(await createKey({ role: 'viewer' }));
  expect(await rows(viewer)).toEqual(['running: ']);
  expect(JSON.stringify(await viewer.timeline('shop', { include }).all())).not.toMatch(/Unpublished|broker/);
  expect(await rows(client(await createKey({ role: 'editor', scope: ['shop'] })))).toEqual([]);
});

test('a row has no secret, restricted or long value, and tells nothing about a restricted one', async () => {
  await admin.policies.put('shop/prod', { inherits: ['shared'], restricted: ['pin'], secret: ['marked'] });
  const long = 'x'.repeat(65);
  const cases = [
    ['pool', 'two words', 'pool 40 → "two words"'],
    ['limits', '{\n  "burst": 5\n}\n', 'limits (none) → { "burst": 5 }'],
    ['motd', 'a: 1\nb: \u202e2', 'motd (none) → "a: 1↵b: •2"'],
    ['pool', long, 'pool'],
    ['password', 'hunter-22', 'password (masked)'],
    ['dsn', 'app/hunter-22', 'dsn (masked)'],
    ['marked', 'hunter', 'marked (masked)'],
    ['pin', 'hunter', 'pin (restricted)'],
    ['pin', 'hunter', 'pin (restricted)'],
    ['pin', long, 'pin (restricted)'],
  ] as const;
  for (const [key, value] of cases) await admin.config.put('shop/prod', key, { value });
  await rollOut(admin, 'shop/prod', 'pin', 'hunter');
  expect(await rows()).toEqual(['running: pin (restricted)', ...cases.map((one) => `entries: ${one[2]}`).toReversed()]);
  expect(JSON.stringify(await admin.timeline('shop', { include }).all())).not.toContain('hunter');
});

test('a change of several namespaces names that of each key, and has no value that was only rolled back', async () => {
  const save = admin.withChange();
  await save.config.put('shop/dev', 'pool', { value: '0' });
  await save.config.put('shop/dev', 'password', { value: 'hunter-22' });
  const { control } = await rollOut(save, 'shop/prod', 'ttl', '1');
  const published = 'pool (none) → 0 in dev, password (masked) in dev';
  expect(await rows()).toEqual([expect.stringContaining(`: ${published}, ttl (none) → 1 in prod`)]);
  await control('rollback');
  expect(await rows()).toEqual([expect.stringContaining(`: ${published}, ttl (rolled back) in prod`)]);
});

test('a row hides a value with a secret that has since been replaced or deleted, or was only proposed', async () => {
  await admin.policies.put('shop/prod', { inherits: ['shared'], secret: ['marked'] });
  const secrets = [
    ['shop/prod', 'password'],
    ['shop/prod', 'marked'],
    ['shared', 'token'],
  ] as const;
  for (const [namespace, key] of secrets) {
    await admin.config.put(namespace, key, { value: `hunter-${key}` });
    await admin.config.put('shop/prod', 'dsn', { value: `app/hunter-${key}` });
    await admin.config.put('shop/prod', 'dsn', { value: 'app/nothing' });
    await admin.config.put(namespace, key, { value: 'rotated-1' });
  }
  await admin.config.delete('shop/prod', 'password');
  await admin.subscribe('shop/prod', { apply: () => undefined });
  await expect.poll(async () => (await admin.changeRequests.previewRollout('shop/prod')).data.instances).toBeGreaterThan(0);
  const values = { a: 'app/hunter-new', b: '1', c: '1', secret: 'hunter-new' };
  const operations = Object.entries(values).map(([key, value]) => ({ op: 'put' as const, key, value }));
  const { data: request } = await admin.changeRequests.create('shop/prod', { title: 'Rotate', operations });
  await admin.changeRequests.publish(request, { iteration: 1, rollout: {} });
  const shown = (await rows(admin, 1)).join('\n');
  expect(shown.match(/dsn \(masked\)/g)).toHaveLength(6);
  expect(shown).toContain('a (masked), b (none) → 1');
  expect(shown).not.toContain('hunter');
});

test('a row hides the values of a key that was restricted at its time or later', async () => {
  await admin.config.put('shop/prod', 'pin', { value: '1111' });
  await admin.policies.put('shop', { restricted: ['pin'] });
  await admin.config.put('shop/prod', 'pin', { value: '2222' });
  await admin.config.delete('shop/prod', 'pin');
  await admin.policies.put('shop', {});
  await admin.config.put('shop/prod', 'pin', { value: 'off' });
  expect(await rows()).toEqual(['entries: pin (none) → off', ...Array.from({ length: 3 }, () => 'entries: pin (masked)')]);
});

test('with too many secrets to compare, a row shows only values that can contain none', async () => {
  const operations = Array.from({ length: 1000 }, (_, at) => ({ op: 'put' as const, key: `token${at}`, value: 'x' }));
  for (const value of 'abcdef') await admin.config.batch('shop/prod', { operations: operations.map((one) => ({ ...one, value })) });
  await admin.config.put('shop/prod', 'pool', { value: '50' });
  await admin.config.put('shop/prod', 'dsn', { value: 'app/anything' });
  const { data } = await admin.timeline('shop', { include, limit: 2 }).page();
  expect(data.items.map((change) => summaryOf(change))).toEqual(['dsn', 'pool 40 → 50']);
});
