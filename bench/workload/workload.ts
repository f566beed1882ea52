/** The headline of the benchmark: reads beside overwrites on a follower, compared with etcd and Consul. Its parts share their clusters. */
import { openClient, sendChecked } from '../load/client.ts';
import { NAMESPACE_KEYS } from '../load/plan.ts';
import { WORKLOAD_PARTS } from '../options.ts';
import { type Context, type Expectation, expectation } from '../parts/context.ts';
import { VALUE } from '../payload.ts';
import { measurePoint, type Point } from '../rounds.ts';
import { memoryMbOf } from '../usage.ts';
import { measureLatency, type RequestLatency } from './latency.ts';
import { measureNewConnections, type NewConnections } from './new-connections.ts';
import { FEW_KEYS, MANY_READS, MIXED, POINT_READS, SCENARIOS, type Scenario, planOf, subjectOf } from './scenarios.ts';
import { confmanStores, consulStore, etcdStore, followerOf, type Store } from './stores.ts';
import { measureView, type ViewReads } from './view.ts';

/** V8 optimizes code only after thousands of calls. */
const WARM_UP_SECONDS = { confman: 12, others: 1 } as const;
const SHARE_MIN = 0.7;
const FEW_KEYS_SUBJECT = 'the same, 10,000 keys';

export interface Workload {
  readonly rows: readonly { readonly scenario: Scenario; readonly point: Point }[];
  /** Resident memory of Confman's nodes after the reads of 100,000 keys; empty without that part. */
  readonly memoryMb: readonly number[];
  readonly latencies: readonly RequestLatency[];
  readonly newConnections: NewConnections | null;
  readonly view: ViewReads | null;
}

/** Fails unless the store's reads return the loaded values. */
async function checkReads(store: Store): Promise<void> {
  const client = await openClient((await followerOf(store)).port, store.put);
  for (const [request, count] of [
    [store.get('fresh'), 1],
    [store.list('fresh'), NAMESPACE_KEYS],
  ] as const) {
    const { body } = await sendChecked(client, request, { n: store.keys - 1, serial: 1, token: store.token });
    const text = body.replaceAll(/\r\n[0-9a-f]+\r\n/g, '');
    const found = Math.max(...[VALUE, btoa(VALUE)].map((value) => text.split(value).length - 1));
    if (found !== count) throw new Error(`${store.name} did not return ${count} values: ${text.slice(0, 300)}`);
  }
  client.close();
}

/** Reads each key once, as the follower of a cluster that has run for a while has done. */
async function readAll({ generator }: Context, store: Store, scenario: Scenario): Promise<void> {
  const { port } = await followerOf(store);
  if (scenario.read === 'list') {
    // There are so few namespaces that random lists reach them all.
    await generator.run({ port, connections: scenario.connections, seconds: 3, plan: planOf(store, scenario) });
    return;
  }
  for (let first = 0; first < scenario.keys;) {
    const plan = { ...planOf(store, scenario), isRandom: false, first, count: scenario.keys - first };
    first += (await generator.run({ port, connections: scenario.connections, seconds: 1, plan })).requests;
  }
}

