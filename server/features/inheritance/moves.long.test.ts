/** A key that moves between layers while they are read or followed, and one that becomes restricted. */
import { beforeEach, expect, test, vi } from 'vitest';
import type { ConfmanClient } from '../../../lib/client/create-client.ts';
import { fetchText, valuesOf } from './testing/acceptance.ts';
import { linksFixture } from './testing/links-fixture.ts';

const { fixture, client } = linksFixture(2);
const LATE = 1;
const late = () => fixture().apis.cluster.engine('n2');
const readLate = async (route: string) => fetchText({ url: fixture().urls[LATE] ?? '', key: fixture().apis.adminKey }, `/api/v1/${route}`);

async function move(from: string, to: string): Promise<void> {
  await client().config.put(to, 'k', { value: 'moved' });
  await client().config.delete(from, 'k');
}

/** Runs each action once, in turn, after the late node has listed a namespace. */
function afterLists(...actions: (readonly [namespace: string, action: () => Promise<void>])[]): void {
  const scan = late().scan.bind(late());
  vi.spyOn(late(), 'scan').mockImplementation(async (group, query) => {
    const result = await scan(group, query);
    if ('namespace' in query && query.namespace === actions[0]?.[0]) await actions.shift()?.[1]();
    return result;
  });
}

/** A client that runs an action once, before its first request for a source. */
function beforeSource(source: string, action: () => Promise<void>): ConfmanClient {
  const actions = [action];
  return client(undefined, LATE, {
    fetch: async (url, init) => {
      if (url.includes(`inherited?from=${source}`)) await actions.shift()?.();
      return fetch(url, init);
    },
  });
}

beforeEach(async () => {
  const { config, policies } = client();
  await config.put('base', 'k', { value: 'moved' });
  await policies.put('base', { sharedWith: ['shop'] });
  await policies.put('shop', { inherits: ['base', 'shared'] });
});

test.each(['shop', 'shared'])('a read finds a key that moves up to %s after that was read', async (to) => {
  afterLists([to, async () => move('base', to)]);
  expect(await readLate('namespaces/shop/resolved')).toContain('"moved"');
});

test('a read finds a key that moves up and down again around it', async () => {
  afterLists(['shop', async () => move('base', 'shop')], ['base', async () => move('shop', 'base')]);
  expect(await readLate('namespaces/shop/resolved')).toContain('"moved"');
});

test('the list of inherited entries has a key that moves to a later source', async () => {
  afterLists(['shared', async () => move('base', 'shared')]);
  expect(await readLate('namespaces/shop/inherited')).toContain('"moved"');
});

test('a read waits for the lagging group that a key has moved up to', async () => {
  await client().policies.put('shop', { inherits: ['base'] });
  await fixture().routed('shop', 'g');
  await readLate('namespaces/shop/resolved');
  late().pauseApply(true, 'g');
  await move('base', 'shop');
  let text: string | undefined;
  const read = readLate('namespaces/shop/resolved').then((one) => (text = one));
  await expect.poll(() => text !== undefined || late().waiters() > 0).toBe(true);
  late().pauseApply(false, 'g');
  expect(await read).toContain('"moved"');
});

test('new keys in a busy consumer do not make a read start again', async () => {
  const add = (key: string) => ['shop', async () => void (await client().config.put('shop', key, { value: '1' }))] as const;
  afterLists(add('first'), add('second'));
  expect(await readLate('namespaces/shop/resolved')).not.toContain('first');
});

test.each(['shop', 'shared'])('a view starts with a key that moves up to %s while it is listed', async (to) => {
  const seen: unknown[] = [];
  await beforeSource('base', async () => move('base', to)).subscribe('shop', { apply: (one) => void seen.push(valuesOf(one)['k']) });
  expect(new Set(seen)).toEqual(new Set(['moved']));
});

test('a read without values waits for links that its lagging node has yet to learn', async () => {
  await fixture().routed('shop', 'g');
  await client().policies.put('shop', { inherits: ['base'] });
  await client().config.put('shop', 'broker', { value: 'amqp://one' });
  late().pauseApply(true);
  await client().policies.put('shop', { inherits: ['shared'] });
  await client().config.delete('shop', 'broker');
  let text: string | undefined;
  const read = readLate('namespaces/shop/inherited?layers=true&values=false').then((one) => (text = one));
  await expect.poll(() => text !== undefined || late().waiters() > 0).toBe(true);
  late().pauseApply(false);
  expect(await read).toContain('"broker"');
});

test('a view keeps a key that has moved down and up again, although it receives the deletions first', async () => {
  await move('base', 'shop');
  const seen: unknown[] = [];
  let resume = (): void => undefined;
  const resumed = new Promise<void>((resolve) => (resume = resolve));
  let isGated = false;
  // Holds the stream of the own layer back after its first deletion.
  const gated = client(undefined, LATE, {
    fetch: async (url, init) => {
      const response = await fetch(url, init);
      if (!url.includes('watch?namespace=shop') || response.body === null) return response;
      const transform = async (chunk: Uint8Array, out: TransformStreamDefaultController<Uint8Array>): Promise<void> => {
        if (isGated) await resumed;
        isGated ||= Buffer.from(chunk).includes('"op":"delete"');
        out.enqueue(chunk);
      };
      return new Response(response.body.pipeThrough(new TransformStream({ transform })), response);
    },
  });
  const view = await gated.subscribe('shop', { apply: (one) => void seen.push(valuesOf(one)['k']) });
  late().pauseApply(true, 'g');
  await move('shop', 'shared');
  await expect.poll(() => isGated).toBe(true);
  await move('shared', 'shop');
  late().pauseApply(false, 'g');
  await expect.poll(() => late().waiters()).toBe(0);
  await expect(view.catchUp({ timeoutMs: 500 })).rejects.toBeDefined();
  resume();
  await view.catchUp();
  expect([view.entry('k')?.namespace, new Set(seen)]).toEqual(['shop', new Set(['moved'])]);
});

test.each(['shop', 'shared'])('a view that skips restricted keys never shows the value that one in %s overrides', async (upper) => {
  const { config, policies } = client();
  const policy = upper === 'shop' ? { inherits: ['base', 'shared'] } : { sharedWith: ['shop'] };
  await config.put(upper, 'k', { value: 'own' });
  const view = await client().subscribe('shop', { restricted: 'omit' });
  const after = async (write: Promise<{ readonly meta: { readonly token: string | null } }>): Promise<unknown> => {
    await view.atLeast((await write).meta.token ?? '');
    return view.entry('k')?.value;
  };
  await policies.put(upper, { ...policy, restricted: ['k'] });
  expect(await after(config.put(upper, 'k', { value: 'secret' }))).toBeUndefined();
  const started = await client().subscribe('shop', { restricted: 'omit' });
  await policies.put(upper, policy);
  expect(await after(config.put('base', 'k', { value: 'hidden' }))).toBeUndefined();
  await started.catchUp();
  expect(started.entry('k')).toBeUndefined();
  expect(await after(config.delete(upper, 'k'))).toBe('hidden');
});
