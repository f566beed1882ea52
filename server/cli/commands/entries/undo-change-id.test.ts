/** Which writes and requests `revert` takes for the change that it is given. */
import { afterAll, beforeEach, expect, test } from 'vitest';
import type { ConfmanClient } from '../../../../lib/client/create-client.ts';
import { linksFixture } from '../../../features/inheritance/testing/links-fixture.ts';
import { type CliResult, TestWorkspace } from '../../testing/test-io.ts';

const { fixture, client, createKey } = linksFixture(1);
const workspace = new TestWorkspace();
afterAll(() => workspace.remove());

const operations = [{ op: 'put' as const, key: 'port', value: '0' }];
let admin: ConfmanClient;
let other: ConfmanClient;
beforeEach(async () => {
  [admin, other] = [client(), client(await createKey({ role: 'editor' }))];
});

async function revert(path: string, change: string | null | undefined): Promise<CliResult> {
  const env = { CONFMAN_ENDPOINT: fixture().urls[0] ?? '', CONFMAN_KEY: fixture().apis.adminKey };
  return workspace.run(['revert', path, String(change), '--yes'], { env });
}

const port = async (): Promise<string> => (await client().config.get('shop', 'port', { consistency: 'linearizable' })).data.value;
const result = (code: number, text: string): object => ({ code, stderr: expect.stringContaining(text) as string });

test('a change id reverts its change, and anything else reverts nothing', async () => {
  const { change } = (await admin.config.put('shop', 'port', { value: '0', message: 'Move' })).meta;
  for (const none of [null, '']) expect(await revert('shop', none)).toMatchObject(result(2, 'names no change'));
  expect(await revert('shop', 'f'.repeat(32))).toMatchObject(result(3, 'no such change'));
  expect(await revert('shared', change)).toMatchObject(result(3, `confman revert shop ${change}`));
  expect(await port()).toBe('0');
  expect(await revert('shop', change)).toMatchObject(result(0, `Change ${change} "Move" by `));
  expect(await port()).toBe('80');
});

test("a token does not silently revert somebody else's write", async () => {
  await fixture().routed('shop/eu', 'g');
  const own = (await admin.config.put('shop/eu', 'pool', { value: '1' })).meta.token;
  const foreign = (await other.config.put('shop', 'port', { value: '81' })).meta.token;
  expect(await revert('shop', `${own},${foreign}`)).toMatchObject(result(4, 'the token covers your change'));
  expect(await port()).toBe('81');
  expect(await revert('shop', foreign)).toMatchObject(result(4, 'the token names a write by key-'));
  expect(await port()).toBe('81');
});

test.each(['open', 'published'])('a request that a rerun has kept is part of that change: %s', async (state) => {
  const { data: request } = await admin.changeRequests.create('shop', { title: 'Run 1', origin: 'apply', operations });
  const rerun = admin.withChange();
  await rerun.changeRequests.supersede(request, { iteration: 1, reason: 'Run 2', unless: operations });
  const { change } = (await rerun.config.put('shop/dev', 'port', { value: '0' })).meta;
  if (state === 'published') await admin.changeRequests.publish(request, { iteration: 1 });
  expect(await revert('shop', change)).toMatchObject({ code: 0 });
  expect([(await admin.changeRequests.get(request)).data.state, await port()]).toEqual([state === 'open' ? 'closed' : state, '80']);
});

test.each([
  ['open', 'shop #1 is closed'],
  ['published', 'shop #1 was published apart from this change, and stays: ./confman revert shop '],
])('a request to which another user has added a key is not missed: %s', async (state, text) => {
  const { data: request, meta } = await admin.changeRequests.create('shop', { title: 'Port', operations });
  await other.changeRequests.edit(request, { iteration: 1, operations: [{ op: 'put', key: 'host', value: 'a' }] });
  if (state === 'published') await other.changeRequests.publish(request, { iteration: 2 });
  const { code, stdout, stderr } = await revert('shop', meta.change);
  expect(stderr + stdout).toContain(text);
  expect([code, await port()]).toEqual([0, state === 'open' ? '80' : '0']);
});