export async function measureWorkload(context: Context): Promise<Workload | null> {
  const { processes, generator, options, root, log } = context;
  if (!WORKLOAD_PARTS.some((part) => options.only.includes(part))) return null;
  const scenarios = SCENARIOS.filter(({ part }) => options.only.includes(part));
  const keys = Math.max(FEW_KEYS, ...scenarios.map((scenario) => scenario.keys));
  log(`loading ${keys} entries`);
  const confman = await confmanStores(processes, root, 'confman', keys);
  const against = options.against === null ? null : await confmanStores(processes, options.against, 'other checkout', keys);
  const encrypted = options.encrypted ? await confmanStores(processes, root, 'encrypted', keys, { isEncrypted: true }) : null;
  const secure = options.secure
    ? await confmanStores(processes, root, 'TLS and encryption', keys, { isEncrypted: true, hasTls: true })
    : null;
  const variants = [against, encrypted, secure].filter((one) => one !== null);
  const hasLatency = options.only.includes('latency');
  const compared = scenarios.length === 0 && !hasLatency ? [] : [await etcdStore(processes, keys), await consulStore(processes, FEW_KEYS)];
  const others = [...compared, ...variants.map(({ byKey }) => byKey)].filter((store) => store !== null);
  const stores = [confman.byKey, ...others];
  for (const store of [...stores, confman.byToken]) await checkReads(store);
  log('warming up, and waiting for background work');
  for (const { cluster, byToken } of [confman, ...variants]) {
    const { port } = (await cluster.roles()).follower;
    for (const scenario of scenarios.filter(({ part }) => part === 'consistency' || part === 'overwrites'))
      await generator.run({ port, connections: scenario.connections, seconds: 2, plan: planOf(byToken, scenario) });
  }
  for (const store of stores.toReversed()) {
    const seconds = store.token === undefined ? WARM_UP_SECONDS.others : WARM_UP_SECONDS.confman;
    await subjectOf(generator, store, MIXED, seconds).run(MIXED.connections);
  }
  const latencies = hasLatency ? await measureLatency(context, stores) : [];
  const rows: Workload['rows'][number][] = [];
  let memoryMb: readonly number[] = [];
  for (const scenario of scenarios) {
    const more = { all: [confman.byToken, ...others], stores: others, confman: [] }[scenario.subjects];
    const subjects = [confman.byKey, ...more]
      .filter((store) => store.keys >= scenario.keys)
      .map((store) => subjectOf(generator, store, scenario, options.seconds));
    if (scenario.writes === 0 && scenario.freshness === 'local')
      for (const store of stores) if (store.token !== undefined) await readAll(context, store, scenario);
    if (scenario === MANY_READS)
      subjects.push({ ...subjectOf(generator, confman.byKey, POINT_READS, options.seconds), name: FEW_KEYS_SUBJECT });
    const point = await measurePoint(subjects, scenario.connections, options.rounds);
    if (scenario === MANY_READS) memoryMb = confman.cluster.nodes.map(({ pid }) => memoryMbOf(pid));
    log(
      `(${scenario.part}) ${scenario.title}: ${point.subjects.map(({ name, perSecond }) => `${name} ${Math.round(perSecond.median)}/s`).join('; ')}`,
    );
    rows.push({ scenario, point });
  }
  const newConnections = options.only.includes('connections') ? await measureNewConnections(context, confman) : null;
  const view = options.only.includes('view') ? await measureView(confman.cluster, options.rounds) : null;
  await Promise.all(stores.map(async (store) => store.stop()));
  return { rows, memoryMb, latencies, newConnections, view };
}

export function expectWorkload({ rows, memoryMb, latencies, newConnections, view }: Workload): readonly Expectation[] {
  const expectations: Expectation[] = [];
  const expect = (...args: Parameters<typeof expectation>): void => void expectations.push(...expectation(...args));
  const ratioTo = (name: string, scenario: Scenario, kind: 'ratios' | 'cpuRatios' = 'ratios'): number => {
    const ratios = rows.find((row) => row.scenario === scenario)?.point[kind] ?? {};
    return Object.entries(ratios).find(([subject]) => subject.includes(name))?.[1].median ?? Number.NaN;
  };
  for (const { scenario, point } of rows) {
    const { part, title, target } = scenario;
    const p99Of = (store: string): number => point.subjects.find(({ name }) => name.startsWith(store))?.p99Ms.median ?? Number.NaN;
    if (target !== undefined)
      expect(part, `${title}, requests per CPU second to etcd`, ratioTo('etcd', scenario, 'cpuRatios'), 'least', target);
    if (scenario === MIXED) expect(part, `${title}, p99 to etcd's`, p99Of('confman') / p99Of('etcd'), 'most', 1);
    expect(part, `${title}, workload token to API key`, 1 / ratioTo('workload token', scenario), 'least', SHARE_MIN);
    expect(part, `${title}, encrypted to unencrypted`, 1 / ratioTo('encrypted', scenario), 'least', SHARE_MIN);
    const errors = point.subjects.reduce((sum, subject) => sum + subject.errors, 0);
    if (errors > 0) expect(part, `${title}, failed requests`, errors, 'most', 0);
  }
  const loneWrite = latencies.find(({ request, name }) => request === 'lone write' && name.startsWith('etcd'));
  expect('latency', 'speed of a lone write, to etcd', loneWrite?.ratio?.median, 'least', 0.8);
  expect('reads-large', 'rate of reads of 100,000 keys, to 10,000', ratioTo(FEW_KEYS_SUBJECT, MANY_READS), 'least', 0.9);
  if (memoryMb.length > 0) expect('reads-large', 'MB of the largest node', Math.max(...memoryMb), 'most', 400);
  expect('connections', 'time on new connections, to established ones', newConnections?.ratio.median, 'most', 2);
  expect('view', 'time of an HTTP read, to view.get', view?.ratio.median, 'least', 1_000);
  return expectations;
}
