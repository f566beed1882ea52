/** Changes of links that overlap with streams and with writes to their layers. */
import { expect, test, vi } from 'vitest';
import { EventReader } from '../../http/testing/sse.ts';
import { linksFixture } from './testing/links-fixture.ts';

const { fixture, client, createKey } = linksFixture(2);
const LINKED = { inherits: ['shared'] };
const late = () => fixture().apis.cluster.engine('n2');

async function watch(key: string): Promise<EventReader> {
  const url = `${fixture().urls[1]}/api/v1/watch?namespace=shared&subtree=false&values=true&via=shop`;
  return EventReader.open(url, { authorization: `Bearer ${key}` });
}

async function putAndDelete(): Promise<void> {
  await client().config.put('shared', 'past', { value: 'past' });
  await client().config.delete('shared', 'past');
}

const firstNews = async (stream: EventReader) => (await stream.next(({ event }) => event !== 'bookmark'))?.data;

test.each(['default', 'g'])('a stream from %s ends if its link was removed and made again', async (group) => {
  const { policies } = client();
  if (group === 'default') await fixture().routed('shared', group);
  await policies.put('shop', LINKED);
  const stream = await watch(await createKey({ role: 'viewer', scope: ['shop'] }));
  late().pauseApply(true, 'default');
  late().pauseApply(true, group);
  await policies.delete('shop');
  await putAndDelete();
  await policies.put('shop', LINKED);
  late().pauseApply(false, 'default');
  late().pauseApply(false, group);
  expect(await firstNews(stream)).toMatchObject(LINKED);
});

test('a stream that starts on a lagging replica of the source gets nothing from before its link', async () => {
  const viewer = await createKey({ role: 'viewer', scope: ['shop'] });
  late().pauseApply(true, 'g');
  await putAndDelete();
  await client().policies.put('shop', LINKED);
  let isOpen = false;
  const stream = watch(viewer).finally(() => (isOpen = true));
  await expect.poll(() => isOpen || late().waiters() > 0).toBe(true);
  late().pauseApply(false, 'g');
  expect(await firstNews(await stream)).toMatchObject(LINKED);
});

/** Makes a write just before the next change of a policy is proposed. */
function beforeCommit(write: () => Promise<unknown>): void {
  const engine = fixture().apis.cluster.engine('n1');
  const propose = engine.propose.bind(engine);
  vi.spyOn(engine, 'propose').mockImplementationOnce(async (...args) => {
    await write();
    return propose(...args);
  });
}

const SCHEMAS = [{ keys: 'broker', schema: { pattern: '^amqp' } }];

test('a link is refused for a value that was written while the clients were counted', async () => {
  const engine = fixture().apis.cluster.engine('n1');
  const relay = engine.relay.bind(engine);
  vi.spyOn(engine, 'relay').mockImplementationOnce(async (...args) => {
    await client().config.put('shared', 'broker', { value: 'invalid' });
    return relay(...args);
  });
  await expect(client().policies.put('shop', { ...LINKED, schemas: SCHEMAS })).rejects.toMatchObject({ code: 'schema-mismatch' });
});

test('a link that is made while its source stops sharing is not removed without `unlink`', async () => {
  const { policies } = client();
  await policies.put('base', { sharedWith: ['shared'] });
  const engine = fixture().apis.cluster.engine('n1');
  const relay = engine.relay.bind(engine);
  vi.spyOn(engine, 'relay').mockImplementationOnce(async (...args) => {
    await policies.put('shop', LINKED);
    return relay(...args);
  });
  await expect(client().policies.put('shared', { inherits: ['base'] })).rejects.toMatchObject({ code: 'link-conflict' });
  expect((await policies.get('shop')).data.own?.policy).toEqual(LINKED);
});

test('a link reports an invalid value that was written after its validation', async () => {
  beforeCommit(async () => client().config.put('shared', 'broker', { value: 'invalid' }));
  const { data } = await client().policies.put('shop', { ...LINKED, schemas: SCHEMAS });
  expect(data.warnings).toContainEqual(expect.stringContaining('broker in shared does not match its schema'));
});

test.each(['shared', 'shop'])('a link creates %s again if that was deleted after its validation', async (namespace) => {
  const { namespaces, policies } = client();
  beforeCommit(async () => namespaces.delete(namespace));
  expect((await policies.put('shop', LINKED)).data.warnings).toContainEqual(expect.stringContaining(`${namespace} was deleted`));
  expect((await namespaces.get(namespace)).data.entries).toBe(0);
});

test('unlinking reports a required key whose own entry was deleted after the validation', async () => {
  const { config, policies } = client();
  await config.put('shop', 'broker', { value: 'own' });
  await policies.put('shop', { ...LINKED, required: ['broker'] });
  beforeCommit(async () => config.delete('shop', 'broker'));
  expect((await policies.put('shop', { required: ['broker'] })).data.warnings).toContainEqual('the required key broker is missing in shop');
});
