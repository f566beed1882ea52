/** How webhooks treat their receivers: batches, Slack's rate limit, `Retry-After` and 410. */
import { expect, test, vi } from 'vitest';
import { COMMAND_LEVEL_MAX } from '../../../lib/contract/command-levels.ts';
import { until } from '../../../testing/harness/until.ts';
import { Lookups } from '../../services/outbound/lookups.ts';
import { entry } from '../shards/testing/shards-fixture.ts';
import { expectProblem } from '../../http/testing/suite-api.ts';
import { HOOK, webhookFixture } from './testing/webhook-fixture.ts';

const { fixture: bed, clock, subscribe, write, recorded } = webhookFixture();

async function batch(prefix: string, length: number): Promise<unknown> {
  const operations = Array.from({ length }, (_, at) => ({ op: 'put', key: `${prefix}${at}`, value: 'the-value' }));
  return (await bed().api.post('/api/v1/namespaces/shop/batch', { operations, message: 'Import' })).json['version'];
}

const linesOf = ({ body }: { readonly body: string }): string[] => (JSON.parse(body) as { text: string }).text.split('\n');

test('with `batch`, each write is one event, also where it crosses a page of the audit log and after a failure', async () => {
  const { receiver, received } = await subscribe({ batch: true, paused: true, events: ['entries', 'policies'] });
  const versions = [await batch('a', 1000), await batch('b', 1000)];
  await bed().api.put('/api/v1/namespaces/shop/policy', { protected: true });
  await bed().api.delete(entry('shop', 'a0'));
  receiver.status = 500;
  await bed().api.put(HOOK, { paused: false });
  await recorded(({ state }) => state === 'failing');
  receiver.status = 204;
  await bed().api.put(HOOK, { paused: false });
  const messages = await received(4);
  expect(messages.map(({ type, data }) => [type, data.changes?.filter(({ key }) => key !== null).length])).toEqual([
    ['entries.changed', 1000],
    ['entries.changed', 1000],
    ['policy.changed', undefined],
    ['entries.changed', 1],
  ]);
  expect(messages.slice(0, 2)).toMatchObject(versions.map((version) => ({ data: { namespace: 'shop', version, message: 'Import' } })));
  expect(messages[3]?.data.changes).toEqual([{ type: 'config.deleted', key: 'a0', oldRevision: 1, newRevision: 2 }]);
  expect(receiver.requests[0]?.headers['webhook-id']).toBe(messages[0]?.id);
  expect(JSON.stringify(messages)).not.toContain('the-value');
});

test.each(['json', 'slack'] as const)('a %s delivery names its event, and its payload is what the receiver got', async (format) => {
  const { receiver } = await subscribe({ format, events: ['config.created'] });
  await bed().api.put('/api/v1/namespaces/shop/policy', { protected: true });
  await batch('k', 3);
  await recorded(({ deliveries }) => deliveries.length === (format === 'json' ? 3 : 1));
  const { deliveries } = (await bed().api.get(HOOK)).json as { deliveries: { id: string }[] };
  expect(deliveries.at(-1)).toEqual(expect.objectContaining({ namespace: 'shop', key: 'k0' }));
  expect(deliveries.at(-1)).not.toHaveProperty('span');
  const payloads = await Promise.all(
    deliveries.toReversed().map(async ({ id }) => (await bed().api.get(`${HOOK}/deliveries/${id}`)).json['body']),
  );
  const withoutHosts = (text: string): string => text.replaceAll(/https?:\/\/[^/]+/g, '');
  expect(payloads.map((one) => withoutHosts(JSON.stringify(one)))).toEqual(receiver.requests.map(({ body }) => withoutHosts(body)));
  await bed().api.put(HOOK, { events: ['policies'] });
  expect((await bed().api.get(`${HOOK}/deliveries/${deliveries[0]?.id}`)).json).toMatchObject({ code: 'not-found' });
});

test('Slack gets every event once and in order, in few messages that are a second apart', async () => {
  const { receiver } = await subscribe({ format: 'slack' });
  await batch('k', 70);
  await until('all are sent', () => receiver.requests.flatMap(linesOf).length >= 70, 30_000);
  const { requests } = receiver;
  expect(requests.flatMap(linesOf).map((line) => /`k(\d+)`/.exec(line)?.[1])).toEqual(Array.from({ length: 70 }, (_, at) => String(at)));
  expect(requests.length).toBeOneOf([2, 3]);
  for (const [at, request] of requests.entries()) {
    expect(linesOf(request).join('\n').length).toBeLessThanOrEqual(4000);
    expect(request.atMs - (requests[at - 1]?.atMs ?? Number.NEGATIVE_INFINITY)).toBeGreaterThan(990);
  }
});

