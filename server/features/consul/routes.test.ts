import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import type { ReaderList } from '../../../lib/contract/schemas/readers.ts';
import { Waits } from '../../services/routing/waits.ts';
import { type TestApis, startTestApis } from '../testing/test-api.ts';

/** Time limit that is long enough on a busy machine. */
const PATIENCE = { timeout: 20_000 };

let apis: TestApis;
let urls: readonly string[];

beforeAll(async () => {
  apis = startTestApis({ nodes: ['n1', 'n2', 'n3'] });
  urls = await apis.listen();
});

afterAll(async () => apis.close());

interface RequestOptions {
  readonly method?: string;
  readonly body?: string | Uint8Array;
  readonly headers?: Record<string, string>;
  readonly node?: number;
  readonly key?: string | null;
}

async function callConsul(path: string, { method = 'GET', body, headers = {}, node = 0, key = apis.adminKey }: RequestOptions = {}) {
  const response = await fetch(`${urls[node]}/v1/${path}`, {
    method,
    headers: { ...(key === null ? {} : { 'X-Consul-Token': key }), ...headers },
    ...(body === undefined ? {} : { body: body as BodyInit }),
  });
  const text = await response.text();
  return {
    status: response.status,
    text,
    json: () => JSON.parse(text) as never,
    headers: response.headers,
    index: Number(response.headers.get('x-consul-index')),
  };
}

const put = async (path: string, body: string, more: RequestOptions = {}) => callConsul(`kv/${path}`, { method: 'PUT', body, ...more });
const base64 = (text: string): string => Buffer.from(text).toString('base64');

describe('a key', () => {
  test('is stored and read back as Consul does, on any node', async () => {
    expect((await put('first/my-key', 'hello')).text).toBe('true');
    const read = await callConsul('kv/first/my-key', { node: 2 });
    const [entry] = read.json() as [Record<string, unknown>];
    expect(entry).toEqual({
      LockIndex: 0,
      Key: 'first/my-key',
      Flags: 0,
      Value: base64('hello'),
      CreateIndex: expect.any(Number) as number,
      ModifyIndex: read.index,
    });
    for (const name of ['x-consul-knownleader', 'x-consul-lastcontact', 'x-consul-effective-consistency'])
      expect(read.headers.get(name)).not.toBeNull();
    expect((await callConsul('kv/first/my-key?raw')).text).toBe('hello');
  });

  test('that is not there is 404 with an empty body and an index', async () => {
    const read = await callConsul('kv/nothing/here');
    expect([read.status, read.text, read.index]).toEqual([404, '', 1]);
  });

  test('at the top, as in the examples of Consul, has no namespace', async () => {
    await put('my-key', 'top');
    expect((await callConsul('kv/my-key?raw')).text).toBe('top');
    expect((await callConsul('kv/?keys&separator=/')).json()).toContain('my-key');
  });

  test('keeps the bytes of its value, whatever the client calls them', async () => {
    await put('types/form', 'a=1&b=%20+', { headers: { 'Content-Type': 'application/x-www-form-urlencoded' } });
    expect((await callConsul('kv/types/form?raw')).text).toBe('a=1&b=%20+');
    expect((await callConsul('kv/types/bytes', { method: 'PUT', body: new Uint8Array([0xff]) })).status).toBe(400);
    await put('types/empty', '');
    expect((await callConsul('kv/types/empty')).json()).toMatchObject([{ Value: null }]);
  });

  test('changes only at the index that cas names', async () => {
    expect((await put('cas/k?cas=0', '1')).text).toBe('true');
    expect((await put('cas/k?cas=0', '2')).text).toBe('false');
    const { index } = await callConsul('kv/cas/k');
    expect((await put(`cas/k?cas=${index}`, '2')).text).toBe('true');
    expect((await put(`cas/k?cas=${index}`, '3')).text).toBe('false');
    expect((await callConsul(`kv/cas/k?cas=${index}`, { method: 'DELETE' })).text).toBe('false');
    expect((await callConsul('kv/cas/k?raw')).text).toBe('2');
  });

  test('with an equal value keeps its index, so that nobody is woken', async () => {
    await put('same/k', 'v');
    const before = (await callConsul('kv/same/k')).index;
    await put('same/k', 'v');
    expect((await callConsul('kv/same/k')).index).toBe(before);
  });

  test('is refused with the rule where Confman cannot keep it', async () => {
    expect(await put('a//b', 'x')).toMatchObject({ status: 400, text: expect.stringContaining('"//"') as string });
    expect((await put('folder/', '')).text).toBe('true');
    expect((await put('folder/', 'x')).status).toBe(400);
    expect((await put('k/a?flags=7', 'x')).text).toContain('keeps no flags');
  });
});

