/** A link gives nobody a way around the approvers or the rollout plan that bind its consumer. */
import { beforeEach, expect, test } from 'vitest';
import type { ConfmanClient } from '../../../lib/client/create-client.ts';
import type { Policy } from '../../../lib/contract/schemas/policies.ts';
import { groupRule } from '../identity/testing/test-users.ts';
import { linksFixture } from './testing/links-fixture.ts';

const { fixture, client, createKey } = linksFixture(1);
const [CONSUMER, SOURCE] = ['shop/prod', 'shop/dev/extra'];
const review = { approvals: 1, approvers: ['sre'] };
const rollout = { required: true, healthUrl: 'http://127.0.0.1/health', maxUnavailable: 2 };
const BINDING = { review, rollout };
const REFUSED = { code: 'link-conflict', message: expect.stringContaining('administrator of that policy') as unknown };

let shopAdmin: ConfmanClient;
const share = async (as: ConfmanClient, rules: Policy) => as.policies.put(SOURCE, { sharedWith: [CONSUMER], ...rules }, { confirm: true });
const link = async (as: ConfmanClient) => as.policies.put(CONSUMER, { inherits: [SOURCE] });

beforeEach(async () => {
  for (const name of ['sre', 'devs']) await fixture().api.put(`/api/v1/access-rules/${name}`, groupRule(name, 'editor'));
  for (const namespace of [CONSUMER, SOURCE]) await client().namespaces.put(namespace, {});
  await client().policies.put('', { ...BINDING, except: ['shop/dev'] }, { confirm: true });
  shopAdmin = client(await createKey({ role: 'admin', scope: ['shop'] }));
});

test.each<[string, Policy]>([
  ['any editor as approver', { review: { approvals: 1 } }],
  ['a further approver', { review: { approvals: 1, approvers: ['sre', 'devs'] } }],
  ['a trusted proposer', { review: { ...review, trustedProposers: ['ci'] } }],
  ['another health URL', { rollout: { ...rollout, healthUrl: 'http://127.0.0.1/ok' } }],
  ['more restarts at once', { rollout: { ...rollout, maxUnavailable: 50 } }],
  ['more silent instances', { rollout: { ...rollout, maxSilent: 25 } }],
  ['larger stages', { rollout: { ...rollout, stages: [1, 98, 99, 100] } }],
])('a source with %s needs an administrator of the policy that binds its consumer', async (_, rules) => {
  await share(shopAdmin, { ...BINDING, ...rules });
  await expect(link(shopAdmin)).rejects.toMatchObject(REFUSED);
  await share(shopAdmin, BINDING);
  expect((await link(shopAdmin)).data).toMatchObject({ weaker: [], warnings: [] });
  await expect(share(shopAdmin, { ...BINDING, ...rules })).rejects.toMatchObject(REFUSED);

  const { data } = await share(client(), { ...BINDING, ...rules });
  expect(data.weaker).toContainEqual(expect.stringMatching(/^changes of shop\/dev\/extra reach shop\/prod .* the policy of the cluster/));
  // What its administrator has allowed blocks no later change, and stays visible.
  const later = await shopAdmin.policies.put(CONSUMER, { inherits: [SOURCE], label: 'Live' });
  expect(later.data).toMatchObject({ weaker: [], warnings: [expect.stringContaining(`changes of ${SOURCE} reach`)] });
});

test('a stricter source needs no administrator, even if it trusts other proposers', async () => {
  await share(shopAdmin, { review: { ...review, approvals: 2, trustedProposers: ['ci'] }, rollout: { ...rollout, maxUnavailable: 1 } });
  expect((await link(shopAdmin)).data.weaker).toEqual([]);
});

test('a link around the approvers is audited, and naming approvers warns of one that exists', async () => {
  await share(shopAdmin, { review: { approvals: 1, approvers: ['devs'] }, rollout });
  await link(client());
  expect(await client().audit({ action: 'policy.weakened', namespace: CONSUMER }).all()).toHaveLength(1);
  const { data } = await client().policies.put('shop', { review, except: ['shop/dev'] }, { confirm: true });
  expect(data.weaker).toEqual([]);
  expect(data.warnings).toContainEqual(expect.stringMatching(/other approvers than the policy of shop names/));
});
