import { describe, expect, test, vi } from 'vitest';
import { formatToken, mergeTokens, parseToken } from '../../../lib/contract/token.ts';
import { EventReader } from '../../http/testing/sse.ts';
import { type SuiteResponse, expectProblem } from '../../http/testing/suite-api.ts';
import { entry, shardsFixture, valueIn, withToken } from './testing/shards-fixture.ts';

const fixture = shardsFixture();

describe('a cluster with one group', () => {
  test('reports one group, and uses plain tokens', async () => {
    const registry = await fixture().api.get('/api/v1/cluster/registry');
    expect(registry.json).toMatchObject({ epoch: 0, groups: [{ id: 'default', partitions: 256 }], routes: [], moves: [] });
    expect(registry.version).toMatch(/^\d+:\d+$/);
    expect((await fixture().api.get('/api/v1/cluster/placement?namespace=a%2Fb')).json).toMatchObject({
      group: 'default',
      by: 'partition',
    });
  });
});

describe('a cluster with several groups', () => {
  test('keeps a namespace in the group that it is routed to, and names that group in the version', async () => {
    expect((await fixture().group('payments')).json).toMatchObject({ epoch: 1, moves: [] });
    const announced = await fixture().routed('teams/payments', 'payments');
    expect([announced.status, announced.json['moves']]).toMatchObject([202, [{ id: 'm2-1', from: 'default', to: 'payments' }]]);
    const put = await fixture().api.put(entry('teams/payments/prod'), { value: '1' });
    expect([put.status, put.json['version']]).toEqual([201, expect.stringMatching(/^payments=\d+:\d+$/)]);
    expect(put.version).toBe(`${String(put.json['version'])},registry=0:3`);
    expect((await fixture().api.put(entry('teams/payments-eu'), { value: '1' })).json['version']).toMatch(/^\d+:\d+$/);
    for (const url of fixture().urls) {
      const got = await fixture().api.get(entry('teams/payments/prod'), { url, ...withToken(put.token) });
      expect([got.status, got.json['value'], got.headers.get('x-confman-replica')]).toEqual([
        200,
        '1',
        expect.stringContaining('group=payments'),
      ]);
    }
    const placement = await fixture().api.get('/api/v1/cluster/placement?namespace=teams%2Fpayments%2Fprod');
    expect(placement.json).toMatchObject({ group: 'payments', by: 'prefix', prefix: 'teams/payments' });
  });

  test('moves existing data, with its versions, and honours tokens from before', async () => {
    const first = await fixture().api.put(entry('a/b'), { value: 'one' });
    const second = await fixture().api.put(entry('a/b'), { value: 'two' });
    await fixture().group('g');
    await fixture().routed('a', 'g');
    const got = await fixture().api.get(entry('a/b'), withToken(second.token));
    expect(got.json).toMatchObject({ value: 'two', revision: 2, version: second.json['version'] });
    expect((await fixture().api.get(`${entry('a/b')}?revision=1`)).json).toMatchObject({ value: 'one', version: first.json['version'] });
    // A precondition may name the version that the entry had in its old group.
    const stale = await fixture().api.put(entry('a/b'), { value: 'x' }, { headers: { 'if-match': `"${String(first.json['version'])}"` } });
    expectProblem(stale, 'version-conflict');
    const third = await fixture().api.put(
      entry('a/b'),
      { value: 'three' },
      { headers: { 'if-match': `"${String(second.json['version'])}"` } },
    );
    expect([third.json['revision'], String(third.json['version'])]).toEqual([3, expect.stringMatching(/^g=/)]);
    const next = await fixture().api.delete(entry('a/b'), { headers: { 'if-match': `"${String(third.json['version'])}"` } });
    expect(next.status).toBe(200);
    const history = await fixture().api.get(`${entry('a/b')}/history`);
    expect((history.json['items'] as { revision: number }[]).map(({ revision }) => revision)).toEqual([4, 3, 2, 1]);
  });

  test('applies each element of a token only to its own group', async () => {
    await fixture().group('g');
    await fixture().routed('a', 'g');
    const put = await fixture().api.put(entry('a'), { value: '1' });
    for (const engine of fixture().apis.cluster.engines) if (engine.nodeId === 'n2') engine.pauseApply(true, 'g');
    const later = await fixture().api.put(entry('a'), { value: '2' });
    const other = await fixture().api.put(entry('other'), { value: '1' });
    const free = await fixture().api.get(entry('other'), {
      url: fixture().urls[1],
      ...withToken(formatToken(mergeTokens(parseToken(later.token), parseToken(other.token)))),
    });
    expect([free.status, free.headers.get('x-confman-consistency')]).toEqual([200, 'read-your-writes']);
    const held = await fixture().api.get(entry('a'), {
      url: fixture().urls[1],
      ...withToken(later.token, { 'x-confman-max-wait': '50ms' }),
    });
    expectProblem(held, 'version-not-reached');
    expect((await fixture().api.get(entry('a'), { url: fixture().urls[1], ...withToken(put.token) })).json).toMatchObject({ value: '1' });
  });

  test('routes nothing by a registry that is older than the one in the token', async () => {
    await fixture().api.put(entry('a'), { value: 'old' });
    await fixture().group('g');
    const late = fixture().apis.cluster.engine('n2');
    await fixture().api.get(entry('a'), { url: fixture().urls[1] });
    late.pauseApply(true);
    await fixture().routed('a', 'g');
    const put = await fixture().api.put(entry('a'), { value: 'new' });
    const early = await fixture().api.get(entry('a'), {
      url: fixture().urls[1],
      ...withToken(put.token, { 'x-confman-max-wait': '50ms' }),
    });
    expect(expectProblem(early, 'version-not-reached')['groups']).toMatchObject([{ group: 'registry' }]);
    // Without a token, the read goes to the group in the old registry. That group knows of the move, so the read waits and is then refused,
    // but never gets a 404.
    const blind = await fixture().api.get(entry('a'), { url: fixture().urls[1], headers: { 'x-confman-max-wait': '50ms' } });
    if (blind.status === 200) expect(blind.json['value']).toBe('old');
    else expect(['moved', 'version-not-reached']).toContain(blind.json['code']);
    const reading = fixture().api.get(entry('a'), { url: fixture().urls[1], ...withToken(put.token) });
    late.pauseApply(false);
    expect((await reading).json).toMatchObject({ value: 'new' });
  });

  test('refuses a group that it never had, at the epoch of the leader', async () => {
    await fixture().group('g');
    expectProblem(await fixture().api.get(entry('a'), withToken('nowhere=1:1')), 'version-of-unknown-group');
  });

  test('makes requests for a moving range wait, and serves them afterwards', async () => {
    await fixture().api.put(entry('a'), { value: '1' });
    await fixture().group('g');
    expect((await fixture().api.put('/api/v1/cluster/routes', { prefix: 'a', group: 'g' })).status).toBe(202);
    const move = fixture().driver.moves[0]!;
    await fixture().driver.copy(move);
    const fromFinalIndex = await fixture().driver.fence(move);
    expectProblem(await fixture().api.put(entry('a'), { value: 'x' }, { headers: { 'x-confman-max-wait': '40ms' } }), 'moved');
    expectProblem(await fixture().api.get(entry('a'), { headers: { 'x-confman-max-wait': '40ms' } }), 'moved');
    expectProblem(await fixture().api.get('/api/v1/namespaces', { headers: { 'x-confman-max-wait': '40ms' } }), 'moved');
    const held = Promise.all([
      fixture().api.put(entry('a'), { value: '2' }),
      fixture().api.get(entry('a'), { url: fixture().urls[1] }),
      fixture().api.get('/api/v1/namespaces', { url: fixture().urls[2] }),
      fixture().api.put(entry('free'), { value: '1' }),
    ]);
    const cursor = await fixture().driver.copy(move);
    await fixture().driver.flip(move, fromFinalIndex, await fixture().driver.own(move, cursor, fromFinalIndex));
    const [put, got, list, free] = await held;
    expect([put.status, put.json['revision'], put.json['version']]).toEqual([200, 2, expect.stringMatching(/^g=/)]);
    expect(['1', '2']).toContain(got.json['value']);
    expect((list.json['items'] as { namespace: string }[]).filter(({ namespace }) => namespace === 'a')).toHaveLength(1);
    expect(free.status).toBe(201);
  });

  test('gives the first response to a repeated write, also after its namespace has moved', async () => {
    const headers = { 'idempotency-key': 'once' };
    const first = await fixture().api.put(entry('a'), { value: '1' }, { headers });
    await fixture().group('g');
    await fixture().routed('a', 'g');
    const again = await fixture().api.put(entry('a'), { value: '1' }, { headers, url: fixture().urls[2] });
    expect([again.status, again.headers.get('idempotent-replayed'), again.json['version']]).toEqual([201, 'true', first.json['version']]);
    expect((await fixture().api.get(entry('a'))).json['revision']).toBe(1);
  });
});