describe('a folder', () => {
  test('is listed by prefix, in the order of the bytes of whole paths', async () => {
    for (const path of ['tree/b', 'tree/a/x', 'tree/a-b', 'tree-2/x']) await put(path, path);
    expect((await callConsul('kv/tree?keys')).json()).toEqual(['tree-2/x', 'tree/a-b', 'tree/a/x', 'tree/b']);
    expect((await callConsul('kv/tree/?keys&seperator=/')).json()).toEqual(['tree/a-b', 'tree/a/', 'tree/b']);
    expect((await callConsul('kv/tree/?recurse')).json()).toMatchObject([{ Key: 'tree/a-b' }, { Key: 'tree/a/x' }, { Key: 'tree/b' }]);
    expect((await callConsul('kv/tree/', { method: 'DELETE' })).text).toBe('true');
    expect((await callConsul('kv/tree/?recurse', { method: 'DELETE' })).text).toBe('true');
    expect((await callConsul('kv/tree/?recurse')).status).toBe(404);
    expect((await callConsul('kv/tree-2/x?raw')).text).toBe('tree-2/x');
    expect((await callConsul('kv/?recurse', { method: 'DELETE' })).status).toBe(400);
  });
});

describe('a blocking query', () => {
  test('ends with the change that it waits for, on a follower, and not with that of a neighbour', async () => {
    await put('wait/a', '1');
    const { index } = await callConsul('kv/wait/a');
    const waiting = callConsul(`kv/wait/a?index=${index}&wait=30s`, { node: 1 });
    await put('wait/b', 'neighbour');
    await put('wait/a', '2');
    const changed = await waiting;
    expect(changed.index).toBeGreaterThan(index);
    expect(changed.json()).toMatchObject([{ Value: base64('2') }]);
  });

  test('gives the same index again when its time is over', async () => {
    await put('over/a', '1');
    const { index } = await callConsul('kv/over/a');
    expect((await callConsul(`kv/over/a?index=${index}&wait=20ms`)).index).toBe(index);
  });

  test('sees a deletion, and a folder that empties', async () => {
    await put('gone/a', '1');
    const { index } = await callConsul('kv/gone/?recurse');
    const waiting = callConsul(`kv/gone/?recurse&index=${index}&wait=30s`, { node: 2 });
    await callConsul('kv/gone/a', { method: 'DELETE' });
    const changed = await waiting;
    expect([changed.status, changed.index > index]).toEqual([404, true]);
  });

  test('with an index that nobody has given yet is answered at once', async () => {
    await put('ahead/a', '1');
    expect((await callConsul('kv/ahead/a?index=999999&wait=30s')).status).toBe(200);
  });
});

