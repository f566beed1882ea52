/** Metrics through the API and the real driver, with scripted responses. The trials have the real Prometheus. */
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { afterAll, beforeEach, expect, test, vi } from 'vitest';
import { type RolloutFixture, rolloutFixture } from '../testing/rollout-fixture.ts';
import { Fleet } from '../testing/virtual-fleet.ts';
import { MetricMonitor } from './monitor.ts';
import { readMetric } from './prometheus.ts';
import { latestText, verdictOf } from './samples.ts';

const vector = (...values: string[]) => ({ data: { result: values.map((one) => ({ metric: { pod: 'LABEL' }, value: [1, one] })) } });
const SYNTAX = { code: 400, error: 'invalid parameter "query": 1:4: parse error: unclosed left parenthesis' };
let respond: (query: string, isPast: boolean) => object;
const server = createServer((request, response) => {
  void text(request).then((form) => {
    const body: { code?: number } = respond(new URLSearchParams(form).get('query') ?? '', new URLSearchParams(form).has('time'));
    return response.writeHead(body.code ?? 200).end(JSON.stringify(body));
  });
}).listen(0, '127.0.0.1');
await once(server, 'listening');
afterAll(() => void server.close());
beforeEach(() => {
  respond = () => vector('0');
  // On a busy machine, a timeout would replace the scripted response.
  vi.spyOn(AbortSignal, 'timeout').mockImplementation(() => new AbortController().signal);
});

const prometheus = { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, tokenFile: null, caFile: null, tenant: null };
const prepared = rolloutFixture({ settings: { prometheus } });
const METRIC = { name: 'errors', query: 'e{pod=~"$instances"}', max: 0.01 };
const RULE = { required: true, bake: '1s', timeout: '15s', metrics: [METRIC] };
const FLEET = { instances: null, others: null };
const save = async ({ ns }: RolloutFixture, policy: object, path = ns.name) =>
  ns.fixture.api.put(`/api/v1/namespaces/${encodeURIComponent(path)}/policy`, policy);

test.each([
  [vector('0.001', '0.01'), 0.01],
  [vector('0', 'NaN', '0.2'), 0.2],
  [vector('+Inf'), Number.MAX_VALUE],
  [{ data: { result: [1, '0.005'] } }, 0.005],
  [{ ...vector('0'), warnings: ['PromQL info: metric might not be a counter'] }, 0],
  [{ ...vector('0'), warnings: ['a store of LABEL is down'] }, null],
  [vector('0', 'NaN'), null],
  [{ ...vector('0'), isPartial: true }, null],
  [vector(), null],
  [{ data: { result: [1, ''] } }, null],
  [{ data: { result: [{ values: [[1, '0']] }] } }, null],
  [{ code: 422, error: 'duplicate series {pod="LABEL"}' }, null],
  [{}, null],
])('%j has the value %s', async (body, value) => {
  respond = () => body;
  const reading = await readMetric(prometheus, METRIC, FLEET, 60_000);
  expect(reading.value).toBe(value);
  expect(JSON.stringify(reading)).not.toContain('LABEL');
});

test("the canary's errors roll back the first stage, although its bake is over", async () => {
  const env = await prepared({ rollout: RULE });
  const [canary, other] = [await env.connect('vic', { 'x-confman-traits': 'canary' }), await env.connect()];
  respond = (query, isPast) => vector(!isPast && query.includes(canary) && !query.includes(other) ? '0.20004' : '0');
  await env.start({});
  const verdict = 'errors is 0.2, above its limit of 0.01';
  await env.until({ metrics: [{ name: 'errors', max: 0.01, status: verdict }] }, 'accepted');
  await env.until({ state: 'rolled-back', cause: 'metric', stage: 1 }, 'accepted');
  expect((await env.ns.fixture.api.get(`/api/v1/audit?namespace=${env.ns.name}&action=rollout.rolled-back`)).text).toContain(verdict);
});

test('no data pauses also after a manual bake, and an emergency skips it for one stage', async () => {
  const env = await prepared({ rollout: { ...RULE, bake: 'manual' } });
  await Promise.all([env.connect(), env.connect()]);
  const endBake = async (stage: number) => {
    await env.until({ stage, status: 'baking until somebody advances the rollout' }, 'accepted');
    expect(await env.control('advance')).toBe('open');
  };
  respond = () => vector();
  await env.start({});
  await endBake(1);
  await env.until({ cause: 'no-data', status: 'paused: the metric errors (limit 0.01) has no data: the result is empty' }, 'accepted');
  expect(await env.control('advance')).toBe('rollout-required');
  await env.control('advance', 'root', { emergency: 'no traffic' });
  await endBake(4);
  await env.until({ cause: 'no-data' }, 'accepted');
  respond = (query) => (query.includes('instance-') ? vector('0') : vector());
  await env.control('resume');
  await endBake(4);
  await env.until({ state: 'published' }, 'accepted');
});

