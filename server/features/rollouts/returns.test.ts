/** A rollback and what follows it: the next rollout, `immediate`, and emergency writes. */
import { expect, onTestFinished, test, vi } from 'vitest';
import { SILENT_MS } from '../../../lib/contract/rollouts.ts';
import type { Rollout } from '../../../lib/contract/schemas/rollouts.ts';
import { put } from '../change-requests/testing/review-fixture.ts';
import { type NodeReturns, hasReturned } from './returns.ts';
import { type RolloutFixture, rolloutFixture } from './testing/rollout-fixture.ts';

const make = rolloutFixture();
const PLAN = { stages: [100], bake: 'manual', maxUnavailable: 1 };
const WEB = { 'x-confman-service': 'web' };
let sequence = 0;

/** Two instances that run the candidate of request 1. */
class Returning {
  readonly r: RolloutFixture;
  readonly instances: readonly [string, string];
  readonly id: string;

  constructor(r: RolloutFixture, instances: readonly [string, string], id: string) {
    this.r = r;
    this.instances = instances;
    this.id = id;
  }

  static async start(policy: object = {}): Promise<Returning> {
    const r = await make(policy);
    const connect = async (process: string): Promise<string> => r.connect(undefined, { ...WEB, 'x-confman-process': process });
    const instances = [`${r.ns.name.slice(5)}-process-0`, `${r.ns.name.slice(5)}-process-1`] as const;
    for (const one of instances) await connect(one);
    await r.start(PLAN);
    await r.until({ counts: { accepted: 2 } }, 'accepted');
    for (const one of r.streams.keys()) expect(await r.next(one)).toHaveProperty('changes');
    return new Returning(r, instances, (await r.show()).id);
  }

  /** @returns the state of the permit */
  async send(at: 0 | 1, status: string, more: object = {}): Promise<unknown> {
    const { r, id, instances } = this;
    const body = { sequence: ++sequence, status, values: 'old', namespaces: [{ namespace: r.ns.name, leaves: id }], ...more };
    const headers = { ...r.headers(instances[at]), ...WEB };
    return (await r.ns.fixture.apis.apps[1]!.inject({ method: 'POST', url: '/api/v1/permits', headers, body })).json<{ state: string }>()
      .state;
  }

  /** Afterwards the first instance switches, and the second waits. */
  async rollBack(): Promise<void> {
    await this.r.control('rollback');
    for (const one of this.r.streams.keys()) expect(await this.r.next(one)).toEqual({ id: null });
    await expect.poll(async () => this.send(0, 'requested'), { timeout: 20_000 }).toBe('granted');
    expect([await this.send(0, 'switching'), await this.send(1, 'requested')]).toEqual(['granted', 'waiting']);
  }
}

async function queue({ ns }: RolloutFixture, number: number): Promise<void> {
  if (number > 1) await ns.propose('ann', [put('b', '1')]);
  expect(await ns.act('ann', `${number}/publish`, { whenApproved: true, rollout: PLAN })).toBe('open');
}

async function untilStatus(r: RolloutFixture, number: number, status: string): Promise<void> {
  const read = async (): Promise<string> => {
    r.skip(100);
    return (await r.ns.show('ann', number)).status;
  };
  await expect.poll(read, { timeout: 20_000, interval: 20 }).toBe(status);
}

/** Whether a start is refused once the instances have had time to react. */
async function isRefused(r: RolloutFixture, number: number): Promise<boolean> {
  r.skip(2500);
  return (await r.ns.act('ann', `${number}/publish?dryRun=true`, { rollout: PLAN })) === 'rollout-in-progress';
}

test('the next request waits until the last instance has returned, and says so', async () => {
  const fleet = await Returning.start();
  const { r } = fleet;
  await queue(r, 2);
  await fleet.rollBack();
  await untilStatus(r, 2, 'Waiting for the instances to return from the rollback of #1.');
  expect((await r.ns.show('ann', 2)).waiting).toMatchObject({ cause: 'rollout', returning: true, behind: { number: 1 } });
  await fleet.send(0, 'healthy');
  await fleet.send(1, 'switching');
  expect(await isRefused(r, 2)).toBe(true);
  await fleet.send(1, 'healthy');
  await untilStatus(r, 2, 'Rolling out.');
});

