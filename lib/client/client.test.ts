import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import * as z from 'zod';
import { type ConfmanClient, createClient } from './create-client.ts';
import { pause, systemEnvironment } from './environment.ts';
import { isConfmanError } from './errors.ts';
import { Session } from './session.ts';
import { advanceUntil } from './testing/fake-time.ts';
import { entry, failure } from './testing/samples.ts';
import { problem, type ScriptedResponse, ScriptedServer, versioned } from './testing/scripted-server.ts';
import type { Fetch } from './transport/fetch.ts';
import type { ClientOptions, Notice } from './types.ts';

const history = 'aaaaaaaa.00000001';

let server: ScriptedServer;
let other: ScriptedServer;
let notices: Notice[];

beforeEach(async () => {
  server = await ScriptedServer.start();
  other = await ScriptedServer.start();
  notices = [];
});
afterEach(async () => {
  await Promise.all([server.stop(), other.stop()]);
});

function client(options: Partial<ClientOptions> = {}): ConfmanClient {
  return createClient({
    endpoints: [server.url],
    key: 'confman_test',
    onNotice: (notice) => notices.push(notice),
    environment: { ...systemEnvironment, random: () => 0 },
    // On a slow machine, hedges would add to the requests that these tests count.
    timeouts: { hedgeMs: Infinity },
    ...options,
  });
}

const minVersions = (scripted: ScriptedServer): readonly unknown[] =>
  scripted.requests.map(({ headers }) => headers['x-confman-min-version']);

describe('the session', () => {
  test('demands of every read what any response has shown, errors included', async () => {
    const tokens = [`${history}/5:42`, `${history}/5:40`, `${history}/5:44`, `${history}/5:43`];
    server.script((_, number) =>
      number === 3 ? problem('entry-not-found', {}, { 'x-confman-token': tokens[2] ?? '' }) : versioned(tokens[number - 1] ?? '', entry),
    );
    const confman = client();
    await confman.config.put('app', 'db/url', { value: 'x' });
    await confman.config.get('app', 'db/url');
    await failure(confman.config.get('app', 'gone'));
    await confman.namespaces.get('app');
    expect(minVersions(server)).toEqual([undefined, `${history}/5:42`, `${history}/5:42`, `${history}/5:44`]);
    expect(confman.session.export().token).toBe(`${history}/5:44`);
  });

  test('is demanded together with a version that the caller names, and left out where the caller says so', async () => {
    server.script(() => versioned(`${history}/5:1`, entry));
    const confman = client({ session: new Session({ token: `${history}/5:42`, clock: null }) });
    await confman.config.get('app', 'k', { minVersion: `${history}/5:50` });
    await confman.config.get('app', 'k', { minVersion: '5:50' });
    await confman.config.get('app', 'k', { session: false });
    await confman.config.get('app', 'k', { session: false, minVersion: '5:7' });
    expect(minVersions(server)).toEqual([`${history}/5:50`, `5:50,${history}/5:42`, undefined, '5:7']);
    expect((await failure(confman.config.get('app', 'k', { minVersion: '007:1' }))).code).toBe('invalid-options');
  });

  test('goes along with withToken without touching the client it came from', async () => {
    server.script(() => versioned(`${history}/6:60`, entry));
    const confman = client({ session: new Session({ token: `${history}/5:42`, clock: null }) });
    await confman.withToken(`${history}/5:50`).config.get('app', 'k');
    await confman.config.get('app', 'k');
    expect(minVersions(server)).toEqual([`${history}/5:50`, `${history}/5:42`]);
  });

  test('refuses an older response, except a later page, which shows the state of the first', async () => {
    server.script(() => versioned(`${history}/5:1`, { items: [], nextCursor: null }, { 'x-confman-consistency': 'eventual' }));
    const { config } = client().withToken(`${history}/5:2`);
    expect((await failure(config.list('app').all())).code).toBe('version-not-reached');
    expect(await config.list('app', { cursor: 'c' }).all()).toEqual([]);
  });

  test('sends the greatest clock back with writes', async () => {
    server.script(() => versioned(`${history}/5:1`, entry, { 'x-confman-clock': '1700000000000-0001-n1' }));
    const confman = client();
    await confman.config.put('app', 'k', { value: '1' });
    await confman.config.put('app', 'k', { value: '2' });
    await confman.config.get('app', 'k');
    expect(server.requests.map(({ headers }) => headers['x-confman-clock'])).toEqual([undefined, '1700000000000-0001-n1', undefined]);
  });
});