test('a rollout can neither bring a metric nor drop a required one', async () => {
  const env = await prepared({ rollout: RULE });
  await env.connect();
  expect(await env.start({ metrics: [{ ...METRIC, query: 'secret' }] })).toBe('invalid-body');
  expect(await env.start({ metrics: [] })).toBe('rollout-required');
  expect(await env.start({ metrics: [METRIC] })).toBe('open');
});

test('saving refuses a new mistake, and warns of what would pause or has no effect', async () => {
  const env = await prepared({ rollout: RULE });
  const changed = { rollout: { ...RULE, metrics: [{ ...METRIC, query: 'rate(e{pod=~"$others"}[1m])' }] } };
  respond = () => SYNTAX;
  expect(await save(env, changed)).toMatchObject({ status: 400, text: expect.stringContaining('unclosed left parenthesis') as unknown });
  expect((await save(env, { rollout: RULE, label: 'Live' })).json['warnings']).toContainEqual(expect.stringContaining('would pause'));
  respond = (query) => (query.includes('.+') ? vector('0') : vector());
  const { json } = await save(env, changed, `${env.ns.name}/below`);
  for (const part of ['one canary', 'last stage', 'window', 'no effect'])
    expect(json['warnings']).toContainEqual(expect.stringContaining(part));
  expect(await readMetric(null, METRIC, FLEET, 1)).toMatchObject({
    kind: 'mistake',
    problem: expect.stringContaining('prometheus-url') as unknown,
  });
});

test('removing a metric or leaving out a service weakens a policy, and adding a metric does not', async () => {
  const env = await prepared({ rollout: RULE });
  expect((await save(env, { rollout: { ...RULE, metrics: [] } })).json['weaker']).toEqual([expect.stringContaining('a metric')]);
  expect((await save(env, { rollout: RULE })).json['weaker']).toEqual([]);
  expect((await save(env, { rollout: { ...RULE, metrics: [{ ...METRIC, max: 0 }] } })).json['weaker']).toEqual([]);
  expect((await save(env, { rollout: { ...RULE, metrics: [{ ...METRIC, except: ['cron'] }] } })).text).toContain('is removed or changed');
});

test('a source is at least as strict as its consumer', async () => {
  const source = await prepared({ sharedWith: ['shop'], rollout: RULE });
  await prepared({ inherits: [source.ns.name], rollout: RULE });
  const change = async (...metrics: object[]) => (await save(source, { sharedWith: ['shop'], rollout: { ...RULE, metrics } })).json;
  expect(await change()).toMatchObject({ code: 'link-conflict' });
  expect(await change({ ...METRIC, max: 0.02 })).toMatchObject({ code: 'link-conflict' });
  expect(await change({ ...METRIC, max: undefined, min: 0 })).toMatchObject({ code: 'link-conflict' });
  for (const query of ['one', 'two'])
    expect((await change({ ...METRIC, query }))['weaker']).toContainEqual(expect.stringContaining('another query'));
});

test.each([
  ['30s', 30],
  ['1h', 300],
  ['manual', 300],
])('without a range and with the bake %s, high values count after %d s', async (bake, seconds) => {
  const fleet = new Fleet(1, { bake });
  fleet.run(3);
  const monitor = new MetricMonitor(null, [{ ...METRIC, query: 'recorded:rate1m' }], () => async () => ({ value: 0.2 }));
  const { head, instances, connected } = fleet;
  for (let now = 0; now <= seconds; now += 10) {
    await monitor.poll(fleet.timers!, { head, instances, connected, nowMs: now * 1000, wallMs: 0 });
    expect(monitor.states[0]?.failures).toBe(Number(now === seconds));
  }
});

const withoutData = (failures: number) => ({
  metrics: [{ ...METRIC, failures, samples: [{ value: null, problem: '', requestedMs: Infinity, wallMs: 0 }] }],
});

test('an advance does not take one lost query after high values for missing data', () => {
  const fleet = new Fleet(1, { metrics: [METRIC] });
  fleet.run(3);
  fleet.head = { ...fleet.head, advanced: true, waived: true };
  expect([fleet.run(60, withoutData(2)), fleet.run(5, withoutData(0))]).toEqual([null, 'publish']);
});

