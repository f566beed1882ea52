/** Calls every function of the client behind a gateway that responds by itself, and behind a proxy that drops Confman's headers. */
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { openapiDocument } from '../../../server/features/api-reference/openapi.ts';
import { routeTable } from '../../../server/features/route-table.ts';
import { startTestApis } from '../../../server/features/testing/test-api.ts';
import { type ConfmanClient, createClient } from '../create-client.ts';
import type { Fetch } from './fetch.ts';
import { Listing } from '../listing.ts';

interface Schema {
  readonly $ref?: string;
  readonly description?: string;
  readonly required?: readonly string[];
  readonly anyOf?: readonly Schema[];
  readonly oneOf?: readonly Schema[];
}
type Responses = Record<string, { readonly content?: Record<string, { readonly schema: Schema }> }>;
interface OpenApi {
  readonly paths: Record<string, Record<string, { readonly responses: Responses }>>;
  readonly components: { readonly schemas: Record<string, Schema> };
}

const REQUEST = { namespace: 'app', number: 1 };
/** Arguments of the functions that inspect theirs. All others get names. */
const ARGUMENTS: Readonly<Record<string, readonly unknown[]>> = {
  'config.batch': ['app', { operations: [] }],
  'config.getRevision': ['app', 'k', 1],
  'namespaces.compare': [['a', 'b']],
  'readers.totals': [[['app']]],
  events: [{ topics: ['cluster'] }],
};
/** These send no request when they are called. */
const LOCAL = new Set(['withToken', 'withChange', 'permits']);
/** These retry without an end. */
const STREAMS = new Set(['watch', 'follow', 'events']);

const clientWith = (fetch: Fetch, endpoints: readonly string[] = ['http://gateway.invalid']): ConfmanClient =>
  createClient({ endpoints, fetch, retry: { attemptsMax: endpoints.length, pauseMsBase: 1 } });

function functionsOf(object: object): readonly string[] {
  return Object.entries(Object.getOwnPropertyDescriptors(Object.getPrototypeOf(object)))
    .filter(([name, { value }]) => name !== 'constructor' && typeof value === 'function')
    .map(([name]) => name);
}

const sample = clientWith(fetch);
const FUNCTIONS = [
  ...functionsOf(sample),
  ...Object.entries(sample).flatMap(([resource, object]) => functionsOf(object as object).map((name) => `${resource}.${name}`)),
].filter((name) => !LOCAL.has(name));

/** Calls a function, and returns its result, first page or first item. */
async function invoke(client: ConfmanClient, name: string): Promise<unknown> {
  const [first = '', second] = name.split('.');
  const owner = (second === undefined ? client : Reflect.get(client, first)) as object;
  const method = Reflect.get(owner, second ?? first) as (...args: readonly unknown[]) => unknown;
  const names = Array.from<unknown>({ length: name === 'config.value' ? 2 : method.length }).fill('app');
  if (first === 'changeRequests' && !/create|list|preview/.test(name)) names[0] = REQUEST;
  const result = await method.apply(owner, [...(ARGUMENTS[name] ?? names)]);
  if (result instanceof Listing) return result.page();
  if (typeof result === 'object' && result !== null && Symbol.asyncIterator in result)
    for await (const item of result as AsyncIterable<unknown>) return item;
  return result;
}

const json = (body: unknown, status = 200): Response => Response.json(body, { status, headers: { 'x-request-id': 'of-the-gateway' } });
const GATEWAYS: Readonly<Record<string, (request: unknown) => Response>> = {
  'an object': () => json({ status: 'ok', message: 'no route', code: 200, path: '/api', id: 'r-1' }),
  'an echo of the request': (request) => json({ request, json: { items: [], revision: 1, key: 'k', value: 'v' } }, 201),
  'its name and version': () => json({ name: 'gateway', version: '1.2.3' }),
  'an array': () => json([]),
  null: () => json(null),
  'an empty 200': () => new Response(''),
  'a 204': () => new Response(null, { status: 204 }),
  'a page': () => new Response('<html>', { headers: { 'content-type': 'text/html' } }),
};