describe('retries', () => {
  test('retries a write under one idempotency key until its outcome is known', async () => {
    const fates = [
      problem('no-leader'),
      problem('write-outcome-unknown'),
      { handle: (response: { destroy: () => void }) => response.destroy() },
      versioned(`${history}/5:42`, entry, { 'idempotent-replayed': 'true' }),
    ];
    server.script((_, number) => fates[number - 1] ?? { status: 500 });
    const { meta } = await client().config.put('app', 'k', { value: '1' });
    const keys = new Set(server.requests.map(({ headers }) => headers['idempotency-key']));
    expect(server.requests).toHaveLength(4);
    expect(keys.size).toBe(1);
    expect([...keys][0]).toMatch(/^[0-9a-f]{32}$/);
    expect(meta).toMatchObject({ attempts: 4, replayed: true });
  });

  test('draws a key for every write', async () => {
    server.script(() => versioned(`${history}/5:42`, entry));
    const confman = client();
    await confman.config.put('app', 'k', { value: '1' });
    await confman.config.delete('app', 'k');
    await confman.config.batch('app', { operations: [{ op: 'delete', key: 'k' }] });
    expect(new Set(server.requests.map(({ headers }) => headers['idempotency-key'])).size).toBe(3);
  });

  test.each(['no-leader', 'write-outcome-unknown'] as const)('never repeats a write without a key, on %s', async (code) => {
    server.script(() => problem(code));
    const error = await failure(client().config.put('app', 'k', { value: '1' }, { idempotencyKey: null }));
    expect(error).toMatchObject({ code, retryable: true });
    expect(server.requests).toHaveLength(1);
    expect(server.requests[0]?.headers['idempotency-key']).toBeUndefined();
  });

  test.each(['version-conflict', 'invalid-value', 'storage-full', 'internal-error', 'forbidden', 'idempotency-key-reused'] as const)(
    'does not repeat what cannot get better: %s',
    async (code) => {
      server.script(() => problem(code));
      expect((await failure(client().config.put('app', 'k', { value: '1' }))).code).toBe(code);
      expect(server.requests).toHaveLength(1);
    },
  );

  test('ends after its attempts with the last reason', async () => {
    server.script(() => problem('no-leader'));
    const error = await failure(client({ retry: { attemptsMax: 3 } }).config.get('app', 'k'));
    expect(error.code).toBe('no-leader');
    expect(server.requests).toHaveLength(3);
    expect((await failure(client().config.get('app', 'k', { retry: false }))).code).toBe('no-leader');
    expect(server.requests).toHaveLength(4);
  });

  test('waits as long as the server asks, and not at all when that is longer than the call may take', async () => {
    server.script((_, number) =>
      number === 1 ? problem('no-leader', {}, { 'retry-after': '1', 'x-confman-retry-after-ms': '7' }) : versioned(`${history}/1:1`, entry),
    );
    await client().config.get('app', 'k');
    expect(notices).toMatchObject([{ type: 'retry', delayMs: 7, code: 'no-leader', attempt: 1 }]);
    server.script(() => problem('no-leader', {}, { 'retry-after': '60' }));
    expect((await failure(client().config.get('app', 'k', { timeoutMs: 5000 }))).code).toBe('no-leader');
  });

  test('does not retry after a wait that the caller has bounded', async () => {
    server.script(() => problem('version-not-reached'));
    const error = await failure(
      client().config.get('app', 'k', { maxWaitMs: 750, onTimeout: 'fail', consistency: 'read-your-writes', node: 'n3' }),
    );
    expect(error).toMatchObject({ code: 'version-not-reached', status: 503 });
    expect(server.requests).toHaveLength(1);
    expect(server.requests[0]?.headers).toMatchObject({
      'x-confman-max-wait': '750ms',
      'x-confman-on-timeout': 'fail',
      'x-confman-consistency': 'read-your-writes',
      'x-confman-node': 'n3',
    });
  });
});