test('a Slack message has the title of a change request, also after a move, and one line for a batch', async () => {
  const { receiver } = await subscribe({ format: 'slack', batch: true, paused: true, events: ['requests', 'config.created'] });
  await batch('k', 12);
  const operations = [{ op: 'put', key: 'new', value: 'the-value' }];
  await bed().api.post('/api/v1/namespaces/shop/change-requests', { title: 'Raise <!here> the pool', operations });
  await bed().group('g');
  await bed().api.put('/api/v1/cluster/routes', { prefix: 'shop', group: 'g' });
  await until('it has moved', () => bed().apis.cluster.engine('n1').read('default', { type: 'registry' }).data.moves.length === 0);
  await bed().api.put(HOOK, { paused: false });
  await until('both are sent', () => receiver.requests.flatMap(linesOf).length >= 2);
  expect(receiver.requests.flatMap(linesOf)).toEqual([
    expect.stringMatching(/\|entries.changed> `shop` `k0` .* `k9` and 2 more by `.+`: `Import`$/),
    expect.stringMatching(/\|request.opened> `shop` `Raise &lt;!here&gt; the pool` by `.+`: `#1`$/),
  ]);
});

test('waits as long as `Retry-After` asks', async () => {
  const { receiver } = await subscribe();
  [receiver.status, receiver.headers] = [429, { 'retry-after': '600' }];
  await write('shop');
  const { retryAt, deliveries } = await recorded(({ state }) => state === 'failing');
  expect(Date.parse(retryAt ?? '') - Date.parse(deliveries[0]?.time ?? '')).toBeGreaterThanOrEqual(600_000);
  receiver.status = 204;
  clock.wallAheadMs = 600_000;
  await until('it is retried', () => receiver.requests.length === 2);
  await recorded(({ state }) => state === 'active');
});

test('pauses at once on 410, says so, and resumes with the refused event', async () => {
  const { receiver, received } = await subscribe();
  receiver.status = 410;
  for (const key of ['a', 'b']) await write('shop', key);
  const hook = await recorded(({ paused, deliveries }) => paused && deliveries.length > 0);
  expect(hook).toMatchObject({ state: 'paused-after-410', deliveries: [{ status: 410 }] });
  expect((await bed().api.get('/api/v1/audit?action=webhook.changed')).text).toContain('paused after 410 Gone');
  receiver.status = 204;
  await bed().api.put(HOOK, { url: receiver.url, paused: false });
  expect((await received(2)).map(({ data }) => data.key)).toEqual(['a', 'b']);
});

test('a delivery queues the lookup of its host', async () => {
  const queued = vi.spyOn(Lookups.prototype, 'resolveQueued');
  const { received } = await subscribe();
  await write('shop');
  await received(1);
  expect(queued).toHaveBeenCalledWith('127.0.0.1', expect.any(AbortSignal));
});

test.each(['paused-after-410', 'paused-after-restore'])('an expiring key does not resume a webhook that is %s', async (state) => {
  const { receiver } = await subscribe();
  const { api, apis } = bed();
  const expiresAt = new Date(Date.now() + 86_400_000).toISOString();
  const key = String((await api.post('/api/v1/keys', { name: 'temporary', role: 'admin', expiresAt })).json['secret']);
  expect((await api.put(HOOK, { paused: false }, { key })).status).toBe(200);
  if (state === 'paused-after-410') {
    receiver.status = 410;
    await write('shop');
  } else {
    // A restored webhook was last saved in another lineage.
    const engine = apis.cluster.engine('n1');
    const stored = JSON.parse(engine.read('default', { type: 'documents', kind: 'webhook' }).data.rows[0]?.content ?? '') as object;
    const [content, expectedEpoch] = [JSON.stringify({ ...stored, history: 'earlier' }), engine.read('default', { type: 'guard' }).data];
    const body = { type: 'put-document', kind: 'webhook', name: 'hook', expectedEpoch, content, message: '', weakens: false } as const;
    apis.cluster.append({ level: COMMAND_LEVEL_MAX, actor: { keyId: '', name: 'confman' }, requestId: '', idempotency: null, body });
  }
  await recorded((hook) => hook.state === state);
  receiver.status = 204;
  expectProblem(await api.put(HOOK, { paused: false }, { key }), 'forbidden');
  expect((await api.put(HOOK, { namespaces: ['shop'] }, { key })).status).toBe(200);
  expect((await api.get(HOOK)).json['state']).toBe(state);
});
