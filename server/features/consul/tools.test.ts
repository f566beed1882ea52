/**
 * The requests that Traefik, Spring Cloud Consul, consul-template and python-consul make, in their order and with their parameters, on nodes that are
 * followers, while the namespace moves between groups.
 */
import { describe, expect, test } from 'vitest';
import { shardsFixture } from '../shards/testing/shards-fixture.ts';

const fixture = shardsFixture();
const base64 = (text: string): string => Buffer.from(text).toString('base64');

interface Pair {
  readonly Key: string;
  readonly Value: string | null;
  readonly ModifyIndex: number;
}

interface KvResponse {
  readonly status: number;
  readonly text: string;
  /** Numbers from the headers. Go's client treats a response without one of them as an error. */
  readonly index: number;
  readonly lastContactMs: number;
  readonly pairs: readonly Pair[];
}

/** @param query query of the request, with the token for clients that cannot send it elsewhere */
async function callConsul(node: number, path: string, query: string, init: RequestInit = {}): Promise<KvResponse> {
  const headers = query.includes('token=') ? {} : { 'X-Consul-Token': fixture().apis.adminKey };
  const response = await fetch(`${fixture().urls[node]}/v1/kv/${path}?${query}`, { headers, ...init });
  const text = await response.text();
  const number = (name: string): number => Number(response.headers.get(name) ?? Number.NaN);
  const pairs = response.status === 200 && text.startsWith('[') ? (JSON.parse(text) as readonly Pair[]) : [];
  return { status: response.status, text, index: number('x-consul-index'), lastContactMs: number('x-consul-lastcontact'), pairs };
}

async function put(path: string, value: string, query = ''): Promise<void> {
  expect((await callConsul(0, path, query, { method: 'PUT', body: value })).text).toBe('true');
}

const shown = ({ pairs }: KvResponse): readonly unknown[] => pairs.map(({ Key, Value }) => [Key, Value]);

describe('Traefik', () => {
  const LIST = 'consistent=&recurse=';
  const watch = async (index: number): Promise<KvResponse> =>
    callConsul(1, 'traefik', `${index === 0 ? '' : `index=${index}&`}recurse=&wait=15000ms`);

  test('finds the store, waits for its first router, and follows it to another group', async () => {
    // Traefik asks for a key that does not exist, to see whether the store answers.
    expect(await callConsul(1, `traefik/${encodeURIComponent('qmslkjazçueznb')}`, 'consistent=')).toMatchObject({ status: 404, index: 1 });
    expect(await callConsul(1, 'traefik', LIST)).toMatchObject({ status: 404, index: 1 });
    const empty = await watch(0);
    expect(empty).toMatchObject({ status: 404, index: 1 });
    const first = watch(empty.index);
    await put('traefik/http/routers/web/rule', 'Host(`a.example`)', 'flags=3304740253564472344');
    expect(shown(await first)).toEqual([['traefik/http/routers/web/rule', base64('Host(`a.example`)')]]);
    expect(shown(await callConsul(1, 'traefik', LIST))).toHaveLength(1);

    await fixture().group('g');
    let { index } = await first;
    for (const group of ['g', 'default']) {
      const next = watch(index);
      await fixture().routed('traefik', group);
      await put('traefik/http/routers/web/rule', `Host(\`${group}.example\`)`, 'flags=3304740253564472344');
      // The move alone may end the wait, before the new value arrives. The index never falls.
      let seen = await next;
      while (seen.pairs[0]?.Value !== base64(`Host(\`${group}.example\`)`)) {
        expect(seen.index).toBeGreaterThanOrEqual(index);
        seen = await watch(seen.index);
      }
      expect(seen.index).toBeGreaterThan(index);
      ({ index } = seen);
    }
  });

  test('changes a key only if nobody else has, by the index of its read', async () => {
    await put('traefik/lock', 'one');
    const { index } = await callConsul(2, 'traefik/lock', 'consistent=');
    const swap = async (): Promise<string> =>
      (await callConsul(2, 'traefik/lock', `cas=${index}&flags=3304740253564472344`, { method: 'PUT', body: 'two' })).text;
    expect([await swap(), await swap()]).toEqual(['true', 'false']);
  });
});