describe('responses that span groups', () => {
  const names = ['a/1', 'b/1', 'b/2', 'c/1', 'd/1', 'd/2', 'e/1'];

  async function spread(): Promise<string> {
    let token = '0:0';
    for (const id of ['one', 'two']) await fixture().group(id);
    await fixture().routed('b', 'one');
    await fixture().routed('d', 'two');
    for (const name of names) {
      const put = await fixture().api.put(entry(name, 'key'), { value: `value of ${name}` });
      token = formatToken(mergeTokens(parseToken(token), parseToken(put.token)));
    }
    return token;
  }

  async function all(path: string, token: string, url: string): Promise<Record<string, unknown>[]> {
    const items: Record<string, unknown>[] = [];
    let cursor: string | null = null;
    do {
      const page: SuiteResponse = await fixture().api.get(
        `${path}${path.includes('?') ? '&' : '?'}limit=2${cursor === null ? '' : `&cursor=${cursor}`}`,
        {
          url,
          ...withToken(token),
        },
      );
      expect(page.status, page.text).toBe(200);
      items.push(...(page.json['items'] as Record<string, unknown>[]));
      cursor = page.json['nextCursor'] as string | null;
    } while (cursor !== null);
    return items;
  }

  test('are complete, in order, and carry a version of every group', async () => {
    const token = await spread();
    for (const url of fixture().urls) {
      expect((await all('/api/v1/namespaces', token, url)).map(({ namespace }) => namespace)).toEqual(names);
      expect((await all('/api/v1/configs?search=value', token, url)).map(({ namespace }) => namespace)).toEqual(names);
    }
    const list = await fixture().api.get('/api/v1/namespaces', withToken(token));
    expect(list.version).toMatch(/^\d+:\d+,one=\d+:\d+,two=\d+:\d+,registry=0:\d+$/);
    expect(list.headers.get('x-confman-replica')).toMatch(/group=default.*, n1;.*group=one.*, n1;.*group=two/);
    expect(list.headers.get('x-confman-consistency')).toBe('read-your-writes');
  });

  test('fill a page also where one group has far more than its share', async () => {
    await spread();
    const many = Array.from({ length: 24 }, (_, at) => `b/many-${String(at).padStart(2, '0')}`);
    for (const name of many) await fixture().api.put(entry(name, 'key'), { value: 'one of many' });
    const latest = { headers: { 'x-confman-consistency': 'linearizable' } };
    const page = async (path: string): Promise<unknown[]> => {
      const { json } = await fixture().api.get(path, latest);
      return (json['items'] as { namespace: string }[]).map(({ namespace }) => namespace);
    };
    const ordered = [...names, ...many].toSorted();
    expect(await page('/api/v1/namespaces?limit=20')).toEqual(ordered.slice(0, 20));
    expect(await page('/api/v1/configs?search=many&limit=20')).toEqual(many.slice(0, 20));
    expect(await page('/api/v1/audit?action=config.created&limit=20')).toEqual(many.toReversed().slice(0, 20));
  });

  test('have the audit in one order, the same from every node', async () => {
    const token = await spread();
    const orders = await Promise.all(fixture().urls.map(async (url) => (await all('/api/v1/audit', token, url)).map(({ id }) => id)));
    expect(new Set(orders.map((order) => order.join(' '))).size).toBe(1);
    const created = (await all('/api/v1/audit?action=config.created', token, fixture().urls[0]!)).map(({ namespace }) => namespace);
    expect(created).toEqual(names.toReversed());
    const lines = await fixture().api.get('/api/v1/audit?action=config.created', { headers: { accept: 'application/x-ndjson' } });
    const exported = lines.text
      .trim()
      .split('\n')
      .map((line) => (JSON.parse(line) as { namespace: string }).namespace);
    expect(exported).toEqual(names.toReversed());
  });

  test('invalidate a search cursor when namespaces have moved since', async () => {
    const token = await spread();
    const first = await fixture().api.get('/api/v1/configs?limit=2', withToken(token));
    const path = `/api/v1/configs?limit=2&cursor=${String(first.json['nextCursor'])}`;
    expect((await fixture().api.get(path)).status).toBe(200);
    await fixture().routed('b/2', 'two');
    expectProblem(await fixture().api.get(path), 'cursor-expired');
  });

  test('fail as a whole when one group cannot respond', async () => {
    await spread();
    fixture().apis.cluster.quorum = false;
    const response = await fixture().api.get('/api/v1/namespaces', {
      headers: { 'x-confman-consistency': 'linearizable', 'x-confman-max-wait': '50ms' },
    });
    expectProblem(response, 'read-index-timeout');
    fixture().apis.cluster.quorum = true;
  });

  test('are watched as one stream that skips and repeats nothing while a namespace moves', async () => {
    await spread();
    const start = await fixture().api.get('/api/v1/namespaces');
    const stream = await EventReader.open(`${fixture().urls[1]}/api/v1/watch?namespace=b`, {
      authorization: `Bearer ${fixture().apis.adminKey}`,
    });
    await stream.next(({ event }) => event === 'bookmark');
    await fixture().api.put(entry('b/1', 'key'), { value: '2' });
    await fixture().routed('b', 'two');
    await fixture().group('three');
    await fixture().api.put(entry('b/1', 'key'), { value: '3' });
    await fixture().routed('b', 'three');
    const last = await fixture().api.put(entry('b/1', 'key'), { value: '4' });
    expect(last.json['revision']).toBe(4);
    const seen: unknown[] = [];
    const ids: (string | null)[] = [];
    while (seen.length < 3) {
      const event = await stream.next((one) => one.event === 'change');
      seen.push(valueIn(event));
      ids.push(event?.id ?? null);
    }
    stream.close();
    expect(seen).toEqual(['2', '3', '4']);
    // A stream can be resumed from any event, on any node, and gives the changes after it.
    const rest = await EventReader.open(`${fixture().urls[2]}/api/v1/watch?namespace=b&since=${encodeURIComponent(ids[0] ?? '')}`, {
      authorization: `Bearer ${fixture().apis.adminKey}`,
    });
    for (const value of ['3', '4']) {
      const event = await rest.next((one) => one.event === 'change');
      expect(valueIn(event)).toBe(value);
    }
    rest.close();
    const again = await EventReader.open(`${fixture().urls[0]}/api/v1/watch?since=${encodeURIComponent(start.token)}`, {
      authorization: `Bearer ${fixture().apis.adminKey}`,
    });
    for (const value of ['2', '3', '4']) {
      const event = await again.next((one) => one.event === 'change');
      expect(valueIn(event)).toBe(value);
    }
    again.close();
  });
});

