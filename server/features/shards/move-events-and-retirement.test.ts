/** Tests moves as event streams report them, and groups that are retired, through the routes of nodes in one process. */
import { describe, expect, test } from 'vitest';
import { parseToken } from '../../../lib/contract/token.ts';
import { EventReader } from '../../http/testing/sse.ts';
import { expectProblem } from '../../http/testing/suite-api.ts';
import { entry, shardsFixture, valueIn, withToken } from './testing/shards-fixture.ts';

const fixture = shardsFixture();

describe('moves under way', () => {
  test('are reported step by step to subscribers, except those whose key is limited to namespaces', async () => {
    await fixture().api.put(entry('a/1'), { value: '12345' });
    const follow = async (key: string): Promise<EventReader> =>
      EventReader.open(`${fixture().urls[1]}/api/v1/events?topics=moves`, { authorization: `Bearer ${key}` });
    const stream = await follow(fixture().apis.adminKey);
    const next = async (): Promise<Record<string, unknown> | undefined> => (await stream.next(({ event }) => event === 'moves'))?.data;
    expect(await next()).toEqual({ epoch: 0, moves: [] });
    const limited = await fixture().api.post('/api/v1/keys', { name: 'some', role: 'viewer', scope: ['a'] });
    const other = await follow(String(limited.json['secret']));
    await fixture().group('g');
    expect(await next()).toEqual({ epoch: 1, moves: [] });
    await fixture().api.put('/api/v1/cluster/routes', { prefix: 'a', group: 'g' });
    const expected = { id: 'm2-1', from: 'default', to: 'g' };
    expect(await next()).toMatchObject({ epoch: 2, moves: [{ ...expected, step: 'announced', rows: 0, bytes: 0 }] });
    const [move] = fixture().driver.moves;
    if (move === undefined) throw new TypeError('there is no move');
    await fixture().driver.copy(move);
    expect(await next()).toMatchObject({ epoch: 2, moves: [{ ...expected, step: 'copying' }] });
    const fence = await fixture().driver.fence(move);
    expect(await next()).toMatchObject({ moves: [{ ...expected, step: 'fenced' }] });
    const start = await fixture().driver.own(move, await fixture().driver.copy(move), fence);
    // The stream may report the last copied rows before the step `taken`.
    const taken = await stream.next(({ data }) => JSON.stringify(data).includes('"taken"'));
    expect(taken?.data).toMatchObject({ moves: [{ ...expected, step: 'taken' }] });
    await fixture().driver.flip(move, fence, start);
    expect(await next()).toEqual({ epoch: 3, moves: [] });
    stream.close();
    const bookmark = await other.next(() => true);
    expect(bookmark?.event).toBe('bookmark');
    other.close();
  });
});

test('a watch goes on over a move there and back between which nothing was written', async () => {
  const before = await fixture().api.get('/api/v1/namespaces');
  await fixture().api.put(entry('a'), { value: '1' });
  await fixture().group('g');
  await fixture().routed('a', 'g');
  await fixture().routed('a', 'default');
  await fixture().api.put(entry('a'), { value: '2' });
  const stream = await EventReader.open(`${fixture().urls[1]}/api/v1/watch?since=${encodeURIComponent(before.token)}`, {
    authorization: `Bearer ${fixture().apis.adminKey}`,
  });
  for (const value of ['1', '2']) expect(valueIn(await stream.next((one) => one.event === 'change'))).toBe(value);
  stream.close();
});

describe('a retired group', () => {
  test('is still found in audit and watches, wherever a page, a stream or a token was made', async () => {
    const before = await fixture().api.get('/api/v1/namespaces');
    await fixture().group('g');
    await fixture().routed('a', 'g');
    for (const value of ['1', '2', '3']) await fixture().api.put(entry('a'), { value });
    const inGroup = await fixture().api.get(entry('a'));
    const stream = await EventReader.open(`${fixture().urls[1]}/api/v1/watch?since=${encodeURIComponent(before.token)}`, {
      authorization: `Bearer ${fixture().apis.adminKey}`,
    });
    const first = await stream.next((one) => one.event === 'change');
    await fixture().routed('a', 'default');
    await fixture().api.put(entry('a'), { value: '4' });
    const audit = await fixture().api.get('/api/v1/audit?action=config.updated');
    const page = await fixture().api.get('/api/v1/audit?limit=1&action=config.updated');
    expect((await fixture().api.delete('/api/v1/cluster/groups/g')).status).toBeLessThan(300);
    const registry = await fixture().api.get('/api/v1/cluster/registry');
    expect(registry.json['groups']).toMatchObject([{ id: 'default' }, { id: 'g', state: 'retiring' }]);
    await fixture().driver.retire('g');
    expect((await fixture().api.get('/api/v1/cluster/registry')).json['groups']).toMatchObject([
      { id: 'default' },
      { id: 'g', state: 'retired' },
    ]);
    for (const engine of fixture().apis.cluster.engines) expect(engine.groups()).toEqual(['default']);

    const later = await fixture().api.get('/api/v1/audit?action=config.updated');
    expect(later.json).toEqual(audit.json);
    expect(parseToken(later.token).map(({ group: of }) => of)).toEqual(['default', 'registry']);
    const items: unknown[] = [...(page.json['items'] as unknown[])];
    for (let cursor = page.json['nextCursor']; typeof cursor === 'string';) {
      const next = await fixture().api.get(`/api/v1/audit?limit=1&action=config.updated&cursor=${cursor}`);
      expect(next.status, next.text).toBe(200);
      items.push(...(next.json['items'] as unknown[]));
      cursor = next.json['nextCursor'];
    }
    expect(items).toEqual(audit.json['items']);

    expect(valueIn(first)).toBe('1');
    const values = async (of: EventReader, count: number): Promise<unknown[]> => {
      const seen: unknown[] = [];
      while (seen.length < count) seen.push(valueIn(await of.next((one) => one.event === 'change')));
      return seen;
    };
    expect(await values(stream, 3)).toEqual(['2', '3', '4']);
    stream.close();
    for (const [since, expected] of [
      [first?.id ?? '', ['2', '3', '4']],
      [before.token, ['1', '2', '3', '4']],
    ] as const) {
      const again = await EventReader.open(`${fixture().urls[2]}/api/v1/watch?since=${encodeURIComponent(since)}`, {
        authorization: `Bearer ${fixture().apis.adminKey}`,
      });
      expect(await values(again, expected.length)).toEqual(expected);
      again.close();
    }
    // A token's element of the retired group counts for data that came from that group, and is ignored elsewhere.
    expect((await fixture().api.get(entry('a'), withToken(inGroup.token))).json['value']).toBe('4');
    expect((await fixture().api.get('/api/v1/namespaces', withToken(inGroup.token))).status).toBe(200);
    expectProblem(await fixture().api.post('/api/v1/cluster/groups', { id: 'g' }), 'group-exists');
  });
});