test('an advance does not take a lost query for missing data after a high value that did not count yet', () => {
  const fleet = new Fleet(1, { metrics: [METRIC] });
  fleet.run(3);
  fleet.head = { ...fleet.head, advanced: true, waived: true };
  const [state] = withoutData(0).metrics;
  const samples = [{ value: 0.2, requestedMs: 0, wallMs: 0 }, ...state!.samples];
  expect(fleet.run(60, { metrics: [{ ...state!, samples }] })).toBeNull();
});

test("the probe of a shared value needs no data of other services' metrics, but its stage does", () => {
  const fleet = new Fleet(0, { bake: '1s', timeout: '20s', maxUnavailable: 1 })
    .add('a', 2, { inherits: true })
    .add('b', 2, { inherits: true });
  expect([fleet.run(60, withoutData(0)), fleet.selections]).toEqual(['pause no-data', [['a0'], ['b0']]]);
});

test('a plan above or below that displaces a metric weakens the policy', async () => {
  const env = await prepared({ rollout: { metrics: [METRIC] } });
  const warning: unknown = expect.stringContaining('would not be judged by errors');
  expect((await save(env, { rollout: { paceWrites: true } }, `${env.ns.name}/a`)).json['weaker']).toContainEqual(warning);
  await save(env, { rollout: RULE }, `${env.ns.name}/b`);
  expect((await save(env, { rollout: { required: true, metrics: [{ ...METRIC, max: 1 }] } })).json['weaker']).toContainEqual(warning);
});

test('a manual bake lasts for the window of its query, however early it is advanced', async () => {
  const fleet = new Fleet(1, { bake: 'manual' });
  fleet.run(3);
  const monitor = new MetricMonitor(prometheus, [{ ...METRIC, query: 'rate(e[20s])' }]);
  const { head, instances, connected } = fleet;
  for (const [at, verdict] of ['pending', 'pending', 'passed'].entries()) {
    await monitor.poll(fleet.timers!, { head: { ...head, advanced: true }, instances, connected, nowMs: at * 10_000, wallMs: 0 });
    expect(verdictOf(monitor.states[0]!, 0)).toBe(verdict);
  }
});

test.each([
  [vector('NaN'), 'passed'],
  [vector('0', 'NaN'), 'passed'],
  [vector(), 'pending'],
  [{ code: 503 }, 'pending'],
])('after %j within its window, a passing value is %s', async (body, verdict) => {
  const fleet = new Fleet(1);
  fleet.run(3);
  const monitor = new MetricMonitor(prometheus, [{ ...METRIC, query: 'rate(e[20s])' }]);
  const { head, instances, connected } = fleet;
  for (const at of [0, 1, 2]) {
    respond = () => (at === 1 ? body : vector('0'));
    await monitor.poll(fleet.timers!, { head, instances, connected, nowMs: at * 10_000, wallMs: 0 });
  }
  expect(verdictOf(monitor.states[0]!, 0)).toBe(verdict);
});

/** Polls once for each entry, which has the values by instance. Two services of one instance are affected, and `idle0` is not. */
async function judge(
  rounds: readonly Record<string, string>[],
  past: Record<string, string> = {},
  prepare?: (fleet: Fleet) => unknown,
  query = `rate(${METRIC.query}[5s])`,
) {
  const fleet = new Fleet(0, { maxUnavailable: 1 }).add('cart', 1).add('pay', 1).add('idle', 1);
  fleet.behaviour.set('idle', 'unaffected');
  fleet.run(5);
  prepare?.(fleet);
  fleet.run(5);
  const monitor = new MetricMonitor(prometheus, [{ ...METRIC, query }]);
  const { head, instances, connected } = fleet;
  // The first poll begins the window, so its values do not count.
  for (const [at, now] of [...rounds.slice(0, 1), ...rounds].entries()) {
    respond = (sent, isPast) =>
      vector(
        ...Object.entries(isPast ? past : now)
          .flatMap(([name, value]) => (sent.includes(name) ? value : []))
          .slice(0, 1),
      );
    await monitor.poll(fleet.timers!, { head, instances, connected, nowMs: at * 10_000, wallMs: 0 });
  }
  const state = monitor.states[0]!;
  return { verdict: verdictOf(state, 0), failures: state.failures, text: latestText(state), warning: monitor.warning };
}

