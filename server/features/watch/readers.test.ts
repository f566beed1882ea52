import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { type ConfmanClient, createClient } from '../../../lib/client/create-client.ts';
import type { ReaderList } from '../../../lib/contract/schemas/readers.ts';
import { SYSTEM_SOURCES } from '../../services/settings.ts';
import { type TestApis, startTestApis } from '../testing/test-api.ts';

/** Time limit that is long enough on a busy machine. */
const PATIENCE = { timeout: 20_000 };

const NO_STATES = { stuck: 0, disconnected: 0, behind: 0, told: 0, has: 0 };

let apis: TestApis;
let urls: readonly string[];
let ending: AbortController;
let aheadMs = 0;

beforeEach(async () => {
  ending = new AbortController();
  aheadMs = 0;
  apis = startTestApis({
    nodes: ['n1', 'n2', 'n3'],
    sources: { ...SYSTEM_SOURCES, wallMs: () => Date.now() + aheadMs },
  });
  urls = await apis.listen();
});
afterEach(async () => {
  ending.abort();
  await apis.close();
});

function client(node: number, name?: string): ConfmanClient {
  const headers = name === undefined ? {} : { 'x-confman-client': name };
  return createClient({ endpoints: [urls[node] ?? ''], key: apis.adminKey, headers });
}

test('every node lists who has the current entry, who was only sent it, and who is behind', async () => {
  const writer = client(0);
  await writer.config.put('shop', 'k', { value: '1' });
  const first = await writer.config.get('shop', 'k');
  for (const [node, name] of [
    [0, 'shop/a'],
    [1, 'shop/b'],
    [1, 'name with spaces'],
  ] as const) {
    const following = client(node, name).follow('shop', { signal: ending.signal });
    void (async () => {
      try {
        for await (const _ of following);
      } catch {
        // The client closes at the end of the test.
      }
    })();
  }
  const list = async (): Promise<ReaderList> => (await client(2).readers.list('shop', { key: 'k' })).data;
  await vi.waitFor(async () => {
    expect((await list()).counts).toEqual({ has: 0, told: 3, behind: 0 });
  }, PATIENCE);
  // The third reader has no valid name, so it has the name of its API key.
  expect((await list()).readers.map(({ name }) => name)).toEqual(['admin', 'shop/a', 'shop/b']);
  expect((await client(2).readers.list('shop', { key: 'k', search: '/B' })).data).toMatchObject({
    readers: [{ name: 'shop/b' }],
    counts: { told: 3 },
  });

  await client(2, 'shop/gone').readers.report('shop', first.data.version);
  const { data } = await writer.config.put('shop', 'k', { value: '2' });
  await client(2, 'shop/a').readers.report('shop', data.version);
  await vi.waitFor(async () => {
    const { readers, counts, missing, version } = await list();
    expect({ counts, missing, version }).toEqual({ counts: { has: 1, told: 2, behind: 1 }, missing: [], version: data.version });
    expect(readers[0]).toMatchObject({ name: 'shop/gone', state: 'behind', has: first.data.version });
  }, PATIENCE);
});

test('finds the latest change of a namespace behind a page of the audit log without any', async () => {
  const { data } = await client(0).config.put('shop', 'k', { value: '1' });
  await client(0, 'old').readers.report('shop', data.version);
  await client(0).config.put('shop', 'k', { value: '2' });
  const engine = apis.cluster.engine('n1');
  // Without a search index, a page ends after a fixed number of events.
  vi.spyOn(engine, 'scan').mockImplementation(async (group, query) => {
    const read = engine.read(group, query);
    if (!('before' in query) || query.before !== null) return read;
    return { ...read, data: { rows: [], more: true, next: { hlc: '~', index: 0, ordinal: 0 }, oldestKeptMs: null } };
  });
  expect((await client(0).readers.list('shop')).data.counts).toEqual({ has: 0, told: 0, behind: 1 });
});

test('a request that another node has relayed or forwarded gets the readers of all nodes', async () => {
  const { data } = await client(0).config.put('shop', 'k', { value: '1' });
  for (const node of [0, 1, 2]) await client(node, `at-${node}`).readers.report('shop', data.version);
  apis.cluster.engine('n3').pauseApply(true);
  const { meta } = await client(0).config.put('shop', 'other', { value: '1' });
  for (const options of [{ node: 'n2' }, { minVersion: meta.token ?? '', onTimeout: 'forward', maxWaitMs: 0 }] as const) {
    const list = (await client(2).readers.list('shop', { key: 'k', ...options })).data;
    expect(list).toMatchObject({ counts: { has: 3 }, missing: [], version: data.version });
  }
});

