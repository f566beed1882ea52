/** Pauses that end with their cause. */
import { expect, test } from 'vitest';
import { RESUMES_MAX } from '../../../lib/contract/rollouts.ts';
import { rolloutFixture } from './testing/rollout-fixture.ts';
import { Fleet } from './testing/virtual-fleet.ts';

const make = rolloutFixture();
const PLAN = { maxUnavailable: '25%', stages: [25, 100], bake: '1m', timeout: '1m' };
const HOUR_S = 3600;

/** Four instances of `web`, of which the first has accepted. */
function inFirstStage(plan: object = {}): Fleet {
  const fleet = new Fleet(0, { ...PLAN, ...plan }).add('web', 4);
  expect(fleet.run(5)).toBeNull();
  return fleet;
}

function scaleToZero(fleet: Fleet): void {
  for (const { instance, status } of fleet.instances.values()) if (status === null) fleet.leave(instance);
  fleet.connected = [];
}

test('a service that was scaled to zero repeats its stage once it is back', () => {
  const fleet = inFirstStage();
  scaleToZero(fleet);
  expect([fleet.run(120), fleet.run(HOUR_S)]).toEqual(['pause no-instances', null]);
  fleet.add('web', 4, {}, 4);
  expect([fleet.run(9), fleet.run(9), fleet.run(30)]).toEqual([null, 'resume no-instances', null]);
  expect(fleet.selections.at(-1)).toHaveLength(1);
  expect(fleet.run(HOUR_S)).toBe('publish');
});

test('a rollout resumes only a few times, and only once a job without a health check has gone', () => {
  const fleet = inFirstStage({ requireHealthCheck: true });
  for (let resumes = 0; resumes <= RESUMES_MAX; resumes++) {
    fleet.add('job', 1, { checked: false });
    expect([fleet.run(1), fleet.run(60)]).toEqual(['pause not-allowed', null]);
    fleet.connected = fleet.connected.filter(({ service }) => service !== 'job');
    expect(fleet.run(60)).toBe(resumes < RESUMES_MAX ? 'resume not-allowed' : null);
  }
});

test('a pause for an instance that is down ends with its recovery', () => {
  const fleet = inFirstStage();
  const other = fleet.connected.find(({ instance }) => !fleet.instances.has(instance))!.instance;
  fleet.setCondition(other, 'unready');
  expect([fleet.run(HOUR_S), fleet.run(HOUR_S)]).toEqual(['pause unhealthy', null]);
  fleet.setCondition(other, null);
  expect([fleet.run(60), fleet.run(HOUR_S)]).toEqual(['resume unhealthy', 'publish']);
});

test('the second canary that shuts down needs a user, unlike instances of a later stage', () => {
  const first = inFirstStage();
  first.leave([...first.instances.keys()][0]!);
  expect(first.run(3)).toBeNull();
  first.leave([...first.instances.keys()][1]!);
  expect([first.run(1), first.run(HOUR_S)]).toEqual(['pause left', null]);

  const later = new Fleet(0, { ...PLAN, stages: [1, 100], maxUnavailable: 7 }).add('web', 8);
  expect([later.run(70), later.instances.size]).toEqual([null, 8]);
  const ids = [...later.instances.keys()];
  for (const id of ids.slice(1, 4)) later.leave(id);
  expect(later.run(1)).toBeNull();
  for (const id of ids.slice(4)) later.leave(id);
  expect([later.run(1), later.run(60)]).toEqual(['pause left', 'resume left']);
});