test('a start without whenApproved joins the queue while instances return', async () => {
  const fleet = await Returning.start();
  const { r } = fleet;
  await r.ns.propose('ann', [put('b', '1')]);
  await fleet.rollBack();
  expect(await r.ns.act('ann', '2/publish', { rollout: PLAN })).toBe('open');
  await untilStatus(r, 2, 'Waiting for the instances to return from the rollback of #1.');
  for (const at of [0, 1] as const) await fleet.send(at, 'healthy');
  await untilStatus(r, 2, 'Rolling out.');
});

test('a source waits for the instances of its consumer, also after an immediate rollback, which needs no permits', async () => {
  const source = await make({ sharedWith: ['shop'] });
  const fleet = await Returning.start({ inherits: [source.ns.name] });
  await source.connect();
  await queue(source, 1);
  await fleet.send(0, 'unready');
  await fleet.r.control('rollback', 'bob', { immediate: true });
  await untilStatus(source, 1, `Waiting for the instances to return from the rollback of ${fleet.r.ns.name} #1.`);
  expect(await isRefused(source, 1)).toBe(true);
  await fleet.send(0, 'ready');
  await untilStatus(source, 1, 'Rolling out.');
});

test('a node that has not applied the rollback keeps the turn for its instances', async () => {
  const { r } = await Returning.start();
  await queue(r, 2);
  const engine = r.ns.fixture.apis.cluster.engine('n2');
  engine.pauseApply(true);
  onTestFinished(() => engine.pauseApply(false));
  await r.control('rollback');
  expect(await isRefused(r, 2)).toBe(true);
  engine.pauseApply(false);
  await untilStatus(r, 2, 'Rolling out.');
});

test('after its timeout a rollback gives up its turn, and can still be made immediate without touching the next rollout', async () => {
  const fleet = await Returning.start();
  const { r } = fleet;
  await queue(r, 2);
  await fleet.rollBack();
  const later = vi.spyOn(Date, 'now').mockImplementation(() => Math.round(performance.timeOrigin + performance.now()) + 301_000);
  onTestFinished(() => later.mockRestore());
  await untilStatus(r, 2, 'Rolling out.');
  const selected = async (): Promise<string | undefined> =>
    ((await r.ns.fixture.api.get(`${r.ns.path}/change-requests/2/rollout`)).json as Rollout).instances[0]?.name;
  const stream = await vi.waitUntil(selected, { timeout: 20_000 });
  expect(await r.next(stream)).toMatchObject({ changes: [{ key: 'b' }] });
  expect(await fleet.send(1, 'requested')).toBe('waiting');

  expect(await r.control('rollback', 'bob', { immediate: true })).toBe('open');
  await r.ns.fixture.api.put(`${r.ns.path}/config/after`, { value: '' });
  expect(await r.next(stream)).toMatchObject({ changes: [{ key: 'after' }] });
  expect(await fleet.send(1, 'requested')).toBe('none');
});

test.each(['its namespace', 'a source'])('an emergency write to %s does not wait for the batches, unlike another write', async (place) => {
  const source = await make({ sharedWith: ['shop'] });
  const fleet = await Returning.start({ inherits: [source.ns.name] });
  await fleet.rollBack();
  const { ns } = place === 'a source' ? source : fleet.r;
  await ns.fixture.api.put(`${ns.path}/config/plain`, { value: '1' });
  expect(await fleet.send(1, 'requested')).toBe('waiting');
  await ns.propose('root', [put('urgent', '1')]);
  expect(await ns.act('root', '2/publish', { emergency: 'Outage' })).toBe('published');
  await expect.poll(async () => fleet.send(1, 'requested')).toBe('none');
});

test('instances count as returned only on the word of a coordinator, and a silent node has time to hand its own over', () => {
  const node: NodeReturns = { isPending: false, offered: ['p'] };
  const coordinator: NodeReturns = { isPending: false, offered: [], restarting: ['other'] };
  expect([hasReturned([node, coordinator], 0), hasReturned([node, node], SILENT_MS)]).toEqual([true, false]);
  expect([hasReturned([null, coordinator], SILENT_MS - 1), hasReturned([null, coordinator], SILENT_MS)]).toEqual([false, true]);
});