test('lists who runs which revision since when, flags who stopped confirming, and omits unaffected readers', async () => {
  const put = async (key: string): Promise<string> => (await client(0).config.put('shop', key, { value: 'x' })).data.version;
  const list = async (): Promise<ReaderList> => (await client(2).readers.list('shop', { key: 'k' })).data;
  const [first, second] = [await put('k'), await put('k')];
  await client(0, 'frozen').readers.report('shop', first);
  await client(1, 'current').readers.report('shop', second, { keys: ['k*'] });
  await client(1, 'signalled').readers.report('shop', second, { pinned: { version: first, keys: ['k'] } });
  await client(0, 'unaffected').subscribe('shop', { signal: ending.signal, autoAccept: false });
  await client(1, 'unaffected').readers.report('shop', first, { keys: ['w'] });
  await client(0, 'prefixed').subscribe('shop', { signal: ending.signal, prefix: 'w' });
  const before = await list();
  expect(before).toMatchObject({ entryRevision: 2, stalled: 0 });
  expect(before.readers[0]?.since).toMatch(/^\d{4}-/);
  aheadMs = 31_000;
  await client(1, 'current').readers.report('shop', await put('w'));
  await client(1, 'starting').readers.report('shop', '0:0');
  expect((await list()).readers).toMatchObject([
    { name: 'frozen', revision: 1, stalled: true },
    { name: 'signalled', revision: 1, stalled: true },
    { name: 'current', revision: 2, stalled: false, since: before.readers[0]?.since },
    { name: 'starting', revision: null, stalled: false },
  ]);
  const { readers } = (await client(2).readers.list('shop')).data;
  expect(Object.fromEntries(readers.map(({ name, state }) => [name, state]))).toMatchObject({ current: 'has', frozen: 'behind' });
});

test('lists a reader that a restriction has locked out, until it is connected again', async () => {
  await client(0).config.put('shop', 'token', { value: '1' });
  const key = (await client(0).keys.create({ name: 'app', role: 'viewer' })).data.secret ?? '';
  const app = createClient({ endpoints: [urls[1] ?? ''], key, headers: { 'x-confman-client': 'web-1' }, onNotice: () => undefined });
  await client(0).policies.put('shop', { restricted: ['token'] });
  await expect(app.subscribe('shop', { signal: ending.signal })).rejects.toMatchObject({ code: 'reveal-required' });
  const readers = async (): Promise<unknown> => (await client(2).readers.list('shop')).data.readers.map((one) => [one.name, one.lockedOut]);
  expect(await readers()).toEqual([['web-1', true]]);
  await app.subscribe('shop', { signal: ending.signal, restricted: 'omit' });
  await expect.poll(readers, PATIENCE).toEqual([['web-1', undefined]]);
});

test('a lagging node does not count readers for a revision older than the requested one', async () => {
  await client(0).config.put('shop', 'k', { value: '1' });
  apis.cluster.engine('n3').pauseApply(true);
  const minVersion = (await client(0).config.put('shop', 'k', { value: '2' })).data.version;
  await expect(client(2).readers.list('shop', { key: 'k', minVersion, maxWaitMs: 20 })).rejects.toMatchObject({
    code: 'version-not-reached',
  });
});

test('names the paths whose readers have changed on any node, as far as the caller may read them', async () => {
  const { data: key } = await client(0).keys.create({ name: 'limited', role: 'viewer', scope: ['shop/prod'] });
  const list = async (since: string, secret = apis.adminKey): Promise<ReaderList> => {
    const response = await fetch(`${urls[0]}/api/v1/readers?since=${since}`, { headers: { authorization: `Bearer ${secret}` } });
    return (await response.json()) as ReaderList;
  };
  await client(1, 'a').readers.report('earlier', '1:1');
  const { revision, changed } = await list('unknown');
  expect(changed).toBeUndefined();
  await client(0, 'a').readers.report('billing', '1:1');
  await client(1, 'a').readers.report('shop/prod', '1:1');
  expect((await list(revision)).changed).toEqual(['billing', 'shop/prod']);
  expect((await list(revision, key.secret ?? '')).changed).toEqual(['shop/prod']);
  await client(2, 'a').readers.report('shop', '1:1');
  expect((await list(revision, key.secret ?? '')).changed).toBeUndefined();
});