describe('several endpoints', () => {
  test('moves on from one that fails, and stays', async () => {
    server.script(() => problem('node-not-ready'));
    other.script(() => versioned(`${history}/1:1`, entry));
    const confman = client({ endpoints: [server.url, other.url] });
    const { meta } = await confman.config.get('app', 'k');
    await confman.config.get('app', 'k');
    expect(meta.endpoint).toBe(other.url);
    expect([server.requests.length, other.requests.length]).toEqual([1, 2]);
  });

  test('moves on from one where nobody listens', async () => {
    const stopped = await ScriptedServer.start();
    const url = stopped.url;
    await stopped.stop();
    server.script(() => versioned(`${history}/1:1`, entry));
    expect((await client({ endpoints: [url, server.url] }).config.get('app', 'k')).data.value).toBe('x');
    const error = await failure(client({ endpoints: [url], retry: { attemptsMax: 2 } }).config.get('app', 'k'));
    expect(error).toMatchObject({ code: 'unreachable', status: 0, retryable: true });
    expect(error.message).toContain('ECONNREFUSED');
  });

  test("reports a node's error rather than that another node is unreachable", async () => {
    server.script(() => problem('read-index-timeout'));
    const stopped = await ScriptedServer.start();
    const endpoints = [server.url, stopped.url];
    await stopped.stop();
    const confman = client({ endpoints, retry: { attemptsMax: 2 } });
    expect((await failure(confman.config.get('app', 'k', { consistency: 'linearizable' }))).code).toBe('read-index-timeout');
  });

  test('gives up a backup when each has been tried and one has found no quorum', async () => {
    server.script(() => problem('read-index-timeout'));
    other.script(() => problem('node-not-ready'));
    expect(await failure(client({ endpoints: [server.url, other.url] }).backup())).toMatchObject({ status: 503, retryable: true });
    expect([server.requests.length, other.requests.length]).toEqual([1, 1]);
  });

  test('follows a redirect to the leader with the key, but never to where it would be readable', async () => {
    server.script(({ path }) => ({ status: 307, headers: { location: `${other.url}${path}` } }));
    other.script(() => versioned(`${history}/1:1`, entry));
    await client().config.put('app', 'a/b', { value: '1' });
    expect(other.requests[0]).toMatchObject({
      method: 'PUT',
      path: '/api/v1/namespaces/~/config/~?namespace=app&key=a/b',
      body: '{"value":"1"}',
    });
    expect(other.requests[0]?.headers.authorization).toBe('Bearer confman_test');
    other.script(({ path }) => ({ status: 307, headers: { location: `${server.url}${path}` } }));
    expect((await failure(client().config.get('app', 'k'))).message).toContain('too many redirects');
    const fetch = () =>
      Promise.resolve({
        status: 307,
        headers: { get: (name: string) => (name === 'location' ? 'http://n2/x' : null) },
        body: null,
        text: () => Promise.resolve(''),
      });
    expect((await failure(client({ endpoints: ['https://n1'], fetch }).config.get('app', 'k'))).message).toContain('not encrypted');
  });
});

