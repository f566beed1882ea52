/** Tests the tokens of a namespace with a source, whose own stream comes from a node that can lag. */
import { expect, onTestFinished, test } from 'vitest';
import { createClient } from '../../../../../lib/client/create-client.ts';
import { includesVersion } from '../../../../../lib/client/view/freshness.ts';
import { startTestApis } from '../../../../features/testing/test-api.ts';
import { ServedStates, type State } from './served.ts';

/** Serves `shop` after a write to it and a later one to its source. */
async function afterWrites(isLagging: boolean) {
  const apis = startTestApis({ nodes: ['n1', 'n2'] });
  const [leader = '', follower = ''] = await apis.listen();
  const admin = createClient({ endpoints: [leader], key: apis.adminKey });
  const put = async (namespace: string, key: string, value: string) => (await admin.config.put(namespace, key, { value })).meta.token!;
  await put('shared', 'broker', 'old');
  await put('shop', 'mode', 'old');
  await admin.policies.put('shared', { sharedWith: ['shop'] });
  await admin.policies.put('shop', { inherits: ['shared'] });
  const view = await createClient({
    endpoints: [leader],
    key: apis.adminKey,
    fetch: async (url, init) => fetch(url.includes('/watch?namespace=shop') ? url.replace(leader, follower) : url, init),
  }).subscribe('shop', { rollouts: false });
  onTestFinished(async () => {
    view.close();
    await apis.close();
  });
  await view.catchUp();
  apis.cluster.engine('n2').pauseApply(isLagging);
  const own = await put('shop', 'mode', 'new');
  const source = await put('shared', 'broker', 'new');
  await expect.poll(() => [view.get('broker'), view.get('mode')]).toEqual(['new', isLagging ? 'old' : 'new']);
  const served = new ServedStates(['shop'], () => true, null);
  served.follow(new Map([['shop', view]]));
  served.show([view.snapshot()]);
  const read = async (): Promise<State> =>
    served.read('shop', { mode: null, token: [], maxWaitMs: null, node: null, onTimeout: 'fail' }, () => new AbortController().signal);
  return { own, source, read };
}

test('while a layer lags, a response is marked stale, and its token includes no write that it lacks', async () => {
  const { own, read } = await afterWrites(true);
  const { token, staleMs, snapshot } = await read();
  expect([snapshot.entries.get('mode')?.value, includesVersion(token, own), staleMs]).toEqual(['old', false, expect.any(Number)]);
});

test('once the layers are at the same version, the token includes the latest write', async () => {
  const { source, read } = await afterWrites(false);
  await expect.poll(async () => (await read()).staleMs, { timeout: 20_000 }).toBeNull();
  expect(includesVersion((await read()).token, source)).toBe(true);
});