test('each service has its own row of failures, which only its passing value ends', async () => {
  const [pay, cart] = [
    { cart: '0', pay: '0.2' },
    { cart: '0.5', pay: '0' },
  ];
  expect(await judge([pay, cart, pay])).toMatchObject({ failures: 1 });
  expect(await judge([pay, { cart: '0' }, pay, { ...cart, pay: '0.2' }])).toMatchObject({
    failures: 3,
    text: 'errors of pay is 0.2, above its limit of 0.01',
  });
});

test('a service that a metric has never seen is named, and one whose data has ended is awaited', async () => {
  expect(await judge([{ cart: '0', pay: '0' }])).toMatchObject({ verdict: 'passed', warning: undefined });
  expect(await judge([{ cart: '0' }])).toMatchObject({
    verdict: 'passed',
    text: 'errors of cart is 0, within its limit of 0.01; it does not cover pay',
    warning: 'not covered by any metric: pay',
  });
  expect(await judge([{ cart: '0' }], { pay: '0' })).toMatchObject({ verdict: 'no-data' });
});

test('a service that a metric has never seen does not start the window again', async () => {
  const rounds: Record<string, string>[] = [{ cart: '0' }, { cart: '0', pay: 'NaN' }, { cart: '0' }];
  expect(await judge(rounds)).toMatchObject({ verdict: 'passed', warning: 'not covered by any metric: pay' });
});

test('a stage that waits for a window after its bake names the metric and the window', () => {
  const metric = { ...METRIC, query: 'rate(e[15s] offset 1m)' };
  const fleet = new Fleet(1, { metrics: [metric] });
  const waitingAfter = (requestedMs: number) => {
    fleet.run(600, { metrics: [{ ...metric, failures: 0, samples: [{ value: 0, isEarly: true, requestedMs, wallMs: 0 }] }] });
    return fleet.timers?.waiting;
  };
  expect(waitingAfter(0)).toBe('waiting for the metrics to confirm');
  expect(waitingAfter(Infinity)).toBe('waiting until the metric errors has had data for its whole window of 1m15s');
});

test('a metric is skipped only if it sees an unaffected service, and no other', async () => {
  expect(await judge([{ idle: '0.5' }])).toMatchObject({ verdict: 'passed', warning: 'not covered by any metric: cart, pay' });
  expect(await judge([{ idle: '0' }], { cart: '0' })).toMatchObject({ verdict: 'no-data' });
  expect(await judge([{}])).toMatchObject({ verdict: 'no-data' });
});

test('a metric that has series of an idle service is not skipped', async () => {
  expect(await judge([{ idle: '0', pay: 'NaN' }])).toMatchObject({ verdict: 'no-data' });
});

test('the pass of a query without a range is qualified', async () => {
  expect((await judge([{ cart: '0', pay: '0' }], {}, undefined, METRIC.query)).warning).toMatch(/^errors has no range/);
});

test('the pass of a query with a fixed time is qualified, and that of one with a baseline is not', async () => {
  const warningOf = async (modifier: string) =>
    (await judge([{ cart: '0', pay: '0' }], {}, undefined, `rate(${METRIC.query}[5s]) / rate(e[5s] ${modifier})`)).warning;
  expect([await warningOf('@ 5'), await warningOf('offset 1d')]).toEqual([expect.stringContaining('unknown length'), undefined]);
});

test('a service whose instances have all left is not covered', async () => {
  expect(await judge([{ cart: '0' }], {}, (fleet) => fleet.leave('pay0'))).toMatchObject({ warning: 'not covered by any metric: pay' });
});

test.each([
  ['a host', { name: 'host/2' }, expect.stringMatching(/^the metrics of a, b may include other services/)],
  ['a name', { name: 'host/1' }, expect.stringMatching(/^the metrics of a, b may include other services/)],
  ['a process', { name: 'host/1', process: 'p' }, undefined],
  ['nothing', { name: 'host2/1' }, undefined],
])('the warning for two services that share %s', async (_, second, warning: unknown) => {
  const add = (fleet: Fleet) => fleet.add('a', 1, { name: 'host/1', process: 'p' }).add('b', 1, second);
  expect(await judge([{ cart: '0', pay: '0', host: '0' }], {}, add)).toMatchObject({ verdict: 'passed', warning });
});

test('a failed control query is no data, and is named as the cause', async () => {
  respond = (query) => (query.includes('i0') ? vector('0') : { code: 503 });
  const fleet = new Fleet(1);
  fleet.run(3);
  const monitor = new MetricMonitor(prometheus, [METRIC]);
  const { head, instances, connected } = fleet;
  await monitor.poll(fleet.timers!, { head, instances, connected, nowMs: 0, wallMs: 0 });
  expect(latestText(monitor.states[0]!)).toContain('has no data: when $instances matches nobody, Prometheus returned status 503');
});

