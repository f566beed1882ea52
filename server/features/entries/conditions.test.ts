import { expect, test } from 'vitest';
import { STOPS_LEVEL } from '../../state/levels.ts';
import { IdentityFixture } from '../identity/testing/identity-fixture.ts';

test('at level 12, a condition on a namespace or a description is refused, and a write without one is not', async () => {
  const api = await IdentityFixture.start({}, STOPS_LEVEL);
  const admin = { ...api.admin, 'x-confman-max-wait': '10ms' };
  await api.ok('PUT /namespaces/shop/config/port', { value: '80' });
  const describing = { op: 'describe', key: 'port', description: 'Port' };
  const refused = await Promise.all([
    api.send({ ...admin, 'if-none-match': '*' }, 'PUT /namespaces/pay', {}),
    api.send({ ...admin, 'if-match': '"1:1"' }, 'PUT /namespaces/shop', { owner: 'ops' }),
    api.send(admin, 'POST /namespaces/shop/batch', { operations: [{ ...describing, ifDescription: '' }] }),
  ]);
  expect(refused.map(({ json }) => json['code'])).toEqual(['level-too-low', 'level-too-low', 'level-too-low']);
  await api.ok('PUT /namespaces/shop', { owner: 'ops' });
  await api.ok('POST /namespaces/shop/batch', { operations: [describing] });
});
