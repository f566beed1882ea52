/** Tests nodes whose replica of `default`, and so their registry of groups and routes, is behind the cluster. */
import { describe, expect, test } from 'vitest';
import { formatToken, mergeTokens, parseToken } from '../../../lib/contract/token.ts';
import { entry, shardsFixture, valueIn, withToken } from './testing/shards-fixture.ts';
import { EventReader } from '../../http/testing/sse.ts';
import { type SuiteResponse, expectProblem } from '../../http/testing/suite-api.ts';

const fixture = shardsFixture();

/** Makes a node stop or continue applying entries. */
function pauseApply(paused: boolean, node = 'n3', groups: readonly string[] = ['default', ...fixture().apis.cluster.logs.keys()]): void {
  const engine = fixture().apis.cluster.engine(node);
  for (const group of groups) engine.pauseApply(paused, group);
}

async function put(value: string): Promise<SuiteResponse> {
  const response = await fixture().api.put(entry('ta'), { value });
  expect(response.status, response.text).toBeLessThan(300);
  return response;
}

/** Reads from the node that is behind. */
async function readLagging(path: string, version: string, more: Readonly<Record<string, string>> = {}): Promise<SuiteResponse> {
  return fixture().api.get(path, { url: fixture().urls[2], ...withToken(version, { 'x-confman-max-wait': '60ms', ...more }) });
}

const READS = {
  'an entry': entry('ta'),
  'a list': '/api/v1/namespaces/ta/config',
  'a history': `${entry('ta')}/history`,
  'deleted keys': '/api/v1/namespaces/ta/deleted',
  'a namespace': '/api/v1/namespaces/ta',
  'a place': '/api/v1/cluster/placement?namespace=ta',
  'the registry': '/api/v1/cluster/registry',
  'all namespaces': '/api/v1/namespaces',
  'a search': '/api/v1/configs?prefix=k',
  'the audit': '/api/v1/audit?namespace=ta',
} as const;

