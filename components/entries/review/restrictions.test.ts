import { expect, test } from 'vitest';
import { createClient } from '../../../lib/client/create-client.ts';
import { ConfmanError } from '../../../lib/client/errors.ts';
import { shardsFixture } from '../../../server/features/shards/testing/shards-fixture.ts';
import { type ConsoleApi, LATEST } from '../../shell/queries/console-api.ts';
import { createRestrictionGuard } from './restrictions.ts';

const fixture = shardsFixture();
const names = [{ namespace: 'shop', key: 'pin' }];

function apiOf(key: string): ConsoleApi {
  return { client: createClient({ endpoints: fixture().urls.slice(0, 1), key }), options: () => LATEST };
}

test.each([
  ['a refusal', false, /is not restricted.*first\.$/],
  ['an unknown outcome', true, /is not restricted.*may have been made, or may yet be/],
])('a retry after %s saves only while the key is restricted', async (_, outcomeUnknown, message) => {
  const [api, guard] = [apiOf(fixture().apis.adminKey), createRestrictionGuard()];
  const { config, policies } = api.client;
  const save = async (): Promise<unknown> => config.put('shop', 'pin', { value: '1234' });
  const failure = Object.assign(new ConfmanError('unreachable', 'failed'), { outcomeUnknown });
  await policies.put('shop', { restricted: ['pin'] });
  await expect(guard(api, names, async () => Promise.reject(failure))).rejects.toBe(failure);
  await expect(guard(apiOf('invalid'), names, save)).rejects.toMatchObject({ outcomeUnknown });
  await policies.put('shop', { restricted: ['other'] });
  await expect(guard(api, names, save)).rejects.toThrow(message);
  await policies.put('shop', { restricted: ['pin'] });
  expect(await guard(api, names, save)).toMatchObject({ data: { revision: 1 } });
});