test.each([4, 8])('a canary of %i instances that shuts down during another pause is replaced, but only once', (size) => {
  const fleet = new Fleet(0, { ...PLAN, requireHealthCheck: true }).add('web', size);
  fleet.run(5);
  const canaries = [...fleet.instances.keys()];
  expect(fleet.add('job', 1, { checked: false }).run(1)).toBe('pause not-allowed');
  fleet.leave(canaries[0]!);
  fleet.connected = fleet.connected.filter(({ service }) => service !== 'job');
  expect([fleet.run(60), fleet.run(3)]).toEqual(['resume not-allowed', null]);
  for (const { instance, status } of fleet.instances.values()) if (status === null) fleet.leave(instance);
  expect([fleet.run(60), fleet.run(HOUR_S)]).toEqual(['pause left', null]);
  expect(fleet.instances.size).toBe(canaries.length + 1);
});

test('a pause for a metric without data ends with its data', () => {
  const metric = { name: 'errors', query: 'errors', max: 1 };
  const fleet = inFirstStage({ metrics: [metric] });
  const observing = (reading: object): object => ({
    metrics: [{ ...metric, failures: 0, samples: [{ ...reading, requestedMs: Infinity, wallMs: 0 }] }],
  });
  const [empty, passing] = [observing({ value: null, problem: 'no series' }), observing({ value: 0 })];
  expect([fleet.run(HOUR_S, empty), fleet.run(HOUR_S, empty), fleet.run(60, passing)]).toEqual(['pause no-data', null, 'resume no-data']);
});

test('a pause that is stored without `automatic` does not end by itself', () => {
  const fleet = inFirstStage();
  scaleToZero(fleet);
  expect(fleet.run(120)).toBe('pause no-instances');
  fleet.head = { ...fleet.head, cause: { code: 'no-instances', text: '', blamed: [] } };
  expect(fleet.add('web', 4, {}, 4).run(HOUR_S)).toBeNull();
});

test('a pause for a schema ends once that allows the value again, unless a user has paused too', async () => {
  const r = await make();
  await r.connect();
  await r.start({ stages: [100], bake: 'manual' });
  const pauseBySchema = async (): Promise<void> => {
    await r.until({ state: 'running', counts: { accepted: 1 } }, 'accepted');
    await r.ns.setPolicy({ schemas: [{ keys: 'a', schema: { const: '0' } }] });
    await r.control('advance');
    await r.until({ state: 'paused', cause: 'not-allowed', resumes: true }, 'accepted');
  };
  await pauseBySchema();
  await r.ns.setPolicy({});
  await r.until({ status: expect.stringContaining('baking') as unknown }, 'accepted');
  expect((await r.ns.show()).steps.filter(({ kind }) => kind === 'rollout-resume')).toMatchObject([{ actor: { name: 'confman' } }]);

  await pauseBySchema();
  await r.control('pause');
  const { cause, resumes } = await r.show();
  expect([cause, resumes]).toEqual(['manual', undefined]);
});

test('a pause for a withdrawn approval needs a user, or a weaker policy would publish the request', async () => {
  const r = await make({ review: { approvals: 1 } });
  await r.connect();
  await r.ns.approve('bob');
  await r.start({ stages: [100], bake: 'manual' });
  await r.until({ counts: { accepted: 1 } }, 'accepted');
  await r.ns.act('bob', '1/reviews', { verdict: 'withdraw' });
  await r.control('advance');
  const { resumes } = await r.until({ state: 'paused', cause: 'not-allowed' }, 'accepted');
  expect(resumes).toBeUndefined();
});

test('a pause that would end by itself is replaced by one for a canary that has shut down with a failed check meanwhile', async () => {
  const r = await make();
  const canary = await r.connect(undefined, { 'x-confman-traits': 'health-check' });
  await r.start({ stages: [100], bake: 'manual', requireHealthCheck: true });
  await r.until({ counts: { selected: 1 } });
  const job = await r.connect();
  await r.until({ state: 'paused', cause: 'not-allowed', resumes: true });
  await r.report(canary, 'left', 'vic', { failure: { source: 'http-probe' } });
  for (const id of [canary, job]) r.disconnect(id);
  await r.connect(undefined, { 'x-confman-traits': 'health-check' });
  expect((await r.until({ state: 'paused', cause: 'left' })).resumes).toBeUndefined();
});