describe('a version from the response body of a write', () => {
  test('is never missed by a read, however old the registry of the serving node is', async () => {
    for (const id of ['a', 'b']) await fixture().group(id);
    await fixture().routed('ta', 'a');
    const old = await put('old');
    expect((await readLagging(entry('ta'), old.token)).json['value']).toBe('old');
    pauseApply(true);
    await fixture().routed('ta', 'b');
    const version = String((await put('new')).json['version']);
    expect(version).toMatch(/^b=/);
    for (const [what, path] of Object.entries(READS)) {
      const response = await readLagging(path, version);
      expect([what, response.status, response.json['retryable']]).toEqual([what, 503, true]);
      const named = await fixture().api.get(path, withToken(version, { 'x-confman-max-wait': '60ms', 'x-confman-node': 'n3' }));
      expect([what, named.status]).toEqual([what, 503]);
    }
    const unchanged = { 'if-none-match': `"${String(old.json['version'])}"` };
    expectProblem(await readLagging(entry('ta'), version, unchanged), 'version-not-reached');
    expect(
      (await fixture().api.send('HEAD', entry('ta'), { url: fixture().urls[2], ...withToken(version, { 'x-confman-max-wait': '60ms' }) }))
        .status,
    ).toBe(503);
    // If the caller allows it, the leader responds instead.
    expect((await readLagging(entry('ta'), version, { 'x-confman-on-timeout': 'forward' })).json['value']).toBe('new');
    // An eventual read gets the old value.
    expect((await readLagging(entry('ta'), version, { 'x-confman-consistency': 'eventual' })).json['value']).toBe('old');
    const waiting = readLagging(entry('ta'), version, { 'x-confman-max-wait': '5s' });
    pauseApply(false);
    expect((await waiting).json['value']).toBe('new');
    for (const path of Object.values(READS)) expect((await readLagging(path, version, { 'x-confman-max-wait': '5s' })).status).toBe(200);
  });

  test('is not missed after its namespace has gone to another group and come back', async () => {
    for (const id of ['a', 'b']) await fixture().group(id);
    await fixture().routed('ta', 'a');
    await put('first');
    await fixture().routed('ta', 'b');
    const known = await put('second');
    expect((await readLagging(entry('ta'), known.token)).json['value']).toBe('second');
    pauseApply(true);
    await fixture().routed('ta', 'a');
    const back = String((await put('third')).json['version']);
    await fixture().routed('ta', 'b');
    expectProblem(await readLagging(entry('ta'), back), 'version-not-reached');
    // An earlier token in the same header does not make an unknown version acceptable.
    expectProblem(await readLagging(entry('ta'), `${known.version},${back}`), 'version-not-reached');
    pauseApply(false);
    expect((await readLagging(entry('ta'), back)).json['value']).toBe('third');
  });

  test('of another namespace costs no request if a local replica of its group can decide, and one to the leader if there is none', async () => {
    const { cluster } = fixture().apis;
    const late3 = cluster.engine('n3');
    late3.missingGroups.add('far');
    const requestCount = async (token: string): Promise<number> => {
      const before = cluster.readIndexRequests;
      for (let time = 0; time < 5; time += 1) expect((await readLagging(entry('other'), token)).json['value']).toBe('1');
      return cluster.readIndexRequests - before;
    };
    for (const id of ['a', 'far']) {
      await fixture().group(id);
      await fixture().routed('ta', id);
      await fixture().api.put(entry('other'), { value: '1' });
      // This node's replica of `a` knows which ranges its group has received, so it sends no request.
      const first = await put('1');
      expect([id, await requestCount(String(first.json['version']))]).toEqual([id, id === 'a' ? 0 : 1]);
      late3.pauseApply(true, 'a');
      const next = await put('2');
      // A replica that is behind could learn of a move at any moment. Until it has caught up, each read asks a quorum of its group.
      expect([id, await requestCount(String(next.json['version']))]).toEqual([id, id === 'a' ? 5 : 1]);
      expect([id, await requestCount(next.token)]).toEqual([id, id === 'a' ? 5 : 0]);
      late3.pauseApply(false, 'a');
    }
    // A retired group has given all its data away, and the registry knows to which groups.
    const last = await put('3');
    await fixture().routed('ta', 'default');
    expect((await fixture().api.delete('/api/v1/cluster/groups/far')).status).toBeLessThan(300);
    await fixture().driver.retire('far');
    for (const token of [last.token, String(last.json['version'])]) expect(await requestCount(token)).toBe(0);
  });
});