describe('the error of a write', () => {
  const cut = { handle: (response: { destroy: () => void }) => response.destroy() };

  test.each([1200, 5000, 12_000, 15_000, 30_000])(
    'is the refusal of a node that waits in vain, with %d ms for the call',
    async (timeoutMs) => {
      vi.useFakeTimers();
      onTestFinished(() => void vi.useRealTimers());
      const { body } = problem('no-leader');
      const fetch: Fetch = async (_url, { headers, signal }) => {
        await pause(systemEnvironment, Number.parseInt(headers['x-confman-max-wait'] ?? '5000') + 20, signal);
        return new Response(JSON.stringify(body), { status: 503, headers: { 'x-confman-retry-after-ms': '400' } });
      };
      const environment = { ...systemEnvironment, now: Date.now, random: () => 0 };
      const error = failure(client({ fetch, environment }).config.put('app', 'k', { value: '1' }, { timeoutMs }));
      expect(await advanceUntil(error)).toMatchObject({ code: 'no-leader', outcomeUnknown: false });
    },
  );

  test.each([
    ['write-outcome-unknown', problem('write-outcome-unknown')],
    ['unreachable', cut],
    ['unreachable', { status: 504 }],
  ])('stays %s if later attempts are refused', async (code, first) => {
    server.script((_, number) => (number === 1 ? first : problem('no-leader')));
    expect(await failure(client().config.put('app', 'k', { value: '1' }))).toMatchObject({ code, outcomeUnknown: true });
  });

  test('stays unknown if a retry is refused for good, which the first attempt may have caused', async () => {
    server.script((_, number) => (number === 1 ? cut : problem('version-conflict')));
    const error = await failure(client().policies.put('app', { protected: true }, { ifMatch: '1' }));
    expect(error).toMatchObject({
      code: 'write-outcome-unknown',
      outcomeUnknown: true,
      problem: null,
      cause: { code: 'version-conflict' },
    });
  });

  test('is a conflict of an entry after a lost response, because the log would have replayed a success', async () => {
    const conflict = problem('version-conflict', { current: null, recorded: true });
    server.script((_, number) => (number === 1 ? cut : conflict));
    const error = await failure(client().config.put('app', 'k', { value: '1' }, { ifMatch: '1:1' }));
    expect(error).toMatchObject({ code: 'version-conflict', outcomeUnknown: false });
  });

  test('claims no effect of a dry run, or of a request that was never sent', async () => {
    server.script(() => cut);
    const [endpoint] = [other.url, await other.stop()];
    const errors = [
      await failure(client().config.dryRun('app', 'k', { value: '1' })),
      await failure(client({ endpoints: [endpoint] }).config.put('app', 'k', { value: '1' })),
      await failure(client().config.put('app', 'k', { value: '1' }, { signal: AbortSignal.abort() })),
    ];
    for (const { outcomeUnknown, message } of errors)
      expect([outcomeUnknown, message]).toEqual([false, expect.not.stringContaining('may have')]);
    expect((await failure(client().config.put('app', 'k', { value: '1' }))).message).toContain('the change may have been made');
  });
});

