/** A stream that may have a candidate gets no token past its rollback before the withdrawal. */
import { expect, test, vi } from 'vitest';
import { EventReader, type Received } from '../../http/testing/sse.ts';
import { Offers } from './offers.ts';
import { type RolloutFixture, rolloutFixture } from './testing/rollout-fixture.ts';

const prepared = rolloutFixture();

async function nextOf(r: RolloutFixture, instance: string): Promise<Received | null | undefined> {
  return r.streams.get(instance)?.next(({ event }) => event !== 'bookmark');
}

async function resume(r: RolloutFixture, instance: string, after: Received | null | undefined): Promise<void> {
  const url = `${r.n.bed.urls[1]}/api/v1/watch?namespace=${r.n.name}&subtree=false&values=true`;
  r.streams.set(instance, await EventReader.open(url, { ...r.headers(instance), 'last-event-id': after?.id ?? '' }));
}

async function rollBackBetweenWrites(r: RolloutFixture): Promise<void> {
  await r.n.bed.api.put(`${r.n.path}/config/before`, { value: '' });
  expect(await r.control('rollback')).toBe('open');
  await r.n.bed.api.put(`${r.n.path}/config/after`, { value: '' });
}

const IN_ORDER = [{ changes: [{ key: 'before' }] }, { id: null }, { changes: [{ key: 'after' }] }];

test('a node that applies a rollback together with writes withdraws the candidate between them', async () => {
  const r = await prepared();
  const instance = await r.connect();
  await r.start();
  await r.next(instance);
  const engine = r.n.bed.apis.cluster.engine('n2');
  engine.holdApply(true);
  await rollBackBetweenWrites(r);
  engine.holdApply(false);
  expect([await r.next(instance), await r.next(instance), await r.next(instance)]).toMatchObject(IN_ORDER);
  await r.start();
  expect(await r.next(instance)).toHaveProperty('changes');
});

test.each(['default', 'here', 'elsewhere'])('a stream of the group %s that resumes gets the withdrawal in order', async (group) => {
  const r = await prepared();
  const { bed, name, path } = r.n;
  if (group === 'elsewhere') bed.apis.cluster.engine('n2').without.add(group);
  if (group !== 'default') {
    await bed.group(group);
    await bed.api.put('/api/v1/cluster/routes', { prefix: name, group });
    const written = async (): Promise<unknown> => (await bed.api.put(`${path}/config/b`, { value: '' })).json['version'];
    await expect.poll(written, { timeout: 20_000 }).toContain(group);
  }
  const instance = await r.connect();
  await r.start();
  const offer = await r.streams.get(instance)?.next(({ data }) => typeof data['id'] === 'string');
  r.streams.get(instance)?.close();
  await rollBackBetweenWrites(r);
  await resume(r, instance, offer);
  expect([await r.next(instance), await r.next(instance), await r.next(instance)]).toMatchObject(IN_ORDER);
});

test('a candidate is not offered under a token that includes its rollback', async ({ onTestFinished }) => {
  const r = await prepared();
  const instance = await r.connect();
  await r.start();
  const offer = await nextOf(r, instance);
  const spy = vi.spyOn(Offers.prototype, 'read').mockImplementationOnce(async function (this: Offers, position) {
    const selection = await this.read(position);
    await r.control('rollback');
    return selection;
  });
  onTestFinished(() => spy.mockRestore());
  r.streams.get(instance)?.close();
  await resume(r, instance, offer);
  expect(await r.next(instance)).toEqual({ id: null });
});
