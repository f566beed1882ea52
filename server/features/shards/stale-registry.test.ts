/** Tests nodes whose replica of `default`, and so their registry of groups and routes, is behind the cluster. */
import { describe, expect, test } from 'vitest';
import { formatToken, mergeTokens, parseToken } from '../../../lib/contract/token.ts';
import { entry, shardsFixture, valueIn, withToken } from './testing/shards-fixture.ts';
import { EventReader } from '../../http/testing/sse.ts';
import { type SuiteAnswer, expectProblem } from '../../http/testing/suite-api.ts';

const bed = shardsFixture();

/** Makes a node stop or continue applying entries. */
function hold(held: boolean, node = 'n3', groups: readonly string[] = ['default', ...bed().apis.cluster.logs.keys()]): void {
  const engine = bed().apis.cluster.engine(node);
  for (const group of groups) engine.holdApply(held, group);
}

async function put(value: string): Promise<SuiteAnswer> {
  const answer = await bed().api.put(entry('ta'), { value });
  expect(answer.status, answer.text).toBeLessThan(300);
  return answer;
}

/** Reads from the node that is behind. */
async function late(path: string, version: string, more: Readonly<Record<string, string>> = {}): Promise<SuiteAnswer> {
  return bed().api.get(path, { url: bed().urls[2], ...withToken(version, { 'x-confman-max-wait': '60ms', ...more }) });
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
    for (const id of ['a', 'b']) await bed().group(id);
    await bed().routed('ta', 'a');
    const old = await put('old');
    expect((await late(entry('ta'), old.token)).json['value']).toBe('old');
    hold(true);
    await bed().routed('ta', 'b');
    const version = String((await put('new')).json['version']);
    expect(version).toMatch(/^b=/);
    for (const [what, path] of Object.entries(READS)) {
      const answer = await late(path, version);
      expect([what, answer.status, answer.json['retryable']]).toEqual([what, 503, true]);
      const named = await bed().api.get(path, withToken(version, { 'x-confman-max-wait': '60ms', 'x-confman-node': 'n3' }));
      expect([what, named.status]).toEqual([what, 503]);
    }
    const unchanged = { 'if-none-match': `"${String(old.json['version'])}"` };
    expectProblem(await late(entry('ta'), version, unchanged), 'version-not-reached');
    expect(
      (await bed().api.send('HEAD', entry('ta'), { url: bed().urls[2], ...withToken(version, { 'x-confman-max-wait': '60ms' }) })).status,
    ).toBe(503);
    // If the caller allows it, the leader responds instead.
    expect((await late(entry('ta'), version, { 'x-confman-on-timeout': 'forward' })).json['value']).toBe('new');
    // An eventual read gets the old value.
    expect((await late(entry('ta'), version, { 'x-confman-consistency': 'eventual' })).json['value']).toBe('old');
    const waiting = late(entry('ta'), version, { 'x-confman-max-wait': '5s' });
    hold(false);
    expect((await waiting).json['value']).toBe('new');
    for (const path of Object.values(READS)) expect((await late(path, version, { 'x-confman-max-wait': '5s' })).status).toBe(200);
  });

  test('is not missed after its namespace has gone to another group and come back', async () => {
    for (const id of ['a', 'b']) await bed().group(id);
    await bed().routed('ta', 'a');
    await put('first');
    await bed().routed('ta', 'b');
    const known = await put('second');
    expect((await late(entry('ta'), known.token)).json['value']).toBe('second');
    hold(true);
    await bed().routed('ta', 'a');
    const back = String((await put('third')).json['version']);
    await bed().routed('ta', 'b');
    expectProblem(await late(entry('ta'), back), 'version-not-reached');
    // An earlier token in the same header does not make an unknown version acceptable.
    expectProblem(await late(entry('ta'), `${known.version},${back}`), 'version-not-reached');
    hold(false);
    expect((await late(entry('ta'), back)).json['value']).toBe('third');
  });

  test('of another namespace costs no request if a local replica of its group can decide, and one to the leader if there is none', async () => {
    const { cluster } = bed().apis;
    const late3 = cluster.engine('n3');
    late3.without.add('far');
    const asked = async (token: string): Promise<number> => {
      const before = cluster.questions;
      for (let time = 0; time < 5; time += 1) expect((await late(entry('other'), token)).json['value']).toBe('1');
      return cluster.questions - before;
    };
    for (const id of ['a', 'far']) {
      await bed().group(id);
      await bed().routed('ta', id);
      await bed().api.put(entry('other'), { value: '1' });
      // This node's replica of `a` knows which ranges its group has received, so it sends no request.
      const first = await put('1');
      expect([id, await asked(String(first.json['version']))]).toEqual([id, id === 'a' ? 0 : 1]);
      late3.holdApply(true, 'a');
      const next = await put('2');
      // A replica that is behind could learn of a move at any moment. Until it has caught up, each read asks a quorum of its group.
      expect([id, await asked(String(next.json['version']))]).toEqual([id, id === 'a' ? 5 : 1]);
      expect([id, await asked(next.token)]).toEqual([id, id === 'a' ? 5 : 0]);
      late3.holdApply(false, 'a');
    }
    // A retired group has given all its data away, and the registry knows to which groups.
    const last = await put('3');
    await bed().routed('ta', 'default');
    expect((await bed().api.delete('/api/v1/cluster/groups/far')).status).toBeLessThan(300);
    await bed().driver.retire('far');
    for (const token of [last.token, String(last.json['version'])]) expect(await asked(token)).toBe(0);
  });
});