describe('a whole token from a node with an old registry', () => {
  /** Moves the namespace from `a` to `b` and back to `a`. Node 2 learns of neither move, and node 3 not of the second. */
  async function thereAndBack(back: () => Promise<unknown>): Promise<readonly string[]> {
    const second = fixture().urls[1];
    for (const id of ['a', 'b']) await fixture().group(id);
    await fixture().routed('ta', 'a');
    await put('first');
    pauseApply(true, 'n2', ['default']);
    await fixture().routed('ta', 'b');
    const known = await put('second');
    expect((await readLagging(entry('ta'), known.token)).json['value']).toBe('second');
    pauseApply(true);
    pauseApply(true, 'n2', ['b']);
    await back();
    const request = { url: second, headers: { 'idempotency-key': 'third' } };
    const written = await fixture().api.put(entry('ta'), { value: 'third' }, request);
    const stream = await EventReader.open(`${second}/api/v1/watch?namespace=ta`, { authorization: `Bearer ${fixture().apis.adminKey}` });
    const event = await stream.next((one) => one.event === 'bookmark');
    stream.close();
    const again = await fixture().api.put(entry('ta'), { value: 'third' }, request);
    const read = await fixture().api.get(entry('ta'), { url: second });
    const relayed = await fixture().api.get(entry('ta'), { headers: { 'x-confman-node': 'n2' } });
    expect([again.status, read.json['value'], relayed.json['value']]).toEqual([written.status, 'third', 'third']);
    const merged = formatToken(mergeTokens(parseToken(known.token), parseToken(written.token)));
    return [written.token, again.token, read.token, relayed.token, event?.id ?? '', merged, String(written.json['version'])];
  }

  test.each(['here', 'on other nodes'])('is not missed after its namespace has come back from a group with replicas %s', async (where) => {
    if (where !== 'here') fixture().apis.cluster.engine('n3').missingGroups.add('b');
    const tokens = await thereAndBack(async () => fixture().routed('ta', 'a'));
    for (const token of tokens) expectProblem(await readLagging(entry('ta'), token), 'version-not-reached');
    // The reads fail until the registry is up to date, even if the replicas of the groups are.
    for (const group of where === 'here' ? ['a', 'b'] : ['a']) {
      pauseApply(false, 'n3', [group]);
      for (const token of tokens) expectProblem(await readLagging(entry('ta'), token), 'version-not-reached');
    }
    const [token = ''] = tokens;
    // A search gets the value from the group that now has the namespace. Reads of the registry itself still need the version in the token.
    expect((await readLagging('/api/v1/configs?prefix=k', token)).json['items']).toMatchObject([{ namespace: 'ta', value: 'third' }]);
    for (const what of ['a place', 'the registry'] as const) expectProblem(await readLagging(READS[what], token), 'version-not-reached');
    expect((await readLagging(entry('ta'), token, { 'x-confman-on-timeout': 'forward' })).json['value']).toBe('third');
    pauseApply(false);
    for (const one of tokens) expect((await readLagging(entry('ta'), one)).json['value']).toBe('third');
  });

  test('is not missed while no registry says yet that its namespace has come back', async () => {
    let flip = async (): Promise<void> => undefined;
    const tokens = await thereAndBack(async () => {
      const { api, driver } = fixture();
      expect((await api.put('/api/v1/cluster/routes', { prefix: 'ta', group: 'a' })).status).toBeLessThan(300);
      const [move] = driver.moves;
      if (move === undefined) throw new TypeError('no move was announced');
      await driver.copy(move);
      const fence = await driver.fence(move);
      const start = await driver.own(move, await driver.copy(move), fence);
      flip = async () => driver.flip(move, fence, start);
    });
    pauseApply(false, 'n3', ['default']);
    for (const token of tokens) expectProblem(await readLagging(entry('ta'), token), 'version-not-reached');
    pauseApply(false);
    for (const token of tokens) expectProblem(await readLagging(entry('ta'), token), 'moved');
    await flip();
    for (const token of tokens) expect((await readLagging(entry('ta'), token)).json['value']).toBe('third');
  });
});

describe('a precondition with the version of a group that this node does not know yet', () => {
  test('is evaluated against the registry of the cluster', async () => {
    pauseApply(true);
    await fixture().group('a');
    await fixture().routed('ta', 'a');
    const version = String((await put('1')).json['version']);
    const request = { url: fixture().urls[2], headers: { 'x-confman-max-wait': '60ms', 'if-match': `"${version}"` } };
    const batch = { operations: [{ op: 'put', key: 'k', value: '3', ifMatch: version }] };
    expect((await fixture().api.put(`${entry('ta')}?dryRun=true`, { value: '2' }, request)).json['dryRun']).toBe(true);
    expect((await fixture().api.put(entry('ta'), { value: '2' }, request)).json['revision']).toBe(2);
    for (const response of [
      await fixture().api.delete(entry('ta'), request),
      await fixture().api.post(`${entry('ta')}/restore`, { revision: 1 }, request),
      await fixture().api.post('/api/v1/namespaces/ta/batch', batch, { url: fixture().urls[2], headers: { 'x-confman-max-wait': '60ms' } }),
    ])
      expectProblem(response, 'version-conflict');
    const unknown = { ...request, headers: { 'if-match': '"nowhere=1:1"' } };
    expectProblem(await fixture().api.put(entry('ta'), { value: '2' }, unknown), 'invalid-version-token');
  });

  test('is evaluated by a dry run as by the write', async () => {
    await put('1');
    pauseApply(true);
    const version = String((await put('2')).json['version']);
    const before = fixture().apis.cluster.readIndexRequests;
    const dryRun = fixture().api.put(
      `${entry('ta')}?dryRun=true`,
      { value: '3' },
      { url: fixture().urls[2], headers: { 'if-match': `"${version}"` } },
    );
    // The node has found a conflict in its own state, and asks the leader how far the cluster is.
    await expect.poll(() => fixture().apis.cluster.readIndexRequests).toBeGreaterThan(before);
    pauseApply(false);
    expect((await dryRun).json).toMatchObject({ dryRun: true, previousRevision: 2 });
  });
});