describe('timeouts and failures', () => {
  test('gives up on a response that does not come', async () => {
    server.script(() => ({ handle: () => undefined }));
    expect((await failure(client().config.get('app', 'k', { timeoutMs: 30 }))).code).toBe('deadline');
  });

  test('reports why a read failed until its deadline, and that the outcome of a write is unknown', async () => {
    const timers: (() => void)[] = [];
    const environment = {
      ...systemEnvironment,
      random: () => 0,
      after: (ms: number, callback: () => void) => {
        timers.push(callback);
        return systemEnvironment.after(ms, callback);
      },
    };
    const confman = client({ environment });
    // The first timer of a call limits the whole call.
    server.script((_, number) => (number % 2 === 1 ? problem('no-leader') : { handle: () => timers[0]?.() }));
    expect((await failure(confman.config.get('app', 'k'))).code).toBe('no-leader');
    timers.length = 0;
    const write = await failure(confman.config.put('app', 'k', { value: 'x' }));
    expect([write.code, write.message]).toEqual(['deadline', expect.stringContaining('may have been made')]);
    expect(server.requests).toHaveLength(4);
    // The refused history was handled by repeating the read, so the call fails with `deadline` and not with that refusal.
    timers.length = 0;
    server.script((_, number) => (number === 5 ? problem('version-lost-in-restore', { history }) : { handle: () => timers[0]?.() }));
    const restarted = client({ environment, session: new Session({ token: `${history}/5:42`, clock: null }) });
    expect((await failure(restarted.config.get('app', 'k'))).code).toBe('deadline');
  });

  test('stops when its caller does, before and while it waits', async () => {
    expect((await failure(client().config.get('app', 'k', { signal: AbortSignal.abort() }))).code).toBe('aborted');
    const controller = new AbortController();
    server.script(() => {
      controller.abort();
      return { handle: () => undefined };
    });
    expect((await failure(client().config.get('app', 'k', { signal: controller.signal }))).code).toBe('aborted');
    expect(server.requests).toHaveLength(1);
  });

  test.for([
    { status: 404, body: '404 page not found' },
    { status: 403, body: '<html>' },
    { status: 302, headers: { location: '/login' } },
    { status: 200, headers: { 'content-type': 'text/html' }, body: '<html>' },
    { status: 200, headers: { 'content-type': 'text/plain' }, body: 'OK' },
    { status: 200, body: '' },
    { status: 200, headers: { 'content-type': 'application/json', 'x-request-id': 'of-the-gateway' }, body: '{"path":"/api"}' },
    { status: 307, headers: { location: '/login' } },
    { status: 502, body: 'bad gateway' },
  ] as ScriptedResponse[])("takes a proxy's response for an outage of that endpoint: %j", async (foreign) => {
    server.script(() => foreign);
    other.script(() => versioned(`${history}/1:1`, entry));
    expect(await failure(client().config.get('app', 'k'))).toMatchObject({ status: foreign.status, retryable: true });
    expect(await failure(client().config.put('app', 'k', { value: 'v' }))).toMatchObject({ status: foreign.status });
    expect(await failure(client().policies.put('', {}))).toMatchObject({ status: foreign.status });
    expect((await client({ endpoints: [server.url, other.url] }).config.get('app', 'k')).meta.endpoint).toBe(other.url);
  });

  test('a watch leaves an endpoint that responds with something else than events', async () => {
    server.script(() => ({ status: 200, headers: { 'content-type': 'application/json' }, body: '{}' }));
    other.script(() => ({
      headers: { 'content-type': 'text/event-stream' },
      body: 'event: compacted\ndata: {"oldest":"1:9","token":""}\n\n',
    }));
    const watch = client({ endpoints: [server.url, other.url] }).watch({});
    expect((await watch.next()).value).toMatchObject({ type: 'compacted' });
  });

  test('does not retry a request that is too large for a proxy', async () => {
    server.script(() => ({ status: 413, body: '<html>' }));
    expect(await failure(client().config.get('app', 'k'))).toMatchObject({ code: 'invalid-answer', status: 413, retryable: false });
  });

  test('carries the whole problem in its error', async () => {
    server.script(() =>
      problem(
        'invalid-value',
        { detail: 'line 1', errors: [{ pointer: '/value', detail: 'x', line: 1, column: 2 }] },
        { 'x-request-id': 'r-7' },
      ),
    );
    const error = await failure(client().config.put('app', 'k', { value: '{', type: 'json' }));
    expect(error).toMatchObject({
      message: 'line 1',
      status: 422,
      requestId: 'r-7',
      problem: { errors: [{ pointer: '/value', line: 1 }] },
    });
    expect(isConfmanError(error, 'invalid-value')).toBe(true);
  });
});