describe('a client that waits for changes', () => {
  const states = async (key: string): Promise<unknown> => {
    const url = `${urls[0]}/api/v1/readers?namespace=read&key=${encodeURIComponent(key)}`;
    const list = (await (await fetch(url, { headers: { 'X-Api-Key': apis.adminKey } })).json()) as ReaderList;
    return list.readers.map(({ name, state }) => [name, state]);
  };
  const wait = async (path: string, index: number, name: string, node = 1) =>
    callConsul(`kv/${path}${path.endsWith('/') ? '?recurse&' : '?'}index=${index}&wait=20s`, {
      node,
      headers: { 'X-Confman-Client': name },
    });

  test('is a reader of these paths, and has a value when its next index says so', async () => {
    await put('read/a', '1');
    const first = (await callConsul('kv/read/a')).index;
    const [one, folder] = [wait('read/a', first, 'one'), wait('read/', first, 'folder', 2)];
    await vi.waitFor(async () => {
      expect(await states('a')).toEqual([
        ['folder', 'has'],
        ['one', 'has'],
      ]);
    }, PATIENCE);
    await put('read/a', '2');
    const [{ index }] = await Promise.all([one, folder]);
    expect(await states('a')).toEqual([
      ['folder', 'told'],
      ['one', 'told'],
    ]);
    const again = wait('read/a', index, 'one');
    await vi.waitFor(async () => {
      expect(await states('a')).toEqual([
        ['folder', 'told'],
        ['one', 'has'],
      ]);
    }, PATIENCE);
    // For the key next to it, only the client that watches the whole folder is a reader.
    await put('read/b', '1');
    expect(await states('b')).toEqual([['folder', 'behind']]);
    await put('read/a', '3');
    await again;
  });
});

describe('a transaction', () => {
  const txn = async (...operations: readonly object[]) =>
    callConsul('txn', { method: 'PUT', body: JSON.stringify(operations.map((KV) => ({ KV }))) });

  test('does all or nothing, and reports the operation that failed', async () => {
    await put('txn/a', '1');
    const { index } = await callConsul('kv/txn/a');
    const done = await txn({ Verb: 'check-index', Key: 'txn/a', Index: index }, { Verb: 'set', Key: 'txn/b', Value: base64('2') });
    expect(done.json()).toMatchObject({ Results: [{ KV: { Key: 'txn/a' } }, { KV: { Key: 'txn/b', Value: null } }], Errors: null });
    const refused = await txn({ Verb: 'set', Key: 'txn/b', Value: base64('3') }, { Verb: 'check-not-exists', Key: 'txn/a' });
    expect([refused.status, refused.json()]).toMatchObject([409, { Results: null, Errors: [{ OpIndex: 1 }] }]);
    expect((await callConsul('kv/txn/b?raw')).text).toBe('2');
  });

  test('reads several keys from one state', async () => {
    await put('txn/r', 'x');
    const read = await txn({ Verb: 'get', Key: 'txn/r' }, { Verb: 'get-or-empty', Key: 'txn/none' });
    expect(read.json()).toMatchObject({ Results: [{ KV: { Value: base64('x') } }, { KV: { Key: 'txn/none', Value: null } }] });
    expect((await txn({ Verb: 'get', Key: 'txn/none' })).status).toBe(409);
  });

  test('over two namespaces is refused as a whole, with the reason', async () => {
    await put('one/a', '1');
    await put('two/a', '1');
    const refused = await txn({ Verb: 'set', Key: 'one/a', Value: base64('2') }, { Verb: 'set', Key: 'two/a', Value: base64('2') });
    expect([refused.status, refused.text]).toEqual([400, expect.stringContaining('one namespace')]);
    expect((await callConsul('kv/one/a?raw')).text).toBe('1');
  });
});

