import { expect, onTestFinished, test } from 'vitest';
import { createClient } from '../../../../lib/client/create-client.ts';
import { startTestApis } from '../../../features/testing/test-api.ts';
import { TestWorkspace } from '../../testing/test-io.ts';

test('masks and skips detected secrets, and promotes a missing environment-specific key', async () => {
  const [apis, workspace] = [startTestApis({ nodes: ['n1'] }), new TestWorkspace()];
  onTestFinished(async () => {
    workspace.remove();
    await apis.close();
  });
  const endpoints = await apis.listen();
  const client = createClient({ endpoints, key: apis.adminKey });
  const values = { 'db/password': 'hunter2', dsn: 'postgres://app:hunter2@db', 'queue/url': 'amqp://queue' };
  for (const [key, value] of Object.entries(values)) await client.config.put('shop/staging', key, { value });
  await client.namespaces.put('shop/prod');
  await client.policies.put('shop', { secret: ['stripe/id'], own: ['*/url'] });
  const env = { CONFMAN_ENDPOINT: endpoints.join(','), CONFMAN_KEY: apis.adminKey };
  const { stdout } = await workspace.run(['diff-env', 'shop/staging', 'shop/prod'], { env });
  expect(stdout).toMatch(/^queue\/url +missing in/m);
  expect(stdout).not.toContain('hunter2');
  const { stderr } = await workspace.run(['promote', 'shop/staging', 'shop/prod', '--yes'], { env });
  expect(stderr).toContain('skipped: db/password, dsn');
  expect(await client.config.list('shop/prod').all()).toMatchObject([{ key: 'queue/url' }]);
});