describe('reading', () => {
  test('returns null for an entry that has not changed', async () => {
    server.script(({ headers }) =>
      headers['if-none-match'] === '"5:42"'
        ? { status: 304, headers: { 'x-confman-token': `${history}/5:50` } }
        : versioned(`${history}/5:50`, entry),
    );
    const confman = client();
    expect(await confman.config.getIfChanged('app', 'k', '5:42')).toMatchObject({ data: null, meta: { status: 304 } });
    expect(await confman.config.getIfChanged('app', 'k', '5:41')).toMatchObject({ data: { value: 'x' } });
    expect(confman.session.export().token).toBe(`${history}/5:50`);
  });

  test('sends preconditions as the API wants them', async () => {
    server.script(() => versioned(`${history}/5:42`, entry));
    const confman = client();
    await confman.config.put('app', 'k', { value: '1' }, { ifMatch: '5:42' });
    await confman.config.put('app', 'k', { value: '1' }, { ifNoneMatch: '*' });
    expect(server.requests.map(({ headers }) => [headers['if-match'], headers['if-none-match']])).toEqual([
      ['"5:42"', undefined],
      [undefined, '*'],
    ]);
  });

  test('walks a list page by page', async () => {
    server.script(({ path }) =>
      versioned(
        `${history}/1:1`,
        path.includes('cursor=c2')
          ? { items: [{ ...entry, key: 'c' }], nextCursor: null }
          : {
              items: [
                { ...entry, key: 'a' },
                { ...entry, key: 'b' },
              ],
              nextCursor: 'c2',
            },
      ),
    );
    const keys: string[] = [];
    for await (const item of client().config.list('app', { prefix: 'x&y', limit: 2 })) keys.push(item.key);
    expect(keys).toEqual(['a', 'b', 'c']);
    expect(server.requests.map(({ path }) => path)).toEqual([
      '/api/v1/namespaces/app/config?prefix=x%26y&limit=2',
      '/api/v1/namespaces/app/config?prefix=x%26y&limit=2&cursor=c2',
    ]);
  });

  test('begins a whole list anew when its cursor has expired', async () => {
    const pages = [
      { items: [{ ...entry, key: 'old' }], nextCursor: 'c' },
      null,
      { items: [{ ...entry, key: 'a' }], nextCursor: 'd' },
      { items: [{ ...entry, key: 'b' }], nextCursor: null },
    ];
    server.script((_, number) => {
      const page = pages[number - 1];
      return page === null ? problem('cursor-expired') : versioned(`${history}/1:1`, page);
    });
    expect((await client().config.list('app').all()).map(({ key }) => key)).toEqual(['a', 'b']);
  });

  test('gives typed values, their default when absent, and an error when they do not fit', async () => {
    const values: Record<string, unknown> = {
      n: { ...entry, type: 'number', value: '8' },
      b: { ...entry, type: 'boolean', value: 'false' },
      j: { ...entry, type: 'json', value: '{"a":[1]}' },
      t: entry,
    };
    server.script(({ path }) => {
      const found = values[path.slice(path.lastIndexOf('/') + 1)];
      return found === undefined ? problem('entry-not-found') : versioned(`${history}/1:1`, found);
    });
    const { config } = client();
    expect(await config.value('app', 'n', { schema: z.number() })).toBe(8);
    expect(await config.value('app', 'b', { schema: z.boolean(), fallback: true })).toBe(false);
    expect(await config.value('app', 'j', { schema: z.object({ a: z.array(z.number()) }) })).toEqual({ a: [1] });
    expect([await config.value('app', 'n'), await config.value('app', 'j'), await config.value('app', 'absent', { fallback: 3 })]).toEqual([
      8,
      { a: [1] },
      3,
    ]);
    expect(await config.value('app', 'absent', { schema: z.number(), fallback: 3 })).toBe(3);
    expect((await failure(config.value('app', 'absent', { schema: z.number() }))).code).toBe('entry-not-found');
    expect((await failure(config.value('app', 't', { schema: z.number(), fallback: 3 }))).code).toBe('invalid-value');
  });

  test('gives no other number than the one that is stored', async () => {
    const { config } = client();
    const read = async (type: string, value: string, more = {}): Promise<unknown> => {
      server.script(() => versioned(`${history}/5:42`, { ...entry, type, value }));
      return config.value('app', 'n', { schema: z.any(), ...more }).catch((error: unknown) => (isConfmanError(error) ? error.code : error));
    };
    for (const exact of [
      '9007199254740991',
      '-12',
      '0.1',
      '1e21',
      '52.520006599999998',
      '0',
      '0e9',
      '18014398509481984',
      '18014398509481984.5',
    ])
      expect(await read('number', exact)).toBe(Number(exact));
    for (const lost of ['9007199254740993', '12345678901234567890', '1e400', '1e-400', '9007199254740993.0', '123456789012345678.5']) {
      expect(await read('number', lost)).toBe('invalid-value');
      expect(await read('json', `{"a": [1, ${lost}]}`)).toBe('invalid-value');
    }
    expect(await read('json', '{"a": "9007199254740993", "b\\"1e400": 1.5}')).toEqual({ a: '9007199254740993', 'b"1e400': 1.5 });
    expect(await read('number', '9007199254740993', { parseNumber: BigInt })).toBe(9007199254740993n);
    expect(await read('json', '[1e400]', { parseJson: (text: string) => text })).toBe('[1e400]');
  });

  test('gives the property names that are stored', async () => {
    const { config } = client();
    // On Node.js 24 and 26, `JSON.parse` reads the second name as the first.
    for (const name of ['a\\', 'a"']) {
      const data = { typed: 1, [name]: 1 };
      server.script(() => versioned(`${history}/5:42`, { ...entry, type: 'json', value: JSON.stringify(data) }));
      expect(await config.value('app', 'n', { schema: z.any() })).toEqual(data);
    }
  });
});

