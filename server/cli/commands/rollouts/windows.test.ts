import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { rolloutFixture } from '../../../features/rollouts/testing/rollout-fixture.ts';
import { TestWorkspace } from '../../testing/test-io.ts';

const server = createServer((_, response) => void response.end('{"data":{"result":[]}}')).listen(0, '127.0.0.1');
await once(server, 'listening');
const prometheus = { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, tokenFile: null, caFile: null, tenant: null };
afterAll(() => void server.close());

const POLICY = { rollout: { bake: '15s', metrics: [{ name: 'errors', max: 1, query: 'rate(e{pod=~"$instances"}[15s] offset 1m)' }] } };

const prepared = rolloutFixture({ settings: { prometheus } });

test('a start and a watch name the bake that covers an offset', async () => {
  const bake = 'bakes for 1m15s instead of 15s';
  const workspace = new TestWorkspace();
  onTestFinished(() => workspace.remove());
  const r = await prepared();
  expect((await r.ns.fixture.api.put(`${r.ns.path}/policy`, POLICY)).text).toContain(bake);
  await r.connect();
  const env = { CONFMAN_ENDPOINT: r.ns.fixture.urls.join(), CONFMAN_KEY: r.ns.as('ann').key };
  const started = await workspace.run(['put', r.ns.name, 'a', 'new', '--rollout', '--detach'], { env });
  expect(started.stderr).toContain('It takes at least 75 s');
  expect(started.stderr).toContain(bake);
  const watched = await workspace.run(['rollout', 'status', r.ns.name, '2', '--watch', '--wait', '1s'], { env });
  expect(watched.stdout, watched.stderr).toContain(bake);
});
