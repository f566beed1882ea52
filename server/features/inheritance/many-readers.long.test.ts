/** Readers of one state share its rows and its body, and still get their own version and access. */
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { expect, test, vi } from 'vitest';
import type { QueryResult } from '../../state/types.ts';
import { fetchText } from './testing/acceptance.ts';
import { linksFixture } from './testing/links-fixture.ts';

const { fixture, client, createKey } = linksFixture(2);
const RESOLVED = '/api/v1/namespaces/shop/resolved';
const INHERITED = '/api/v1/namespaces/shop/inherited?from=shared';
const engine = () => fixture().apis.cluster.engine('n2');
const at = (key = fixture().apis.adminKey) => ({ url: fixture().urls[1] ?? '', key });

async function untilWaiting(polls: number): Promise<void> {
  await expect.poll(async () => fetchText(at(), '/metrics')).toMatch(new RegExp(`^confman_blocking_queries\\S* ${polls}$`, 'm'));
}

async function pollHeaders(wait = 60): Promise<Record<string, string>> {
  return { 'if-none-match': (await fixture().api.get(RESOLVED)).headers.get('etag') ?? '', prefer: `wait=${wait}` };
}

/** Gives the source two pages, which the read cache does not hold. @returns the number of times that it has been listed since */
async function linkLargeSource(): Promise<() => number> {
  const { config, policies } = client();
  for (let batch = 0; batch < 11; batch++)
    await config.batch('shared', { operations: Array.from({ length: 100 }, (_, n) => ({ op: 'put', key: `${batch}/${n}`, value: 'v' })) });
  await policies.put('shop', { inherits: ['shared'] });
  const scan = vi.spyOn(engine(), 'scan');
  return () =>
    scan.mock.calls.filter(([group, query]) => group === 'g' && query.type === 'entries' && 'after' in query && query.after === null)
      .length;
}

test('long polls list a source once per change, whatever else is written', async () => {
  const lists = await linkLargeSource();
  const [headers, polls] = [await pollHeaders(), [] as Promise<string>[]];
  while (polls.length < 5) {
    await client().config.put('shared/other', 'k', { value: String(polls.length) });
    await untilWaiting(polls.push(fetchText(at(), RESOLVED, headers)));
  }
  await client().config.put('shared', 'broker', { value: 'two' });
  expect((await Promise.all(polls)).filter((text) => text.includes('"two"'))).toHaveLength(5);
  expect(lists()).toBe(2);
});

test('a waiting blocking query holds none of the entries that it has read', async () => {
  const path = '/v1/kv/shared/?recurse';
  const index = (await fetch(at().url + path, { headers: { 'x-consul-token': at().key } })).headers.get('x-consul-index');
  const scan = engine().scan.bind(engine());
  const read: WeakRef<object>[] = [];
  // A spy would keep the results.
  engine().scan = async (group, query) => {
    const result = await scan(group, query);
    const [page] = query.type === 'paths' ? (result.data as QueryResult<'paths'>).answers : [];
    for (const { changes } of page?.rows ?? []) read.push(new WeakRef(changes));
    return result;
  };
  const blocked = fetchText(at(), `${path}&index=${index}`);
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as () => void;
  const survivors = (): readonly unknown[] => {
    collect();
    return read.map((one) => one.deref());
  };
  await expect.poll(survivors).toEqual([undefined]);
  await client().config.put('shared', 'broker', { value: 'two' });
  expect(await blocked).toContain(btoa('two'));
});

test('readers of `inherited` share one list, also across consumers', async () => {
  const lists = await linkLargeSource();
  await client().policies.put('search', { inherits: ['shared'] });
  const bodies = new Set<string>();
  for (const consumer of ['shop', 'search', 'shop']) {
    await client().config.put('shared/other', 'k', { value: consumer });
    bodies.add(await fetchText(at(), INHERITED.replace('shop', consumer)));
  }
  expect([lists(), bodies.size, [...bodies][0]?.match(/"key":/g)?.length]).toEqual([1, 1, 1101]);
});

test.each(['here', 'elsewhere'])('a shared list of a group with its replica %s shows every change', async (where) => {
  const { config, policies } = client();
  await policies.put('shop', { inherits: ['shared'] });
  if (where === 'elsewhere') engine().missingGroups.add('g');
  const changes: readonly (readonly [string, () => Promise<unknown>])[] = [
    ['"two"', async () => config.put('shared', 'broker', { value: 'two' })],
    ['described', async () => config.put('shared', 'broker', { value: 'two', description: 'described' })],
    ['moved', async () => [await fixture().routed('shared', 'default'), await config.put('shared', 'broker', { value: 'moved' })]],
    ['"items":[]', async () => config.delete('shared', 'broker')],
  ];
  for (const [shown, change] of changes) {
    expect(await fetchText(at(), INHERITED)).not.toContain(shown);
    await change();
    expect(await fetchText(at(), INHERITED, { 'x-confman-consistency': 'linearizable' })).toContain(shown);
  }
});

test.each([RESOLVED, INHERITED])('each reader of a shared %s passes the restrictions of its own consumer', async (path) => {
  const { policies } = client();
  await policies.put('search', { inherits: ['shared'] });
  await policies.put('shop', { inherits: ['shared'] });
  const viewer = await createKey({ role: 'viewer', scope: ['shop', 'search'] });
  expect(await fetchText(at(viewer), path)).toContain('amqp');
  await policies.put('shop', { inherits: ['shared'], restricted: ['broker'] });
  const omit = { 'x-confman-restricted': 'omit' };
  const texts = [
    await fetchText(at(viewer), path.replace('shop', 'search'), omit),
    await fetchText(at(), path),
    await fetchText(at(viewer), path, omit),
    await fetchText(at(viewer), path),
  ];
  expect(texts.map((text) => `${text.slice(0, 3)} ${text.includes('amqp')}`)).toEqual(['200 true', '200 true', '200 false', '403 false']);
});

test.each([
  ['X-Confman-Node', { 'x-confman-node': 'n1' }],
  ['a lagging node', { 'x-confman-on-timeout': 'forward', 'x-confman-max-wait': '10ms', 'x-confman-consistency': 'linearizable' }],
])('a long poll that is relayed for %s waits for a change, its time, or a revocation', async (_, relayed) => {
  const { config, keys } = client();
  const { data: made } = await keys.create({ name: 'poller', role: 'viewer', scope: ['shop'] });
  const poll = async (wait?: number): Promise<Response> =>
    fetch(at().url + RESOLVED, { headers: { authorization: `Bearer ${made.secret}`, ...relayed, ...(await pollHeaders(wait)) } });
  engine().pauseApply(true);
  await config.put('other', 'k', { value: '' });
  const [timedOut, changed] = [await poll(1), poll()];
  expect([timedOut.status, timedOut.headers.get('preference-applied')]).toEqual([304, 'wait=1']);
  await untilWaiting(1);
  await config.put('shop', 'port', { value: '81' });
  expect(await (await changed).text()).toContain('"81"');
  const revoked = poll();
  await untilWaiting(1);
  await keys.revoke(made.id);
  expect((await revoked).status).toBe(401);
});