describe('options with a typing error', () => {
  const wrong = [
    '127.0.0.1:6100',
    'localhost:6100',
    'ftp://n1:6100',
    'http://n1:6100,http://n2:6100',
    'https//user:hunter2@n1',
    'user:hunter2@n1',
  ];

  test.each(wrong)('are not taken for a cluster that is down: endpoint %s', (endpoint) => {
    let error: unknown;
    try {
      createClient({ endpoints: [endpoint] });
    } catch (thrown) {
      error = thrown;
    }
    expect(isConfmanError(error, 'invalid-options')).toBe(true);
    expect(String(error)).toContain('write http://host:port');
    expect(String(error)).not.toContain('hunter2');
  });

  test('are not taken for a cluster that is down: keys as files and variables give them', async () => {
    server.script(() => versioned(`${history}/5:42`, entry));
    for (const key of ['confman_test\n', '\ufeffconfman_test\r\n', ' confman_test', () => 'confman_test\n'])
      await client({ key }).config.get('app', 'k');
    expect(new Set(server.requests.map(({ headers }) => headers['authorization']))).toEqual(new Set(['Bearer confman_test']));
    const error = await failure(client({ key: 'confman_\ntest' }).config.get('app', 'k'));
    expect([error.code, error.message]).toEqual(['invalid-options', 'the key has a line break or another character that no key has']);
  });

  test('are named when they ask for TLS where there is none', async () => {
    const endpoint = server.url.replace('http:', 'https:');
    const error = await failure(client({ endpoints: [endpoint], retry: { attemptsMax: 1 } }).config.get('app', 'k'));
    expect(error.message).toContain('it answers without TLS');
  });
});

test('a write without a quorum says "no leader", also if its last attempt gets no response', async () => {
  server.script((_, number) => (number === 1 ? problem('no-leader') : { handle: (response) => void response.destroy() }));
  const { code, message } = await failure(client().config.put('app', 'k', { value: 'v' }));
  expect([code, message]).toEqual(['unreachable', expect.stringContaining('no leader') as unknown]);
});

test('a write whose validation found no quorum says so, and leaves the outcome of an unanswered attempt open', async () => {
  server.script((_, number) => (number === 1 ? problem('read-index-timeout') : { handle: (response) => void response.destroy() }));
  const { code, message, outcomeUnknown } = await failure(client().config.put('app', 'k', { value: 'v' }));
  expect([code, outcomeUnknown]).toEqual(['unreachable', true]);
  expect(message).toMatch(/quorum.*last attempt: .*may have been made/);
});
