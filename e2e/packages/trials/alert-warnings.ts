/** Faults that the status reports as warnings, each with the fix that the troubleshooting page advises. */
import { match } from 'node:assert/strict';
import { onTestFinished } from 'vitest';
import { WebhookReceiver } from '../../../server/features/webhooks/testing/webhook-receiver.ts';
import { freePorts } from '../../../testing/harness/ports.ts';
import { makeNearlyFull } from '../../cluster/nearly-full.ts';
import { Fleet } from '../../rollouts/fleet.ts';
import { incident, instanceOf, restart, roles } from './alert-incidents.ts';
import { onPostgres, threeVoters, twoVoters, withReadReplica } from './alert-sites.ts';

export const receiverFails = incident('the receiver of a webhook responds with 500', twoVoters, async ({ nodes: [n1], run }) => {
  const receiver = await WebhookReceiver.start();
  onTestFinished(() => receiver.stop());
  receiver.status = 500;
  await run(n1, 'webhooks', 'put', 'team', '--url', receiver.url);
  await run(n1, 'put', 'shop', 'k', 'announced');
  return {
    fix: async () => {
      match(await run(n1, 'webhooks', 'deliveries', 'team'), /500/);
      receiver.status = 204;
      await run(n1, 'webhooks', 'resume', 'team');
    },
    tidy: async () => run(n1, 'webhooks', 'pause', 'team'),
  };
});

export const rolloutForgotten = incident('a rollout stays paused', twoVoters, async ({ cluster, nodes: [n1], run }) => {
  const fleet = await Fleet.open(cluster, onTestFinished);
  fleet.run(1);
  await fleet.confirmed(1);
  await fleet.start('new', { bake: 'manual' });
  await run(n1, 'rollout', 'pause', fleet.namespace);
  return { fix: async () => run(n1, 'rollout', 'rollback', fleet.namespace) };
});

export const stateGrows = incident('the state approaches state-bytes-max', twoVoters, async ({ cluster, nodes: [, n2] }) => {
  await makeNearlyFull(cluster, n2);
  return { labels: instanceOf(n2), fix: async () => restart(n2) };
});

export const comparisonsMissed = incident('a follower lags during comparisons', twoVoters, async ({ cluster, run }) => {
  const [leader, follower] = await roles(cluster);
  await cluster.lab(follower, { holdApply: true });
  return {
    labels: { group: 'default', ...instanceOf(follower) },
    fix: async () => {
      match(await run(leader, 'status'), /replica-not-compared/);
      await cluster.lab(follower, { holdApply: false });
    },
  };
});

export const voterDemoted = incident('two voters are left', threeVoters, async ({ nodes: [n1, n2], run }) => {
  await run(n1, 'members', 'demote', n2.id);
  return { fix: async () => run(n1, 'members', 'promote', n2.id) };
});

export const memberNeverStarts = incident('an added node is never started', threeVoters, async ({ nodes: [n1], run }) => {
  const [peer, port] = await freePorts(2);
  await run(n1, 'members', 'add', 'n4', '--peer', `127.0.0.1:${peer}`, '--url', `http://127.0.0.1:${port}`);
  return { fix: async () => run(n1, 'members', 'rm', 'n4', '--yes') };
});

export const founderKeepsSettings = incident('a cluster has grown from one node', withReadReplica, ({ nodes: [n1, n2] }) => ({
  labels: { member: n1.id },
  fix: async () => restart(n1, () => n1.joinBy([n2.url])),
}));

export const proxyMissing = incident('webhook-proxy is set without HTTPS_PROXY', twoVoters, async ({ nodes: [, n2] }) => {
  const { spec } = n2;
  await restart(n2, () => (n2.spec = { ...spec, env: { ...spec.env, CONFMAN_WEBHOOK_PROXY: 'true' } }));
  return { labels: { member: n2.id }, fix: async () => restart(n2, () => (n2.spec = spec)) };
});

export const identityHidden = incident('PostgreSQL hides its system identifier', onPostgres, async ({ server, nodes: [n1, n2] }) => {
  const change = async (statement: string): Promise<void> => {
    server.sql(statement);
    for (const node of [n1, n2]) await restart(node);
  };
  await change('REVOKE EXECUTE ON FUNCTION pg_control_system() FROM PUBLIC');
  return { fix: async () => change('GRANT EXECUTE ON FUNCTION pg_control_system() TO PUBLIC') };
});