describe('a whole token from a node with an old registry', () => {
  /** Moves the namespace from `a` to `b` and back to `a`. Node 2 learns of neither move, and node 3 not of the second. */
  async function thereAndBack(back: () => Promise<unknown>): Promise<readonly string[]> {
    const second = bed().urls[1];
    for (const id of ['a', 'b']) await bed().group(id);
    await bed().routed('ta', 'a');
    await put('first');
    hold(true, 'n2', ['default']);
    await bed().routed('ta', 'b');
    const known = await put('second');
    expect((await late(entry('ta'), known.token)).json['value']).toBe('second');
    hold(true);
    hold(true, 'n2', ['b']);
    await back();
    const request = { url: second, headers: { 'idempotency-key': 'third' } };
    const written = await bed().api.put(entry('ta'), { value: 'third' }, request);
    const stream = await EventReader.open(`${second}/api/v1/watch?namespace=ta`, { authorization: `Bearer ${bed().apis.adminKey}` });
    const event = await stream.next((one) => one.event === 'bookmark');
    stream.close();
    const again = await bed().api.put(entry('ta'), { value: 'third' }, request);
    const read = await bed().api.get(entry('ta'), { url: second });
    const relayed = await bed().api.get(entry('ta'), { headers: { 'x-confman-node': 'n2' } });
    expect([again.status, read.json['value'], relayed.json['value']]).toEqual([written.status, 'third', 'third']);
    const merged = formatToken(mergeTokens(parseToken(known.token), parseToken(written.token)));
    return [written.token, again.token, read.token, relayed.token, event?.id ?? '', merged, String(written.json['version'])];
  }

  test.each(['here', 'on other nodes'])('is not missed after its namespace has come back from a group with replicas %s', async (where) => {
    if (where !== 'here') bed().apis.cluster.engine('n3').without.add('b');
    const tokens = await thereAndBack(async () => bed().routed('ta', 'a'));
    for (const token of tokens) expectProblem(await late(entry('ta'), token), 'version-not-reached');
    // The reads fail until the registry is up to date, even if the replicas of the groups are.
    for (const group of where === 'here' ? ['a', 'b'] : ['a']) {
      hold(false, 'n3', [group]);
      for (const token of tokens) expectProblem(await late(entry('ta'), token), 'version-not-reached');
    }
    const [token = ''] = tokens;
    // A search gets the value from the group that now has the namespace. Reads of the registry itself still need the version in the token.
    expect((await late('/api/v1/configs?prefix=k', token)).json['items']).toMatchObject([{ namespace: 'ta', value: 'third' }]);
    for (const what of ['a place', 'the registry'] as const) expectProblem(await late(READS[what], token), 'version-not-reached');
    expect((await late(entry('ta'), token, { 'x-confman-on-timeout': 'forward' })).json['value']).toBe('third');
    hold(false);
    for (const one of tokens) expect((await late(entry('ta'), one)).json['value']).toBe('third');
  });

  test('is not missed while no registry says yet that its namespace has come back', async () => {
    let flip = async (): Promise<void> => undefined;
    const tokens = await thereAndBack(async () => {
      const { api, driver } = bed();
      expect((await api.put('/api/v1/cluster/routes', { prefix: 'ta', group: 'a' })).status).toBeLessThan(300);
      const [move] = driver.moves;
      if (move === undefined) throw new TypeError('no move was announced');
      await driver.copy(move);
      const fence = await driver.fence(move);
      const start = await driver.own(move, await driver.copy(move), fence);
      flip = async () => driver.flip(move, fence, start);
    });
    hold(false, 'n3', ['default']);
    for (const token of tokens) expectProblem(await late(entry('ta'), token), 'version-not-reached');
    hold(false);
    for (const token of tokens) expectProblem(await late(entry('ta'), token), 'moved');
    await flip();
    for (const token of tokens) expect((await late(entry('ta'), token)).json['value']).toBe('third');
  });
});

