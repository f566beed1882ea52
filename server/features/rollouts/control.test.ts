/** Starting a rollout twice or beside a linked one, and ending one early. */
import { expect, test, vi } from 'vitest';
import { type RolloutFixture, rolloutFixture } from './testing/rollout-fixture.ts';

const make = rolloutFixture();
const WHEN_APPROVED = { whenApproved: true };

async function running(policy: object = {}): Promise<RolloutFixture> {
  const r = await make(policy);
  await r.connect();
  expect(await r.start()).toBe('open');
  await r.until({ counts: { selected: 1 } });
  return r;
}

async function consumerOf(source: RolloutFixture): Promise<RolloutFixture> {
  const consumer = await make({ inherits: [source.ns.name] });
  await consumer.connect();
  return consumer;
}

test('only an optional rollout with its approvals can be published now', async () => {
  const r = await running();
  expect(await r.control('publish', 'vic')).toBe('forbidden');
  expect(await r.control('publish', 'bob', { id: '1.9.x' })).toBe('rollout-ended');
  for (const [policy, outcome] of [
    [{ rollout: { required: true, bake: 'manual' } }, 'rollout-required'],
    [{ review: { approvals: 1 } }, 'not-approved'],
    [{}, 'published'],
  ] as const) {
    await r.ns.setPolicy(policy);
    expect((await r.ns.show()).canPublishNow ?? false).toBe(outcome === 'published');
    expect(await r.control('publish')).toBe(outcome);
  }
  expect(await r.ns.entries()).toEqual(['a=1@2']);
  expect(await r.show()).toMatchObject({ state: 'published', counts: { accepted: 0 } });
});

test('a start with whenApproved succeeds again, unless it asks for another plan', async () => {
  const r = await running();
  const { id } = await r.show();
  expect([await r.start({}, WHEN_APPROVED), await r.start({ bake: '1h' }, WHEN_APPROVED)]).toEqual(['open', 'rollout-in-progress']);
  await r.control('publish');
  expect([await r.start({}, WHEN_APPROVED), (await r.show()).id]).toEqual(['published', id]);
});

test('a rollout waits for that of its source or consumer, and then starts', async () => {
  const source = await running({ sharedWith: ['shop'] });
  const consumer = await consumerOf(source);
  for (const [first, second] of [
    [source, consumer],
    [consumer, source],
  ] as const) {
    expect([await second.start(), await second.start(undefined, WHEN_APPROVED)]).toEqual(['rollout-in-progress', 'open']);
    expect((await second.ns.show()).status).toBe(`Waiting for the rollout of ${first.ns.name} #1.`);
    await first.control('rollback');
    expect((await first.ns.show()).steps.at(-1)).toMatchObject({ kind: 'rollout-rollback', cause: 'manual' });
    await second.until({ state: 'running' });
  }
});

test('of two linked rollouts that start at the same moment, only one selects instances', async () => {
  const source = await make({ sharedWith: ['shop'] });
  await source.connect();
  const both = [source, await consumerOf(source)];
  await Promise.all(both.map(async (r) => r.start(undefined, WHEN_APPROVED)));
  const selecting = async (): Promise<RolloutFixture[]> => {
    source.skip(500);
    const requests = await Promise.all(both.map(async ({ ns }) => ns.show()));
    return both.filter((_, at) => requests[at]?.steps.some(({ kind }) => kind === 'rollout-stage'));
  };
  await expect.poll(selecting, { timeout: 30_000 }).not.toHaveLength(0);
  const [first] = await selecting();
  await first!.until({ status: expect.stringContaining('baking') as unknown }, 'accepted');
  expect(await selecting()).toHaveLength(1);
  await first!.control('rollback');
  await expect.poll(selecting, { timeout: 30_000 }).toHaveLength(2);
});

test('a rollout that counts as the earlier one waits for a linked first stage that is not committed yet', async () => {
  const source = await make({ sharedWith: ['shop'] });
  await source.connect();
  const consumer = await consumerOf(source);
  const unlinked = await make();
  await unlinked.connect();
  // With equal times, the names decide which one counts as earlier.
  const [earlier, later] = source.ns.name < consumer.ns.name ? [source, consumer] : [consumer, source];
  vi.spyOn(Date, 'now').mockReturnValue(Date.now());
  const engine = source.ns.fixture.apis.cluster.engine('n1');
  const propose = engine.propose.bind(engine);
  const [start, stage] = [`${earlier.ns.name} rollout-start`, `${later.ns.name} rollout-stage`];
  const held = new Map<string, () => void>();
  vi.spyOn(engine, 'propose').mockImplementation(async (group, command, options) => {
    const step = command.body.type === 'step-change' ? `${command.body.namespace} ${command.body.step.kind}` : '';
    if ([start, stage].includes(step) && !held.has(step)) await new Promise<void>((resolve) => void held.set(step, resolve));
    return propose(group, command, options);
  });
  const isHeld = (step: string): boolean => {
    source.skip(100);
    return held.has(step);
  };
  const starting = earlier.start();
  await expect.poll(() => held.has(start), { timeout: 30_000 }).toBe(true);
  await later.start();
  await expect.poll(() => isHeld(stage), { timeout: 30_000 }).toBe(true);
  held.get(start)?.();
  expect(await starting).toBe('open');
  // Once a newer rollout has selected an instance, the job has also decided on the first stage of `earlier`.
  await unlinked.start();
  await unlinked.until({ counts: { selected: 1 } });
  held.get(stage)?.();
  await later.until({ counts: { selected: 1 } });
  expect((await earlier.ns.show()).steps.map(({ kind }) => kind)).not.toContain('rollout-stage');
});