describe('a node without a replica of a group', () => {
  test.for([{ cutOff: ['n2'] }, { cutOff: ['n3'] }, { cutOff: ['n2', 'n3'] }])(
    'passes on a refusal only if all replicas are cut off: $cutOff',
    async ({ cutOff }) => {
      const { api, apis, urls } = fixture();
      apis.cluster.engine('n1').missingGroups.add('g');
      await api.post('/api/v1/cluster/groups', { id: 'g', members: ['n2', 'n3'] }, { url: urls[1] });
      apis.cluster.leader = 'n2';
      await fixture().routed('a', 'g');
      for (const node of cutOff) {
        const engine = apis.cluster.engine(node);
        const view = engine.view.bind(engine);
        const lost = { leader: null, cutOff: true, stale: true, longStale: true };
        vi.spyOn(engine, 'view').mockImplementation((group) => ({ ...view(group), ...(group === 'g' && lost) }));
      }
      const put = await api.put(entry('a'), { value: '1' });
      const got = await api.get(`${entry('a')}?consistency=linearizable`);
      const results = [put, got].map(({ json, status }) => json['code'] ?? status);
      expect(results).toEqual(cutOff.length === 1 ? [201, 200] : ['no-leader', 'read-index-timeout']);
    },
  );

  test('lets another node respond, also to a relayed request', async () => {
    fixture().apis.cluster.engine('n1').missingGroups.add('g');
    const made = await fixture().api.post('/api/v1/cluster/groups', { id: 'g', members: ['n2', 'n3'] }, { url: fixture().urls[1] });
    expect(made.status).toBe(201);
    fixture().apis.cluster.leader = 'n2';
    await fixture().routed('a', 'g');
    const put = await fixture().api.put(entry('a'), { value: '1' });
    expect(put.json['version']).toMatch(/^g=/);
    const got = await fixture().api.get(entry('a'), withToken(put.token));
    expect([got.json['value'], got.headers.get('x-confman-replica')]).toEqual(['1', expect.stringMatching(/^n[23];role=.*group=g/)]);
    expect((await fixture().api.get('/api/v1/namespaces')).json['items']).toMatchObject([{ namespace: 'a' }]);
    expectProblem(
      await fixture().api.get(entry('nothing/here'), { url: fixture().urls[1], headers: { 'x-confman-node': 'n1' } }),
      'entry-not-found',
    );
    expect((await fixture().api.get(entry('a'), { url: fixture().urls[1], headers: { 'x-confman-node': 'n1' } })).json['value']).toBe('1');
  });
});

