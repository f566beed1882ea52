/** A stream that may have a candidate gets no token past its rollback before the withdrawal. */
import { expect, test, vi } from 'vitest';
import { EventReader, type Received } from '../../http/testing/sse.ts';
import { Offers } from './offers.ts';
import { type RolloutFixture, rolloutFixture } from './testing/rollout-fixture.ts';

const prepared = rolloutFixture();

async function nextOf(env: RolloutFixture, instance: string): Promise<Received | null | undefined> {
  return env.streams.get(instance)?.next(({ event }) => event !== 'bookmark');
}

async function resume(env: RolloutFixture, instance: string, after: Received | null | undefined): Promise<void> {
  const url = `${env.ns.fixture.urls[1]}/api/v1/watch?namespace=${env.ns.name}&subtree=false&values=true`;
  env.streams.set(instance, await EventReader.open(url, { ...env.headers(instance), 'last-event-id': after?.id ?? '' }));
}

async function rollBackBetweenWrites(env: RolloutFixture): Promise<void> {
  await env.ns.fixture.api.put(`${env.ns.path}/config/before`, { value: '' });
  expect(await env.control('rollback')).toBe('open');
  await env.ns.fixture.api.put(`${env.ns.path}/config/after`, { value: '' });
}

const IN_ORDER = [{ changes: [{ key: 'before' }] }, { id: null }, { changes: [{ key: 'after' }] }];

test('a node that applies a rollback together with writes withdraws the candidate between them', async () => {
  const env = await prepared();
  const instance = await env.connect();
  await env.start();
  await env.next(instance);
  const engine = env.ns.fixture.apis.cluster.engine('n2');
  engine.pauseApply(true);
  await rollBackBetweenWrites(env);
  engine.pauseApply(false);
  expect([await env.next(instance), await env.next(instance), await env.next(instance)]).toMatchObject(IN_ORDER);
  await env.start();
  expect(await env.next(instance)).toHaveProperty('changes');
});

test.each(['default', 'here', 'elsewhere'])('a stream of the group %s that resumes gets the withdrawal in order', async (group) => {
  const env = await prepared();
  const { fixture, name, path } = env.ns;
  if (group === 'elsewhere') fixture.apis.cluster.engine('n2').missingGroups.add(group);
  if (group !== 'default') {
    await fixture.group(group);
    await fixture.api.put('/api/v1/cluster/routes', { prefix: name, group });
    const written = async (): Promise<unknown> => (await fixture.api.put(`${path}/config/b`, { value: '' })).json['version'];
    await expect.poll(written, { timeout: 20_000 }).toContain(group);
  }
  const instance = await env.connect();
  await env.start();
  const offer = await env.streams.get(instance)?.next(({ data }) => typeof data['id'] === 'string');
  env.streams.get(instance)?.close();
  await rollBackBetweenWrites(env);
  await resume(env, instance, offer);
  expect([await env.next(instance), await env.next(instance), await env.next(instance)]).toMatchObject(IN_ORDER);
});

test('a candidate is not offered under a token that includes its rollback', async ({ onTestFinished }) => {
  const env = await prepared();
  const instance = await env.connect();
  await env.start();
  const offer = await nextOf(env, instance);
  const spy = vi.spyOn(Offers.prototype, 'read').mockImplementationOnce(async function (this: Offers, position) {
    const selection = await this.read(position);
    await env.control('rollback');
    return selection;
  });
  onTestFinished(() => spy.mockRestore());
  env.streams.get(instance)?.close();
  await resume(env, instance, offer);
  expect(await env.next(instance)).toEqual({ id: null });
});
