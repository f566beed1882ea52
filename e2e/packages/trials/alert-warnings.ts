/** Faults that the status reports as warnings, each with the fix that the troubleshooting page advises. */
import { match } from 'node:assert/strict';
import { onTestFinished } from 'vitest';
import { WebhookReceiver } from '../../../server/features/webhooks/testing/webhook-receiver.ts';
import { makeNearlyFull } from '../../cluster/nearly-full.ts';
import { Fleet } from '../../rollouts/fleet.ts';
import { incident, instanceOf, restart, roles } from './alert-incidents.ts';
import { twoVoters } from './alert-sites.ts';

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
