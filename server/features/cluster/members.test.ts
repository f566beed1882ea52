import { afterEach, beforeEach, expect, test } from 'vitest';
import { responseProof, isSameProof, joinKey, requestProof } from '../../auth/join-proof.ts';
import { type TestApis, startTestApis } from '../testing/test-api.ts';
import { TestClock } from '../testing/test-clock.ts';

const key = joinKey('a secret of the test cluster');
const nonce = 'ab'.repeat(32);

const clock = new TestClock();
let apis: TestApis;

beforeEach(() => {
  apis = startTestApis({ nodes: ['n1', 'n2'], sources: clock });
});
afterEach(async () => {
  await apis.close();
});

async function send(method: 'POST' | 'DELETE', path: string, payload?: object, secret: string | null = apis.adminKey) {
  const authorization = secret === null ? {} : { authorization: `Bearer ${secret}` };
  const response = await apis.apps[0]?.inject({
    method,
    url: `/api/v1/cluster/${path}`,
    headers: { ...authorization, ...(payload === undefined ? {} : { 'content-type': 'application/json' }) },
    ...(payload === undefined ? {} : { payload }),
  });
  return {
    status: response?.statusCode,
    json: response?.json() as Record<string, unknown>,
    version: response?.headers['x-confman-version'],
  };
}

test('tells a node that proves the secret where the peers are, and proves that it knows it too', async () => {
  const { status, json } = await send('POST', 'join', { id: 'n3', nonce, proof: requestProof(key, { id: 'n3', nonce }) }, null);
  expect(status).toBe(200);
  const expected = {
    cluster: '0a0b0c0d',
    peers: [
      { id: 'n1', peer: 'n1.invalid:1' },
      { id: 'n2', peer: 'n2.invalid:1' },
    ],
  };
  expect(json).toEqual({ ...expected, proof: responseProof(key, nonce, expected) });
  // The proof is valid neither for another request nor with another secret.
  expect(isSameProof(String(json['proof']), responseProof(key, 'cd'.repeat(32), expected))).toBe(false);
  expect(isSameProof(String(json['proof']), responseProof(joinKey('another secret'), nonce, expected))).toBe(false);
});

test('reveals nothing to a node that does not prove the secret, and rate-limits it', async () => {
  const wrong = { id: 'n3', nonce, proof: requestProof(joinKey('another secret'), { id: 'n3', nonce }) };
  for (const body of [wrong, { ...wrong, proof: requestProof(key, { id: 'n4', nonce }) }]) {
    const { status, json } = await send('POST', 'join', body, null);
    expect([status, json['code'], 'peers' in json]).toEqual([403, 'wrong-cluster-secret', false]);
  }
  for (let at = 0; at < 8; at += 1) await send('POST', 'join', wrong, null);
  expect((await send('POST', 'join', wrong, null)).status).toBe(429);
  expect((await send('POST', 'join', { ...wrong, proof: 'x' }, null)).status).toBe(400);
});

test('adds and removes members for administrators, and says at which version', async () => {
  const body = { id: 'n3', peer: 'n3.invalid:1', url: 'http://n3.invalid' };
  const added = await send('POST', 'members', body);
  expect([added.status, added.json['role'], added.json['version']]).toEqual([201, 'learner', added.version]);
  expect(await send('DELETE', 'members/n2')).toMatchObject({ status: 200, json: { id: 'n2' } });
  expect(await send('DELETE', 'members/n9')).toMatchObject({ status: 404, json: { code: 'member-not-found' } });
  expect(await send('POST', 'members', { ...body, id: 'n2' })).toMatchObject({ status: 409, json: { code: 'member-exists' } });
  expect((await send('POST', 'members', body, null)).status).toBe(401);
  for (const wrong of [
    { ...body, peer: 'n3' },
    { ...body, url: 'http://n3.invalid/path' },
    { ...body, id: 'n 3' },
    { ...body, more: 1 },
  ])
    expect((await send('POST', 'members', wrong)).status).toBe(400);
  apis.cluster.leader = null;
  expect(await clock.skippingWaits(async () => send('POST', 'members', body))).toMatchObject({ status: 503, json: { code: 'no-leader' } });
});