describe.each(Object.entries(GATEWAYS))('a gateway that responds with %s', (_name, respond) => {
  test.each(FUNCTIONS.filter((name) => !STREAMS.has(name)))('is an outage for %s', async (name) => {
    const client = clientWith(async (_url, init) => respond(init));
    await expect(invoke(client, name)).rejects.toMatchObject({ code: 'invalid-answer', retryable: true });
  });

  test('does not count as a connection of the events', async () => {
    const client = clientWith(async (_url, init) => respond(init));
    expect(await invoke(client, 'events')).toMatchObject({ type: 'disconnected', error: { code: 'invalid-answer' } });
  });
});

test.each(['subscribe', 'config.list', 'namespaces.list', 'keys.list'])('an empty list of a gateway is an outage for %s', async (name) => {
  const client = clientWith(async () => json({ items: [] }));
  await expect(invoke(client, name)).rejects.toMatchObject({ code: 'invalid-answer' });
});

test('a 304 is an outage unless the request is a conditional read', async () => {
  const { config } = clientWith(async () => new Response(null, { status: 304 }));
  await expect(config.put('app', 'k', { value: 'v' })).rejects.toMatchObject({ code: 'invalid-answer' });
  await expect(config.put('app', 'k', { value: 'v' }, { ifNoneMatch: '*' })).rejects.toMatchObject({ code: 'invalid-answer' });
  expect((await config.getIfChanged('app', 'k', '1:1')).data).toBeNull();
});

describe('behind a proxy that drops the headers', () => {
  const apis = startTestApis({ nodes: ['n1'] });
  let url = '';
  const document = openapiDocument(routeTable(true), '0.0.0') as unknown as OpenApi;
  const dropping: Fetch = async (target, init) => {
    const { body, status, headers } = await fetch(target, init);
    return new Response(body, { status, headers: { 'content-type': headers.get('content-type') ?? '' } });
  };
  const client = (): ConfmanClient => createClient({ endpoints: [url], key: apis.adminKey, fetch: dropping });

  beforeAll(async () => {
    [url = ''] = await apis.listen();
  });
  afterAll(async () => apis.close());

  /** The required fields of each kind of success. */
  function fieldsOf({ $ref, required = [], anyOf, oneOf, description = '' }: Schema): readonly (readonly string[])[] {
    if ($ref !== undefined) return fieldsOf(document.components.schemas[$ref.split('/').at(-1) ?? ''] ?? {});
    const merged = /^Has the fields of (.+)/.exec(description)?.[1]?.split(', or those of ');
    return (anyOf ?? oneOf ?? merged?.map((name) => ({ $ref: name })))?.flatMap(fieldsOf) ?? [required];
  }

  function successesOf(method: string, target: string): readonly (readonly string[])[] {
    const { pathname } = new URL(target);
    return Object.entries(document.paths)
      .filter(([path]) => new RegExp(`^${path.replaceAll(/\{\w+\}/g, '[^/]+')}$`).test(pathname))
      .flatMap(([, operations]) => Object.entries(operations[method.toLowerCase()]?.responses ?? {}))
      .flatMap(([status, { content }]) => (status.startsWith('2') ? fieldsOf(content?.['application/json']?.schema ?? {}) : []));
  }

  const REAL = ['backup', 'exportAudit', 'openapi', 'subscribe', 'config.value', ...STREAMS];

  test.each(FUNCTIONS.filter((name) => !REAL.includes(name)))('%s accepts the required fields of its route', async (name) => {
    let successes: ReturnType<typeof successesOf> = [];
    const responding = (kind: number): ConfmanClient =>
      clientWith(async (target, { method }) => {
        successes = successesOf(method, target);
        return json(Object.fromEntries((successes[kind] ?? []).map((field) => [field, field === 'version' ? '1:1' : []])));
      });
    const outcomes: string[] = [];
    do outcomes.push(await invoke(responding(outcomes.length), name).then(() => 'accepted', String));
    while (outcomes.length < successes.length);
    // A dry run is another kind of success of the same route.
    expect(outcomes).toContain('accepted');
  });

  test('the other functions work on a node', async () => {
    await client().config.put('app', 'app', { value: 'v' });
    expect(await client().config.value('app', 'app')).toBe('v');
    expect((await client().openapi()).data).toHaveProperty('paths');
    expect(await invoke(client(), 'exportAudit')).toBeInstanceOf(Uint8Array);
    expect(await invoke(client(), 'events')).toMatchObject({ type: 'connected' });
    for await (const item of client().watch({ since: '0:0' })) if (item.type === 'change') break;
    (await client().backup()).close();
  });
});