describe('changes of a namespace that has moved', () => {
  /** Returns the values of a stream's changes, up to `last`. */
  async function valuesUpTo(stream: EventReader, last: string): Promise<readonly string[]> {
    const values: string[] = [];
    while (values.at(-1) !== last) values.push(valueIn(await stream.next(({ event }) => event === 'change')) ?? 'nothing');
    return values;
  }

  async function watch(query = ''): Promise<EventReader> {
    return EventReader.open(`${fixture().urls[2]}/api/v1/watch?namespace=ta${query}`, {
      authorization: `Bearer ${fixture().apis.adminKey}`,
    });
  }

  test('come in the order of the log, also where the registry and the group that gave it away are behind', async () => {
    for (const id of ['a', 'b']) await fixture().group(id);
    await fixture().routed('ta', 'a');
    await put('first');
    const stream = await watch();
    pauseApply(true, 'n3', ['default', 'a']);
    await put('second');
    await fixture().routed('ta', 'b');
    await put('third');
    const values = valuesUpTo(stream, 'fourth');
    // The order of the changes is known only to a replica that has applied the move.
    pauseApply(false, 'n3', ['a']);
    pauseApply(false);
    await put('fourth');
    expect(await values).toEqual(['second', 'third', 'fourth']);
    stream.close();
  });

  test.each(['current', 'behind'])('are not skipped by the bookmark of a node whose registry is %s', async (registry) => {
    for (const id of ['a', 'b']) await fixture().group(id);
    await fixture().routed('ta', 'a');
    const { token } = await put('first');
    pauseApply(registry === 'behind', 'n3', ['default']);
    await fixture().routed('ta', 'b');
    await put('second');
    await put('third');
    const stream = await watch(`&since=${encodeURIComponent(token)}`);
    pauseApply(false);
    let bookmark = await stream.next(({ event }) => event === 'bookmark');
    // The last one before the first change has come furthest.
    for (let next = bookmark; next?.event === 'bookmark'; next = await stream.next(() => true)) bookmark = next;
    stream.close();
    const resumed = await watch(`&since=${encodeURIComponent(bookmark?.id ?? '')}`);
    await put('fourth');
    expect(await valuesUpTo(resumed, 'fourth')).toEqual(['second', 'third', 'fourth']);
    resumed.close();
  });

  test('are complete from a version that was issued before the move', async () => {
    for (const id of ['a', 'b']) await fixture().group(id);
    await fixture().routed('ta', 'a');
    for (const [from, to] of [
      ['a', 'b'],
      ['b', 'default'],
      ['default', 'a'],
    ] as const) {
      const first = await put('first');
      await put('second');
      await fixture().routed('ta', to);
      await put('third');
      for (const since of [first.token, String(first.json['version'])]) {
        const stream = await watch(`&since=${encodeURIComponent(since)}`);
        expect([from, since, ...(await valuesUpTo(stream, 'third'))]).toEqual([from, since, 'second', 'third']);
        stream.close();
      }
    }
  });

  test('are not sent again by their former group when the stream begins after the move', async () => {
    for (const id of ['a', 'b']) await fixture().group(id);
    await fixture().routed('ta', 'a');
    await put('first');
    for (const paused of [['a'], ['default', 'a']]) {
      pauseApply(true, 'n3', paused);
      await put('second');
      await fixture().routed('ta', 'b');
      const third = await put('third');
      // Streams begin now, or at the version of a write.
      const streams = await Promise.all(paused.length === 1 ? [watch(), watch(`&since=${encodeURIComponent(third.token)}`)] : [watch()]);
      pauseApply(false);
      await put('fourth');
      for (const stream of streams) {
        expect(await valuesUpTo(stream, 'fourth')).toEqual(['fourth']);
        stream.close();
      }
      await fixture().routed('ta', 'a');
    }
  });
});