test('the console stream announces changes of readers, and nobody can report on a namespace without read access', async () => {
  const events = client(0).events({ topics: ['readers'], signal: ending.signal });
  const revisions: string[] = [];
  void (async () => {
    try {
      for await (const event of events)
        if (event.type === 'event' && event.event === 'readers') revisions.push((event.data as { readonly revision: string }).revision);
    } catch {
      // The client closes at the end of the test.
    }
  })();
  await vi.waitFor(() => {
    expect(revisions).toHaveLength(1);
  }, PATIENCE);
  await client(0).config.put('shop', 'k', { value: '1' });
  await client(1, 'a').readers.report('shop', '1:1');
  await vi.waitFor(() => {
    expect(revisions.length).toBeGreaterThan(1);
  }, PATIENCE);
  const { data: key } = await client(0).keys.create({ name: 'limited', role: 'viewer', scope: ['other'] });
  const limited = createClient({ endpoints: urls, key: key.secret ?? '' });
  await expect(limited.readers.report('shop', '1:1')).rejects.toMatchObject({ code: 'forbidden' });
  await expect(limited.readers.list('shop')).rejects.toMatchObject({ code: 'forbidden' });
  await expect(client(0).readers.report('shop', 'x')).rejects.toMatchObject({ code: 'invalid-version-token' });
});

test('every node lists a rejection, except for a key that the reader has, until a later report lacks it', async () => {
  const writer = client(0);
  const good = (await writer.config.put('shop', 'good', { value: '1' })).data.version;
  const bad = (await writer.config.put('shop', 'bad', { value: '1' })).data.version;
  const rejected = { first: bad, last: bad, failure: { source: 'validate', exitCode: 1 } } as const;
  const listed = async (key?: string): Promise<unknown> =>
    (await writer.readers.list('shop', { key })).data.readers.map((row) => [row.name, row.rejected]);
  await vi.waitFor(async () => client(1, 'web').readers.report('shop', good, { rejected }), PATIENCE);
  expect([await listed(), await listed('bad'), await listed('good')]).toEqual([
    [['web', rejected]],
    [['web', rejected]],
    [['web', undefined]],
  ]);
  await expect(client(1, 'web').readers.report('shop', good, { rejected: { ...rejected, first: 'any text' } })).rejects.toMatchObject({
    code: 'invalid-version-token',
  });
  aheadMs = 1000;
  await client(2, 'web').readers.report('shop', bad);
  expect(await listed()).toEqual([['web', undefined]]);
});

test('one request counts the readers of sets of namespaces on all nodes, each once, for a caller who may read them', async () => {
  const { version } = (await client(0).config.put('shop/prod', 'k', { value: '1' })).data;
  await client(0, 'a').readers.report('shop/prod', version);
  await client(1, 'a').readers.report('shop/prod', version);
  await client(2, 'b').readers.report('shop/prod', version);
  await client(1, 'c').readers.report('cart/prod', version);
  await client(1, 'b').readers.report('shop/base', version);
  const sets = [['shop/base', 'shop/prod'], ['shop/dev'], ['cart/prod']];
  // A node that needs more than a second is left out.
  await expect
    .poll(async () => (await client(2).readers.totals(sets)).data.totals, PATIENCE)
    .toEqual([
      { count: 2 },
      { count: 0, states: NO_STATES, statuses: {} },
      { count: 1, states: { ...NO_STATES, disconnected: 1 }, statuses: { disconnected: 1 } },
    ]);
  await expect(client(0).readers.totals([['shop/prod'], []])).rejects.toThrow('commas between sets');
  const { secret } = (await client(0).keys.create({ name: 'shop', role: 'viewer', scope: ['shop'] })).data;
  const scoped = createClient({ endpoints: urls.slice(0, 1), key: secret ?? '' });
  await expect(scoped.readers.totals(sets)).rejects.toMatchObject({ problem: { status: 403 } });
});