describe('changes of the registry', () => {
  test('come with a plan first', async () => {
    await fixture().api.put(entry('a/1'), { value: '12345' });
    await fixture().api.put(entry('a/2'), { value: '12345' });
    await fixture().group('g');
    const plan = await fixture().api.put('/api/v1/cluster/routes?dryRun=true', { prefix: '/a/*', group: 'g' });
    expect(plan.json).toMatchObject({
      dryRun: true,
      epoch: 1,
      rows: 2,
      bytes: 10,
      moves: [{ from: 'default', to: 'g', namespaces: 2, entries: 2 }],
    });
    expect((await fixture().api.get('/api/v1/cluster/registry')).json).toMatchObject({ epoch: 1, moves: [] });
    const spread = await fixture().api.post('/api/v1/cluster/rebalance?dryRun=true', undefined);
    expect(spread.json['moves']).toHaveLength(1);
  });

  test('are refused in a dry run for every reason that the real change would be', async () => {
    const { api } = fixture();
    await fixture().group('g');
    expectProblem(await api.post('/api/v1/cluster/groups?dryRun=true', { id: 'g' }), 'group-exists');
    expectProblem(await api.delete('/api/v1/cluster/groups/default?dryRun=true'), 'group-in-use');
    expectProblem(await api.delete('/api/v1/cluster/moves/m9-9?dryRun=true'), 'move-not-found');
    expectProblem(await api.post('/api/v1/cluster/partitions/move?dryRun=true', { partitions: [1], to: 'default' }), 'nothing-to-change');
    await api.post('/api/v1/cluster/partitions/move', { partitions: [1, 2], to: 'g' });
    const busy = await api.put('/api/v1/cluster/routes?dryRun=true', { prefix: 'a', group: 'g' });
    expect(expectProblem(busy, 'move-in-progress')['move']).toBe('m2-1');
    expect((await api.post('/api/v1/cluster/groups?dryRun=true', { id: 'h' })).json).toMatchObject({ dryRun: true, moves: [] });
  });

  test('are made one after the other, and say what is in the way', async () => {
    await fixture().group('g');
    expectProblem(await fixture().api.post('/api/v1/cluster/groups', { id: 'g' }), 'group-exists');
    expectProblem(await fixture().api.put('/api/v1/cluster/routes', { prefix: 'a', group: 'nowhere' }), 'invalid-routing');
    expectProblem(await fixture().api.delete('/api/v1/cluster/routes/a'), 'route-not-found');
    expectProblem(await fixture().api.delete('/api/v1/cluster/moves/m9-9'), 'move-not-found');
    expect((await fixture().api.post('/api/v1/cluster/partitions/move', { partitions: [1, 2], to: 'g' })).status).toBe(202);
    expect(expectProblem(await fixture().api.put('/api/v1/cluster/routes', { prefix: 'a', group: 'g' }), 'move-in-progress')['move']).toBe(
      'm2-1',
    );
    expect((await fixture().api.get('/api/v1/cluster/registry')).json['moves']).toMatchObject([{ id: 'm2-1', step: 'announced', rows: 0 }]);
    await fixture().driver.driveAll();
    expectProblem(await fixture().api.delete('/api/v1/cluster/groups/g'), 'group-in-use');
    expectProblem(await fixture().api.post('/api/v1/cluster/partitions/move', { partitions: [1, 2], to: 'g' }), 'nothing-to-change');
    expect((await fixture().api.post('/api/v1/cluster/partitions/move', { partitions: [1, 2], to: 'default' })).status).toBe(202);
    await fixture().driver.driveAll();
    expect((await fixture().api.delete('/api/v1/cluster/groups/g')).status).toBe(200);
    expect((await fixture().api.get('/api/v1/cluster/registry')).json).toMatchObject({
      groups: [{ id: 'default' }, { id: 'g', state: 'retiring' }],
    });
  });
});

test('a changed rule names the groups that have not confirmed it', async () => {
  const { cluster } = fixture().apis;
  await fixture().group('g');
  const rule = { issuer: 'https://login.example.com', when: [{ claim: 'sub', is: 'ann' }], role: 'viewer' };
  cluster.fates.push('commit', 'lose');
  expect((await fixture().api.put('/api/v1/access-rules/r', rule)).json).toMatchObject({ revision: 1, pending: ['g'] });
  const rulesEpochs = (): readonly number[] => ['default', 'g'].map((group) => cluster.engine('n1').read(group, { type: 'guard' }).data);
  expect(rulesEpochs()).toEqual([expect.any(Number), 0]);
  expect((await fixture().api.put('/api/v1/access-rules/r', { ...rule, role: 'editor' })).json).toMatchObject({ revision: 2, pending: [] });
  const [epoch, groupEpoch] = rulesEpochs();
  expect(groupEpoch).toBe(epoch);
});