describe('a precondition with the version of a group that this node does not know yet', () => {
  test('is evaluated against the registry of the cluster', async () => {
    hold(true);
    await bed().group('a');
    await bed().routed('ta', 'a');
    const version = String((await put('1')).json['version']);
    const request = { url: bed().urls[2], headers: { 'x-confman-max-wait': '60ms', 'if-match': `"${version}"` } };
    const batch = { operations: [{ op: 'put', key: 'k', value: '3', ifMatch: version }] };
    expect((await bed().api.put(`${entry('ta')}?dryRun=true`, { value: '2' }, request)).json['dryRun']).toBe(true);
    expect((await bed().api.put(entry('ta'), { value: '2' }, request)).json['revision']).toBe(2);
    for (const answer of [
      await bed().api.delete(entry('ta'), request),
      await bed().api.post(`${entry('ta')}/restore`, { revision: 1 }, request),
      await bed().api.post('/api/v1/namespaces/ta/batch', batch, { url: bed().urls[2], headers: { 'x-confman-max-wait': '60ms' } }),
    ])
      expectProblem(answer, 'version-conflict');
    const unknown = { ...request, headers: { 'if-match': '"nowhere=1:1"' } };
    expectProblem(await bed().api.put(entry('ta'), { value: '2' }, unknown), 'invalid-version-token');
  });

  test('is evaluated by a dry run as by the write', async () => {
    await put('1');
    hold(true);
    const version = String((await put('2')).json['version']);
    const before = bed().apis.cluster.questions;
    const dryRun = bed().api.put(
      `${entry('ta')}?dryRun=true`,
      { value: '3' },
      { url: bed().urls[2], headers: { 'if-match': `"${version}"` } },
    );
    // The node has found a conflict in its own state, and asks the leader how far the cluster is.
    await expect.poll(() => bed().apis.cluster.questions).toBeGreaterThan(before);
    hold(false);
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
    return EventReader.open(`${bed().urls[2]}/api/v1/watch?namespace=ta${query}`, { authorization: `Bearer ${bed().apis.adminKey}` });
  }

  test('come in the order of the log, also where the registry and the group that gave it away are behind', async () => {
    for (const id of ['a', 'b']) await bed().group(id);
    await bed().routed('ta', 'a');
    await put('first');
    const stream = await watch();
    hold(true, 'n3', ['default', 'a']);
    await put('second');
    await bed().routed('ta', 'b');
    await put('third');
    const values = valuesUpTo(stream, 'fourth');
    // The order of the changes is known only to a replica that has applied the move.
    hold(false, 'n3', ['a']);
    hold(false);
    await put('fourth');
    expect(await values).toEqual(['second', 'third', 'fourth']);
    stream.close();
  });

  test.each(['current', 'behind'])('are not skipped by the bookmark of a node whose registry is %s', async (registry) => {
    for (const id of ['a', 'b']) await bed().group(id);
    await bed().routed('ta', 'a');
    const { token } = await put('first');
    hold(registry === 'behind', 'n3', ['default']);
    await bed().routed('ta', 'b');
    await put('second');
    await put('third');
    const stream = await watch(`&since=${encodeURIComponent(token)}`);
    hold(false);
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
    for (const id of ['a', 'b']) await bed().group(id);
    await bed().routed('ta', 'a');
    for (const [from, to] of [
      ['a', 'b'],
      ['b', 'default'],
      ['default', 'a'],
    ] as const) {
      const first = await put('first');
      await put('second');
      await bed().routed('ta', to);
      await put('third');
      for (const since of [first.token, String(first.json['version'])]) {
        const stream = await watch(`&since=${encodeURIComponent(since)}`);
        expect([from, since, ...(await valuesUpTo(stream, 'third'))]).toEqual([from, since, 'second', 'third']);
        stream.close();
      }
    }
  });

  test('are not sent again by their former group when the stream begins after the move', async () => {
    for (const id of ['a', 'b']) await bed().group(id);
    await bed().routed('ta', 'a');
    await put('first');
    for (const held of [['a'], ['default', 'a']]) {
      hold(true, 'n3', held);
      await put('second');
      await bed().routed('ta', 'b');
      const third = await put('third');
      // Streams begin now, or at the version of a write.
      const streams = await Promise.all(held.length === 1 ? [watch(), watch(`&since=${encodeURIComponent(third.token)}`)] : [watch()]);
      hold(false);
      await put('fourth');
      for (const stream of streams) {
        expect(await valuesUpTo(stream, 'fourth')).toEqual(['fourth']);
        stream.close();
      }
      await bed().routed('ta', 'a');
    }
  });
});
