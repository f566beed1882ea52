/** The headline of the benchmark: reads beside overwrites on a follower, compared with etcd and Consul. Its parts share their clusters. */
import { filled, NAMESPACE_KEYS } from '../load/plan.ts';
import { WORKLOAD_PARTS } from '../options.ts';
import type { Context, Expectation } from '../parts/context.ts';
import { VALUE } from '../payload.ts';
import { measurePoint, type Point } from '../rounds.ts';
import { measureNewConnections, type NewConnections } from './new-connections.ts';
import { FEW_KEYS, MANY_READS, MIXED, POINT_READS, SCENARIOS, type Scenario, planOf, subjectOf } from './scenarios.ts';
import { confmanStores, consulStore, etcdStore, type Store } from './stores.ts';
import { measureView, type ViewReads } from './view.ts';

/** V8 optimizes code only after thousands of calls. */
const WARM_UP_SECONDS = { confman: 12, others: 1 } as const;
const SHARE_MIN = 0.7;

export interface Workload {
  readonly rows: readonly { readonly scenario: Scenario; readonly point: Point }[];
  readonly newConnections: NewConnections | null;
  readonly view: ViewReads | null;
}

/** Fails unless the store's reads return the loaded values. etcd responds with 200 to a read that finds nothing. */
async function checkReads(store: Store): Promise<void> {
  const leaderPort = await store.leaderPort();
  const port = store.nodes.find((node) => node.port !== leaderPort)?.port;
  const value = store.token === undefined ? Buffer.from(VALUE).toString('base64') : VALUE;
  for (const [{ method, path, headers, body }, count] of [
    [store.get('fresh'), 1],
    [store.list('fresh'), NAMESPACE_KEYS],
  ] as const) {
    const fill = (text: string): string => filled(text, { n: store.keys - 1, serial: 1, token: store.token });
    const response = await fetch(`http://127.0.0.1:${port}${fill(path)}`, {
      method,
      headers: Object.fromEntries(Object.entries(headers).map(([name, text]) => [name, fill(text)])),
      body: body === undefined ? null : fill(body),
    });
    const text = await response.text();
    if (text.split(value).length !== count + 1) throw new Error(`${store.name} did not return ${count} values: ${text.slice(0, 300)}`);
  }
}

export async function measureWorkload(context: Context): Promise<Workload | null> {
  const { processes, generator, options, root, say } = context;
  if (!WORKLOAD_PARTS.some((part) => options.only.includes(part))) return null;
  const scenarios = SCENARIOS.filter(({ part }) => options.only.includes(part));
  const keys = Math.max(FEW_KEYS, ...scenarios.map((scenario) => scenario.keys));
  say(`loading ${keys} entries`);
  const confman = await confmanStores(processes, root, 'confman', keys);
  const against = options.against === null ? null : await confmanStores(processes, options.against, 'other checkout', keys);
  const encrypted = options.encrypted ? await confmanStores(processes, root, 'encrypted', keys, true) : null;
  const compared = scenarios.length === 0 ? [] : [await etcdStore(processes, keys), await consulStore(processes, FEW_KEYS)];
  const others = [...compared, against?.byKey ?? null, encrypted?.byKey ?? null].filter((store) => store !== null);
  const stores = [confman.byKey, ...others];
  for (const store of [...stores, confman.byToken]) await checkReads(store);
  say('warming up, and waiting for background work');
  for (const { cluster, byToken } of [confman, against, encrypted].filter((one) => one !== null)) {
    const { port } = (await cluster.roles()).follower;
    for (const scenario of scenarios.filter(({ part }) => part === 'consistency' || part === 'overwrites'))
      await generator.run({ port, connections: scenario.connections, seconds: 2, plan: planOf(byToken, scenario) });
  }
  for (const store of stores.toReversed()) {
    const seconds = store.token === undefined ? WARM_UP_SECONDS.others : WARM_UP_SECONDS.confman;
    await subjectOf(generator, store, MIXED, seconds).run(MIXED.connections);
  }
  const rows: Workload['rows'][number][] = [];
  for (const scenario of scenarios) {
    const more = { all: [confman.byToken, ...others], stores: others, confman: [] }[scenario.subjects];
    const subjects = [confman.byKey, ...more]
      .filter((store) => store.keys >= scenario.keys)
      .map((store) => subjectOf(generator, store, scenario, options.seconds));
    const point = await measurePoint(subjects, scenario.connections, options.rounds);
    say(
      `(${scenario.part}) ${scenario.title}: ${point.subjects.map(({ name, perSecond }) => `${name} ${Math.round(perSecond.median)}/s`).join('; ')}`,
    );
    rows.push({ scenario, point });
  }
  const newConnections = options.only.includes('connections') ? await measureNewConnections(context, confman) : null;
  const view = options.only.includes('view') ? await measureView(confman.cluster, options.rounds) : null;
  await Promise.all(stores.map(async (store) => store.stop()));
  return { rows, newConnections, view };
}

export function expectWorkload({ rows, newConnections, view }: Workload): readonly Expectation[] {
  const expectations: Expectation[] = [];
  const expect = (part: string, what: string, measured: number | undefined, bound: 'least' | 'most', limit: number): void => {
    if (measured === undefined || Number.isNaN(measured)) return;
    expectations.push({
      part,
      what: `${what}, at ${bound} ${limit}`,
      measured,
      met: bound === 'least' ? measured >= limit : measured <= limit,
    });
  };
  const ratioTo = (name: string, scenario: Scenario): number => {
    const ratios = rows.find((row) => row.scenario === scenario)?.point.ratios ?? {};
    return Object.entries(ratios).find(([subject]) => subject.includes(name))?.[1].median ?? Number.NaN;
  };
  for (const { scenario, point } of rows) {
    const { part, title, target } = scenario;
    const p99Of = (store: string): number => point.subjects.find(({ name }) => name.startsWith(store))?.p99Ms.median ?? Number.NaN;
    if (target !== undefined) expect(part, `${title}, to etcd`, ratioTo('etcd', scenario), 'least', target);
    if (scenario === MIXED) expect(part, `${title}, p99 to etcd's`, p99Of('confman') / p99Of('etcd'), 'most', 1);
    expect(part, `${title}, workload token to API key`, 1 / ratioTo('workload token', scenario), 'least', SHARE_MIN);
    expect(part, `${title}, encrypted to unencrypted`, 1 / ratioTo('encrypted', scenario), 'least', SHARE_MIN);
    const errors = point.subjects.reduce((sum, subject) => sum + subject.errors, 0);
    if (errors > 0) expect(part, `${title}, failed requests`, errors, 'most', 0);
  }
  expect(
    'reads-large',
    'ratio to etcd with 100,000 keys, to that with 10,000',
    ratioTo('etcd', MANY_READS) / ratioTo('etcd', POINT_READS),
    'least',
    SHARE_MIN,
  );
  expect('connections', 'time on new connections, to established ones', newConnections?.ratio.median, 'most', 2);
  expect('view', 'time of an HTTP read, to view.get', view?.ratio.median, 'least', 1_000);
  return expectations;
}