test('a query that passes for nobody is named at saving, in the verdict and in the audit log', async () => {
  const env = await prepared();
  const { text: saved } = await save(env, { rollout: { ...RULE, required: false } });
  expect(saved).toMatch(/proves nothing.*the metric errors has no range/);
  await env.connect();
  await env.start({});
  const { status } = await env.until({ state: 'published' }, 'accepted');
  const audit = await env.ns.fixture.api.get(`/api/v1/audit?namespace=${env.ns.name}&action=rollout.published`);
  for (const report of [status, audit.text]) expect(report).toMatch(/not covered by any metric: .*proves nothing/);
});

async function withUnmeasuredService(rule: object): Promise<RolloutFixture> {
  const env = await prepared({ rollout: { ...RULE, ...rule } });
  const web = await env.connect('vic', { 'x-confman-service': 'web' });
  await env.connect('vic', { 'x-confman-service': 'cron' });
  respond = (query) => (query.includes(web) ? vector('0') : vector());
  await env.start({});
  return env;
}

test('a service that no metric covers pauses a required rollout, until a metric covers it', async () => {
  const env = await withUnmeasuredService({});
  expect((await env.until({ state: 'paused', cause: 'no-data' }, 'accepted')).status).toContain('no metric covers the service cron');
  respond = (query) => ([...env.streams.keys()].some((id) => query.includes(id)) ? vector('0') : vector());
  expect((await env.until({ state: 'published' }, 'accepted')).status).not.toContain('not covered');
});

test.each([
  ['the plan is not required', { required: false }],
  ['the metric leaves it out', { metrics: [{ ...METRIC, except: ['cron'] }] }],
])('a service that no metric covers is only named if %s', async (_, rule) => {
  const env = await withUnmeasuredService(rule);
  expect((await env.until({ state: 'published' }, 'accepted')).status).toContain('not covered by any metric: cron;');
});

test('a metric that leaves out every affected service is skipped', async () => {
  const env = await withUnmeasuredService({ metrics: [{ ...METRIC, except: ['cron', 'web'] }] });
  respond = () => vector('1');
  expect(await env.until({ state: 'published' }, 'accepted')).toMatchObject({ cause: null });
});

test('a timed bake lasts for the longest window', () => {
  const fleet = new Fleet(1, { bake: '20s', metrics: [{ ...METRIC, query: 'rate(e[1m]) / rate(e[ 5m ])' }] });
  expect([fleet.run(300), fleet.timers?.waiting, fleet.run(10)]).toEqual([null, 'baking for 5m', 'publish']);
});

test('the lowest series counts against min, and lowering min weakens a policy', async () => {
  const ruleOf = (min?: number, max?: number) => ({ rollout: { ...RULE, metrics: [{ ...METRIC, min, max }] } });
  const env = await prepared(ruleOf(0.9, 2));
  for (const invalid of [ruleOf(), ruleOf(2, 1)]) expect((await save(env, invalid)).status).toBe(400);
  expect((await save(env, ruleOf(0.99, 2))).json['weaker']).toEqual([]);
  for (const weaker of [ruleOf(0.9, 2), ruleOf(undefined, 2), ruleOf(0.9)])
    expect((await save(env, weaker)).json['weaker']).toHaveLength(1);
  await env.connect();
  expect(await env.start({ metrics: ruleOf(0).rollout.metrics })).toBe('invalid-body');
  respond = () => vector('1', '0.5');
  await env.start({});
  expect((await env.until({ cause: 'metric' }, 'accepted')).status).toContain('errors is 0.5, below its limit of at least 0.9');
});

test("a published request's status names the gaps in its metrics", async () => {
  const env = await prepared({ rollout: { ...RULE, required: false } });
  await env.connect();
  await env.start({});
  await env.until({ state: 'published' }, 'accepted');
  const { json } = await env.ns.fixture.api.get(`${env.ns.path}/change-requests/1`);
  expect(json['status']).toMatch(/^Published; not covered by any metric/);
});

test('saving predicts a rollback only from the series of connected instances', async () => {
  const env = await prepared();
  const warnings = async () => JSON.stringify((await save(env, { rollout: RULE })).json['warnings']);
  respond = () => vector('0.2');
  const unconnected = await warnings();
  expect(unconnected).not.toContain('rolled back');
  expect(unconnected).toContain('other services: errors is 0.2');
  await env.connect();
  expect(await warnings()).toContain('would be rolled back');
});
