/** What the rollout of a source owes its consumers. */
import { expect, test } from 'vitest';
import { type RolloutFixture, rolloutFixture } from './testing/rollout-fixture.ts';

const make = rolloutFixture();
const PLAN = { required: true, stages: [100], bake: '1s' };

/** A source, and a consumer that inherits its key `a`. */
async function linked(rollout: object): Promise<readonly [RolloutFixture, RolloutFixture]> {
  const source = await make({ rollout, sharedWith: ['shop'] });
  const consumer = await make({ inherits: [source.ns.name] });
  await consumer.ns.fixture.api.delete(`${consumer.ns.path}/config/a`);
  await consumer.ns.setPolicy({ rollout, inherits: [source.ns.name] });
  return [source, consumer];
}

test("a consumer's minInstances counts its own instances, at the start and at the end", async () => {
  const [source, consumer] = await linked({ ...PLAN, minInstances: 1 });
  await source.connect();
  const { json } = await source.ns.fixture.api.post(`${source.ns.path}/change-requests/1/publish`, { iteration: 1, rollout: {} });
  expect([json['code'], json['detail']]).toEqual(['no-instances', expect.stringContaining(`1 connected instance of ${consumer.ns.name}`)]);

  const id = await source.connectThrough(consumer);
  expect(await source.start({})).toBe('open');
  await source.until({ counts: { selected: 1 } });
  source.disconnect(id);
  const status = `paused: ${consumer.ns.name} requires 1 instance of its own, and fewer took part`;
  await source.until({ status, resumes: true }, 'accepted');
  await source.connectThrough(consumer);
  const { gaps } = await source.until({ state: 'published' }, 'accepted');
  expect(gaps).toBeUndefined();
});

test('a consumer that overrides every key needs no instances', async () => {
  const rollout = { ...PLAN, minInstances: 1 };
  const source = await make({ rollout, sharedWith: ['shop'] });
  await make({ rollout, inherits: [source.ns.name] });
  await source.connect();
  expect(await source.start({})).toBe('open');
  await source.until({ state: 'published' }, 'accepted');
});

test('other consumers without instances are named as untested, to those who may read them', async () => {
  const [source, consumer] = await linked(PLAN);
  await source.connect();
  await source.start({});
  const gap = `untested in ${consumer.ns.name}, which had no instances`;
  await source.until({ status: `published; ${gap}`, gaps: [gap] }, 'accepted');
  expect(await source.ns.show()).toMatchObject({ status: `Published; ${gap}.`, rollout: { gaps: [gap] } });
  const { api } = source.ns.fixture;
  const key = await api.post('/api/v1/keys', { name: 'scoped', role: 'editor', scope: [source.ns.name] });
  expect((await source.ns.show(key.json['secret'] as string)).rollout?.gaps).toEqual(['untested in 1 consumer, which had no instances']);
  const { json } = await api.get(`/api/v1/audit?namespace=${source.ns.name}&action=rollout.published`);
  expect(json['items']).toMatchObject([{ message: '#1: consumers without instances: 1' }]);
});

test('an instance whose key names the source gets a restricted candidate', async () => {
  const source = await make({ sharedWith: ['shop'], restricted: ['a'] });
  const consumer = await make({ inherits: [source.ns.name] });
  const { api } = consumer.ns.fixture;
  await api.delete(`${consumer.ns.path}/config/a`);
  const key = { name: 'app', role: 'viewer', scope: [consumer.ns.name], reveal: true, revealSources: [source.ns.name] };
  const id = await source.connectThrough(consumer, String((await api.post('/api/v1/keys', key)).json['secret']));
  expect(await source.start()).toBe('open');
  await source.until({ counts: { selected: 1 } });
  expect(await source.next(id)).toMatchObject({ changes: [{ key: 'a', value: '1' }] });
});
