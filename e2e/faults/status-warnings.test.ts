/** Warnings are in the status and the metrics of every node, name nothing that a viewer may not see, and fail no check. */
import { expect, onTestFinished, test } from 'vitest';
import { WebhookReceiver } from '../../server/features/webhooks/testing/webhook-receiver.ts';
import { EventReader } from '../../server/http/testing/sse.ts';
import { until } from '../../testing/harness/until.ts';
import { prepare } from '../cluster/advice.ts';
import { confman } from '../cluster/cli.ts';
import { makeNearlyFull } from '../cluster/nearly-full.ts';
import { Fleet } from '../rollouts/fleet.ts';

const CODES = ['webhook-failing', 'rollout-paused', 'state-nearly-full'];

test('webhook-failing, rollout-paused and state-nearly-full outlast the leader, and clear after the advised fix', async () => {
  const { cluster, nodes, reports, cleared, run } = await prepare({ nodes: 2, flags: ['--webhook-allow', '127.0.0.1'] });
  const [n1, n2] = nodes;
  n1.start();
  n2.start();
  await cleared();
  const limit = await makeNearlyFull(cluster, n2);
  await cluster.ready();

  const receiver = await WebhookReceiver.start();
  onTestFinished(() => receiver.stop());
  receiver.status = 500;
  await run(n1, 'webhooks', 'put', 'hidden-name', '--url', receiver.url);
  const fleet = await Fleet.open(cluster, onTestFinished);
  fleet.run(1);
  await fleet.confirmed(1);
  await fleet.start('new', { bake: 'manual' });
  // Until the instance has restarted, `status` lists it and its namespace for those who may read that.
  await fleet.until(({ counts }) => counts.accepted === 1);
  await run(n1, 'rollout', 'pause', fleet.namespace);
  expect(await reports(n1, 'state-nearly-full')).toMatchObject({ node: n2.id });
  expect(await cluster.metric(n2, 'confman_state_max_bytes')).toBe(limit);

  for (const leader of [n2, n1]) {
    const transfer = { method: 'POST', body: { node: leader.id } };
    await until('it leads', async () => (await cluster.api(n1, '/cluster/groups/default/leader', transfer)).status === 200);
    for (const node of nodes) for (const code of CODES) await reports(node, code);
  }
  const stream = await EventReader.open(`${n2.url}/api/v1/events`, { authorization: `Bearer ${cluster.adminKey}` });
  onTestFinished(() => stream.close());
  expect(await stream.next(({ data }) => CODES.every((code) => JSON.stringify(data).includes(code)))).not.toBeNull();
  const key = (await run(n1, 'keys', 'create', 'metrics', '--role', 'viewer')).trim();
  const status = await until('the check passes', async () => {
    const { code, out } = await confman(['status', '--check', '--endpoint', n2.url], { CONFMAN_KEY: key });
    return code === 0 && out;
  });
  for (const text of [status, (await cluster.api(n2, '/metrics', { key })).text]) {
    for (const code of CODES) expect(text).toContain(code);
    for (const name of ['hidden-name', fleet.namespace]) expect(text).not.toContain(name);
  }

  expect(await run(n1, 'requests', 'list')).toMatch(new RegExp(`${fleet.namespace}.*paused`));
  await run(n1, 'rollout', 'rollback', fleet.namespace);
  receiver.status = 204;
  await run(n1, 'webhooks', 'resume', 'hidden-name');
  await n2.terminate();
  n2.start();
  await cleared();
});
