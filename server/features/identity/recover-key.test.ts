import { expect, test } from 'vitest';
import { joinKey, recoveryProof } from '../../auth/join-proof.ts';
import { hashSecret } from '../../auth/secret.ts';
import { apiFixture, sendRequest, codeOf } from '../testing/api-fixture.ts';

const start = apiFixture();

test('whoever knows the cluster secret makes an administrator’s key without any other, once for each secret, and is audited', async () => {
  const { app } = start();
  const secret = `confman_${'r'.repeat(43)}`;
  const made = { name: 'way back', secretHash: hashSecret(secret) };
  const recover = async (clusterSecret: string, more = {}): Promise<ReturnType<typeof sendRequest> extends Promise<infer A> ? A : never> =>
    app.inject({
      method: 'POST',
      url: '/api/v1/keys/recover',
      headers: { 'content-type': 'application/json' },
      payload: JSON.stringify({ ...made, proof: recoveryProof(joinKey(clusterSecret), made), ...more }),
    });
  expect(codeOf(await recover('another secret of some cluster'))).toBe('wrong-cluster-secret');
  expect(codeOf(await recover('a secret of the test cluster', { name: 'another name' }))).toBe('wrong-cluster-secret');
  const response = await recover('a secret of the test cluster');
  expect([response.statusCode, response.json()]).toEqual([201, expect.objectContaining({ role: 'admin', scope: null, expiresAt: null })]);
  const own = { authorization: `Bearer ${secret}` };
  expect((await sendRequest(app, 'GET', '/api/v1/keys', undefined, own)).statusCode).toBe(200);
  const { items } = (await sendRequest(app, 'GET', '/api/v1/audit?action=key.created&limit=1')).json<{
    items: readonly { actor: string }[];
  }>();
  expect(items[0]?.actor).toBe('holder of the cluster secret');
  // A recorded request cannot be used again, even after the key was revoked.
  expect((await sendRequest(app, 'DELETE', `/api/v1/keys/${response.json<{ id: string }>().id}`, undefined, own)).statusCode).toBe(200);
  expect(codeOf(await recover('a secret of the test cluster'))).toBe('key-exists');
});