describe('access', () => {
  test('takes the token of Consul in each of its three places', async () => {
    await put('access/k', 'v');
    expect((await callConsul(`kv/access/k?raw&token=${apis.adminKey}`, { key: null })).text).toBe('v');
    expect((await callConsul('kv/access/k?raw', { key: null, headers: { Authorization: `Bearer ${apis.adminKey}` } })).text).toBe('v');
    expect(await callConsul('kv/access/k', { key: null })).toMatchObject({
      status: 403,
      text: expect.stringMatching(/^Permission denied/) as string,
    });
  });

  test('has nothing of Consul but keys and values, and says so', async () => {
    expect(await callConsul('health/service/web')).toMatchObject({
      status: 404,
      text: expect.stringContaining('key-value part') as string,
    });
    expect((await callConsul('status/leader', { key: null })).json()).toContain('127.0.0.1:');
  });

  test('has an empty catalog, which health indicators read without a token', async () => {
    const lists = ['catalog/services', 'catalog/nodes', 'catalog/datacenters', 'agent/services', 'agent/checks'];
    const texts = await Promise.all(lists.map(async (path) => (await callConsul(path, { key: null })).text));
    expect(texts).toEqual(['{}', '[]', '["dc1"]', '{}', '{}']);
    expect((await callConsul('catalog/service/web')).status).toBe(404);
    expect((await callConsul('status/peers')).json()).toContain((await callConsul('status/leader')).json());
    expect((await callConsul('status/peers', { key: null })).status).toBe(403);
  });

  test('lets a watch of the catalog wait, unless its index is from elsewhere', async () => {
    const { index } = await callConsul('catalog/services?wait=10m&index=-1');
    expect((await callConsul('catalog/services?wait=10m&index=77')).index).toBe(index);
    let endPause = (): void => undefined;
    const paused = new Promise<boolean>((resolve) => (endPause = () => resolve(true)));
    const pause = vi.spyOn(Waits.prototype, 'pause').mockReturnValueOnce(paused);
    const watch = callConsul(`catalog/services?wait=5m&index=${index}`);
    await vi.waitFor(() => expect(pause).toHaveBeenCalledWith(300_000, Infinity, expect.anything()));
    expect(await Promise.race([watch, callConsul('catalog/nodes').then(() => 'still waiting')])).toBe('still waiting');
    endPause();
    expect(await watch).toMatchObject({ status: 200, text: '{}', index });
  });
});

describe('a transaction that names a key several times', () => {
  const send = async (...operations: readonly object[]) =>
    callConsul('txn', { method: 'PUT', body: JSON.stringify(operations.map((KV) => ({ KV }))) });
  const set = (Key: string, value: string) => ({ Verb: 'set', Key, Value: base64(value) });

  test('lets one of several writers pass a check of the same index', async () => {
    await put('guard/k', 'old');
    const check = { Verb: 'check-index', Key: 'guard/k', Index: (await callConsul('kv/guard/k')).index };
    const statuses = await Promise.all(['0', '1', '2'].map(async (value) => (await send(check, set('guard/k', value))).status));
    expect(statuses.toSorted((a, b) => a - b)).toEqual([200, 409, 409]);
    expect((await callConsul('kv/guard/k?raw')).text).toBe(String(statuses.indexOf(200)));
  });

  test('replaces a tree, and evaluates its operations in order', async () => {
    await send(set('swap/a', '1'), set('swap/b', '1'));
    const absent = { Verb: 'check-not-exists', Key: 'swap/b' };
    const done = await send(set('swap/c', '1'), { Verb: 'delete-tree', Key: 'swap/' }, absent, set('swap/', ''), set('swap/b', '2'));
    expect(done.json()).toMatchObject({ Results: ['swap/c', 'swap/', 'swap/b'].map((Key) => ({ KV: { Key } })) });
    expect((await callConsul('kv/swap/?recurse')).json()).toMatchObject([{ Key: 'swap/b', Value: base64('2') }]);
    expect((await send(set('swap/d', '1'), { ...absent, Key: 'swap/d' })).status).toBe(409);
  });

  test('tells a client that asks for a session to turn locks off', async () => {
    const { status, text } = await callConsul('session/create', { method: 'PUT', body: '{}' });
    expect([status, text]).toEqual([404, expect.stringContaining('lock = false')]);
  });

  test('reports every size limit with the words that OpenTofu looks for', async () => {
    const many = Array.from({ length: 200 }, (_, at) => set(`large/${at}`, '1'));
    await send(...many.slice(100));
    await send(...many.slice(0, 100));
    const responses = [await send(...many), await send({ Verb: 'delete-tree', Key: 'large/' }, set('large/new', '1'))];
    for (const value of ['x'.repeat(1_400_000), 'x'.repeat(5_000_000)])
      responses.push(await put('large/k', value), await send(set('large/k', value)));
    for (const { status, text } of responses) expect(`${status} ${text}`).toMatch(/^413 .*too large/);
  });
});