test('a reader that stalls on an inherited change is stuck in the total of its own namespace, on any node', async () => {
  const admin = client(0);
  await admin.config.put('base', 'k', { value: '1' });
  await admin.policies.put('base', { sharedWith: ['shop'] }, { confirm: true });
  await admin.config.put('shop', 'own', { value: '1' });
  await admin.policies.put('shop', { inherits: ['base'] }, { confirm: true });
  const before = (await admin.config.put('shop', 'own', { value: '2' })).data.version;
  const { secret } = (await admin.keys.create({ name: 'shop', role: 'viewer', scope: ['shop'] })).data;
  const latest = (await admin.config.put('base', 'k', { value: '2' })).data.version;
  for (const namespace of ['shop', 'base']) await client(1, 'slow').readers.report(namespace, before);
  await client(1, 'of-another-consumer').readers.report('base', before);
  aheadMs = 31_000;
  const scoped = createClient({ endpoints: urls.slice(0, 1), key: secret ?? '' });
  await expect
    .poll(async () => (await scoped.readers.totals([['shop']], { minVersion: latest })).data.totals, PATIENCE)
    .toEqual([{ count: 1, states: { ...NO_STATES, stuck: 1 }, statuses: { stalled: 1 }, sources: ['base'] }]);
  expect((await scoped.readers.list('shop')).data.readers).toMatchObject([{ name: 'slow', status: 'stalled', state: 'has' }]);
});

test('the total of one namespace has the state of each reader, also if its stream and its reports reach different nodes', async () => {
  const { version } = (await client(0).config.put('shop', 'k', { value: '1' })).data;
  for (const name of ['current', 'silent', 'slow', 'rejecting'])
    void (async () => {
      for await (const _ of client(0, name).follow('shop', { signal: ending.signal }));
    })().catch(() => undefined);
  const latest = (await client(0).config.put('shop', 'k', { value: '2' })).data.version;
  await client(1, 'current').readers.report('shop', latest);
  await client(1, 'gone').readers.report('shop', latest);
  await client(1, 'slow').readers.report('shop', version);
  const rejected = { first: latest, last: latest, failure: { source: 'validate', exitCode: 1 } } as const;
  await client(1, 'rejecting').readers.report('shop', version, { rejected });
  const states = async () => (await client(2).readers.totals([['shop']], { minVersion: latest })).data.totals?.[0]?.states;
  await expect.poll(states, PATIENCE).toEqual({ stuck: 1, disconnected: 1, behind: 0, told: 2, has: 1 });
  aheadMs = 31_000;
  await expect.poll(states, PATIENCE).toEqual({ stuck: 2, disconnected: 1, behind: 0, told: 1, has: 1 });
});

test('the latest report says what runs, even if another node knows of a newer version', async () => {
  const put = async (key: string): Promise<string> => (await client(0).config.put('shop', key, { value: 'x' })).data.version;
  const [first, second] = [await put('k'), await put('k')];
  const listed = async (): Promise<unknown> => (await client(2).readers.list('shop', { key: 'k' })).data.readers[0];
  const report = async (node: number, ...rest: [version: string, options?: object]): Promise<void> => {
    aheadMs += 1000;
    await client(node, 'web').readers.report('shop', ...rest);
  };
  await report(0, first, { running: { version: second } });
  await expect.poll(listed, PATIENCE).toMatchObject({ revision: 1, running: { version: second, revision: 2 } });
  await report(0, second, { pinned: { version: first, keys: ['k'] }, running: { version: second, pinned: first } });
  await expect.poll(listed, PATIENCE).toMatchObject({ running: { revision: 1 } });
  await report(0, second, { pinned: { version: first, keys: ['w'] }, running: { version: second, pinned: first } });
  await expect.poll(listed, PATIENCE).toMatchObject({ running: { revision: 2 } });
  await report(0, second, { running: { version: await put('w'), pinned: first } });
  await expect.poll(listed, PATIENCE).toMatchObject({ running: { revision: null } });
  await report(1, first, { fallback: { source: 'program', exitCode: 1 } });
  await expect.poll(listed, PATIENCE).toMatchObject({ status: 'fallback', has: first, revision: 1, running: { revision: 1 } });
  await expect(report(1, first, { running: { version: 1 } })).rejects.toMatchObject({ code: 'invalid-parameter' });
  await expect(report(1, first, { running: { version: 'x' } })).rejects.toMatchObject({ code: 'invalid-version-token' });
});