describe('Spring Cloud Consul', () => {
  /** Watch of Spring Cloud Consul: reports each new index, unless another folder has the same one. */
  class ConfigWatch {
    readonly #indexes = new Map<string, number>();
    readonly events: string[] = [];

    async poll(contexts: readonly string[]): Promise<void> {
      for (const context of contexts) {
        const known = this.#indexes.get(context) ?? -1;
        // Request as version 5 of the client sends it. Older versions omit an index of -1, and send the token in the query.
        const { status, index } = await callConsul(2, encodeURIComponent(context), `recurse&wait=20ms&index=${known}`);
        expect([200, 404]).toContain(status);
        if (status === 404 || index === known) continue;
        if (known !== -1 && ![...this.#indexes.values()].includes(index)) this.events.push(context);
        this.#indexes.set(context, index);
      }
    }
  }

  test('reads the folders of an application, and is notified of every change in them', async () => {
    const contexts = ['config/shop,prod/', 'config/shop/', 'config/application,prod/', 'config/application/'];
    for (const context of contexts) await put(`${context}db/host`, 'a');
    const read = await callConsul(1, 'config/shop,prod/', `recurse&token=${fixture().apis.adminKey}`);
    expect(shown(read)).toEqual([['config/shop,prod/db/host', base64('a')]]);
    const watch = new ConfigWatch();
    await watch.poll(contexts);
    expect(watch.events).toEqual([]);
    const changed = [0, 1, 0, 3, 2, 2, 1, 3].map((at) => contexts[at] ?? '');
    for (const [at, context] of changed.entries()) {
      await put(`${context}db/host`, `change ${at}`);
      await watch.poll(contexts);
    }
    expect(watch.events).toEqual(changed);
  });

  test('finds a whole file, and notices one that was not there before', async () => {
    expect(await callConsul(1, 'config/shop.yml', 'recurse&wait=55s&index=-1')).toMatchObject({ status: 404 });
    await put('config/shop.yml', 'a: 1\n');
    expect(shown(await callConsul(1, 'config/shop.yml', 'recurse&wait=55s&index=-1'))).toEqual([['config/shop.yml', base64('a: 1\n')]]);
  });
});

describe('consul-template', () => {
  test('follows a folder by what its node has, and never sees the index fall when that node is behind', async () => {
    await put('app/a', '1');
    const view = async (node: number, index: number): Promise<KvResponse> =>
      callConsul(node, 'app/', `${index === 0 ? '' : `index=${index}&`}recurse=&stale=&wait=60000ms`);
    const first = await view(2, 0);
    expect(shown(first)).toEqual([['app/a', base64('1')]]);
    expect(first.lastContactMs).toBeLessThan(2000);
    const waiting = view(1, first.index);
    await put('app/b', '2');
    const second = await waiting;
    expect(shown(second)).toEqual([
      ['app/a', base64('1')],
      ['app/b', base64('2')],
    ]);
    // The next request reaches a node that has not applied the change.
    const late = fixture().apis.cluster.engine('n3');
    late.pauseApply(true);
    await put('app/a', '3');
    const third = await view(1, second.index);
    const behind = view(2, third.index);
    late.pauseApply(false);
    await put('app/a', '4');
    const fourth = await behind;
    expect([fourth.index > third.index, fourth.pairs[0]?.Value]).toEqual([true, base64('4')]);
  });
});

describe('python-consul', () => {
  test('does all that it offers for keys, with its token in the address', async () => {
    const token = `token=${fixture().apis.adminKey}`;
    const send = async (method: string, path: string, query: string, body?: string): Promise<string> =>
      (await callConsul(1, path, `${query}&${token}`, { method, ...(body === undefined ? {} : { body }) })).text;
    // Without an index in the response, python-consul throws an exception, even for a missing key.
    expect(await callConsul(1, 'py/none', `default=1&${token}`)).toMatchObject({ status: 404, text: '', index: 1 });
    expect(await send('PUT', 'py/a', 'flags=0', 'one')).toBe('true');
    expect(await send('PUT', 'py/b/c', '', 'two')).toBe('true');
    expect(await send('GET', 'py/', 'keys=True&separator=%2F')).toBe('["py/a","py/b/"]');
    const { index, pairs } = await callConsul(2, 'py/', `recurse=1&stale=1&${token}`);
    expect(pairs.map(({ Key }) => Key)).toEqual(['py/a', 'py/b/c']);
    const waiting = callConsul(2, 'py/', `index=${index}&wait=10s&recurse=1&${token}`);
    expect(await send('PUT', 'py/a', `cas=${pairs[0]?.ModifyIndex}`, 'three')).toBe('true');
    expect(await send('PUT', 'py/a', `cas=${pairs[0]?.ModifyIndex}`, 'four')).toBe('false');
    expect((await waiting).pairs[0]).toMatchObject({ Value: base64('three') });
    expect(await send('DELETE', 'py/a', `cas=${pairs[0]?.ModifyIndex}`)).toBe('false');
    expect(await send('DELETE', 'py/', 'recurse=1')).toBe('true');
    expect((await callConsul(1, 'py/', `recurse=1&${token}`)).status).toBe(404);
  });
});

test('whoever follows a folder of several namespaces sees the index rise, while groups come and go', async () => {
  for (const path of ['team-a/k', 'team-b/k', 'team-b/l']) await put(path, 'first');
  const seen: number[] = [];
  const poll = async (): Promise<void> => {
    seen.push((await callConsul(seen.length % 3, 'team', 'recurse=')).index);
  };
  const steps = [
    async () => fixture().group('g'),
    async () => fixture().routed('team-a', 'g'),
    async () => put('team-a/k', 'in g'),
    async () => put('team-b/k', 'beside it'),
    async () => fixture().routed('team-a', 'default'),
    async () => put('team-a/k', 'back'),
    async () => fixture().api.delete('/api/v1/cluster/groups/g'),
    async () => fixture().driver.retire('g'),
    async () => put('team-b/l', 'alone again'),
  ];
  await poll();
  for (const step of steps) {
    await step();
    await poll();
  }
  expect(seen).toEqual(seen.toSorted((a, b) => a - b));
  expect(seen.at(-1)).toBeGreaterThan(seen.at(-2) ?? Infinity);
});
