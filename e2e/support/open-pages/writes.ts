/** The writes under the open pages, in their order. Each audit action is in one of the two tables. */
import { expect as base, request } from '@playwright/test';
import { createClient } from '../../../lib/client/create-client.ts';
import type { Snapshot } from '../../../lib/client/view/state.ts';
import type { AuditAction } from '../../../lib/contract/model.ts';
import type { PutPolicyRequest } from '../../../lib/contract/schemas/policies.ts';
import type { RolloutControl } from '../../../lib/contract/schemas/rollouts.ts';
import { signUp } from '../invitation.ts';
import { DEV, OLD, PROD, REVIEWED, ROLLED_OUT, type Scene, SOURCE } from './scene.ts';

export interface Write {
  readonly title: string;
  /** The test waits until the audit log has these. */
  readonly actions: readonly AuditAction[];
  readonly run: (scene: Scene) => Promise<unknown>;
}

function write(title: string, actions: Write['actions'], run: Write['run']): Write {
  return { title, actions, run };
}

/** The node shares its machine with all the open pages. */
const expect = base.configure({ timeout: 120_000 });

const CONFIRMED = { confirm: true };
const [FIRST, SECOND] = [{ iteration: 1 }, { iteration: 2 }];
const MANUAL = { ...FIRST, rollout: { stages: [50, 100], bake: 'manual', timeout: '1h' } };
const QUEUED = { namespace: PROD, number: 3 };
const LEAKED = 'a leaked phrase';

/** Sets the cluster's policy, which lies above the scope of a user. */
const setPolicy = async ({ root }: Scene, policy: PutPolicyRequest): Promise<unknown> => root.policies.put('', policy, CONFIRMED);

const change = (key: string, value: string) => [{ op: 'put' as const, key, value }];

/** Connects two instances, which fail on the pool `0`. */
async function connect({ api, root, instances }: Scene): Promise<void> {
  const apply = ({ entries }: Snapshot): void => {
    if (entries.get('pool')?.value === '0') throw new Error('the pool is empty');
  };
  for (const name of ['web-1', 'web-2']) {
    const options = { endpoints: [api.cluster.node('n1').url], key: api.cluster.adminKey, headers: { 'x-confman-client': name } };
    const client = createClient({ ...options, onNotice: () => undefined });
    instances.push(await client.subscribe(PROD, { apply, service: 'web', fallback: true, applyTimeoutMs: 120_000 }));
  }
  await expect.poll(async () => (await root.changeRequests.previewRollout(PROD)).data.instances).toBe(2);
}

async function untilAccepted({ root }: Scene, name: typeof QUEUED, count: number): Promise<void> {
  const accepted = async (): Promise<number> =>
    (await root.changeRequests.rollout(name)).data.instances.filter(({ status }) => status === 'accepted').length;
  await expect.poll(accepted).toBe(count);
}

async function control({ root }: Scene, name: typeof QUEUED, action: RolloutControl['action']): Promise<unknown> {
  return root.changeRequests.controlRollout(name, { id: (await root.changeRequests.rollout(name)).data.id, action });
}

async function idOf({ root }: Scene, username: string): Promise<string> {
  return (await root.users.list()).data.items.find((user) => user.username === username)?.id ?? '';
}

/**
 * The pages are compared after each round. Within a round, a write can hide that a page has missed an earlier one to the same data. A change
 * of a user's own access makes their pages read everything again, so what they have to follow by themselves comes in a later round.
 */
export const ROUNDS: readonly (readonly Write[])[] = [
  [
    write('a value changes', ['config.updated'], async ({ root }) => root.config.put(PROD, 'pool', { value: '20', message: LEAKED })),
    write('a key is created', ['config.created'], async ({ root }) => root.config.put(PROD, 'pool_max', { value: '40' })),
    write('an environment is created', ['namespace.created'], async ({ root }) => root.namespaces.put('shop/staging')),
    write('a user signs up', ['user.password-set', 'person.signed-in'], async ({ api }) => {
      const browser = await request.newContext();
      await signUp(api, browser, { username: 'joe', role: 'viewer' });
      await browser.dispose();
    }),
    write('a token is created', ['key.created'], async ({ max }) => max.ownKeys.create({ name: 'laptop' })),
    write('a webhook is created', ['webhook.changed'], async ({ api, root }) =>
      root.webhooks.put('chat', { url: api.cluster.node('n1').url, paused: true }),
    ),
    write('a user is invited', ['user.invited'], async ({ root }) => root.users.invite({ username: 'ivy' })),
  ],
  [
    write('a key is deleted', ['config.deleted'], async ({ root }) => root.config.delete(PROD, 'pool_max')),
    write('a revision is restored', ['config.restored'], async ({ root }) => root.config.restore(PROD, 'pool', { revision: 1 })),
    write('a key is described', ['config.described'], async ({ root }) =>
      root.config.batch(PROD, { operations: [{ op: 'describe', key: 'pool', description: 'Connections' }] }),
    ),
    write('a namespace is deleted', ['namespace.deleted'], async ({ root }) => root.namespaces.delete(OLD)),
    write('a namespace is described', ['namespace.updated'], async ({ root }) => root.namespaces.put(PROD, { description: 'The shop' })),
    write('an inherited value changes', ['config.updated'], async ({ root }) => root.config.put(SOURCE, 'region', { value: 'south' })),
    write('the sessions of a user are ended', ['person.sessions-ended'], async (scene) =>
      scene.root.people.endSessions(await idOf(scene, 'joe')),
    ),
    write('the token is revoked', ['key.revoked'], async ({ root, max }) =>
      root.keys.revoke((await max.ownKeys.list()).data.items[0]?.id ?? ''),
    ),
    write('the webhook is deleted', ['webhook.deleted'], async ({ root }) => root.webhooks.delete('chat')),
    write('the invitation is revoked', ['user.invitation-revoked'], async ({ root }) => root.users.revokeInvitation('ivy')),
  ],
  [
    write('a message is redacted', ['message.redacted'], async ({ root }) => root.cluster.redact({ text: LEAKED })),
    write('a revision is purged', ['config.purged', 'cluster.scrubbed'], async ({ root }) =>
      root.config.purge(PROD, 'pool', { revisions: [1] }, { confirm: PROD }),
    ),
  ],
  [
    write('values are restricted', ['policy.changed'], async ({ root }) =>
      root.policies.put('shop', { restricted: ['pool', 'db_password'], label: 'retail' }, CONFIRMED),
    ),
    write('secrets are read', ['secret.revealed', 'secret.refused', 'secret.unchanged'], async ({ root, ada, max }) => {
      await ada.config.get(DEV, 'db_password');
      await expect(max.config.get(DEV, 'db_password')).rejects.toThrow();
      await root.config.batch(DEV, { operations: [{ op: 'put', key: 'db_password', value: 'first', ifChanged: true }] });
    }),
    write('the password of a user is reset', ['user.reset'], async ({ root }) => root.users.reset('joe')),
  ],
  [
    write('the restriction ends', ['policy.weakened'], async ({ root }) => root.policies.delete('shop', CONFIRMED)),
    write('the viewer is limited to one service', ['access-rule.changed'], async ({ root }) =>
      root.accessRules.put(
        'user-max',
        { issuer: 'local', when: [{ claim: 'sub', is: 'max' }], role: 'viewer', namespaces: ['shop'] },
        CONFIRMED,
      ),
    ),
    write('the rule of another user is deleted', ['access-rule.deleted'], async ({ root }) => root.accessRules.delete('user-joe')),
  ],
  [
    write('a value of the unreadable source changes', ['config.updated'], async ({ root }) =>
      root.config.put(SOURCE, 'region', { value: 'west' }),
    ),
    write('review is required', ['policy.changed'], async (scene) => setPolicy(scene, { review: { approvals: 1, approvers: ['leads'] } })),
    write('a request is opened', ['request.opened'], async ({ ada }) =>
      ada.changeRequests.create(PROD, { title: 'Resize', operations: change('pool', '30') }),
    ),
    write('the request is edited', ['request.edited'], async ({ ada }) =>
      ada.changeRequests.edit(REVIEWED, { ...FIRST, title: 'Grow', operations: change('pool', '35') }),
    ),
    write('it gets a comment', ['request.commented'], async ({ eve }) => eve.changeRequests.comment(REVIEWED, { ...SECOND, text: 'Why?' })),
    write('it is to be published when approved', ['request.auto-publish-on'], async ({ ada }) =>
      ada.changeRequests.publish(REVIEWED, { ...SECOND, whenApproved: true }),
    ),
    write('that is cancelled', ['request.auto-publish-off'], async ({ ada }) => ada.changeRequests.cancelAutoPublish(REVIEWED)),
    write('changes are requested', ['request.changes-requested'], async ({ eve }) =>
      eve.changeRequests.review(REVIEWED, { ...SECOND, verdict: 'request-changes', text: 'Too many' }),
    ),
    write('that review is withdrawn', ['request.review-removed'], async ({ eve }) =>
      eve.changeRequests.review(REVIEWED, { ...SECOND, verdict: 'withdraw' }),
    ),
  ],
  [
    write('the viewer joins the approvers, who are editors', ['user.changed'], async ({ root }) =>
      root.users.update('max', { groups: ['leads'] }),
    ),
    write('the request is approved', ['request.approved'], async ({ eve }) =>
      eve.changeRequests.review(REVIEWED, { ...SECOND, verdict: 'approve' }),
    ),
  ],
  [write('its approver is removed', ['user.removed'], async ({ root }) => root.users.remove('eve'))],
  [
    write('the request is closed', ['request.closed'], async ({ ada }) => ada.changeRequests.close(REVIEWED)),
    write('it is reopened', ['request.reopened'], async ({ ada }) => ada.changeRequests.reopen(REVIEWED)),
    write('it is published in an emergency', ['request.emergency'], async ({ root }) =>
      root.changeRequests.publish(REVIEWED, { ...SECOND, emergency: 'An outage' }),
    ),
    write('that is acknowledged', ['request.acknowledged'], async ({ max }) => max.changeRequests.acknowledge(REVIEWED)),
  ],
  [
    write('restarts are paced instead of reviewed', ['policy.weakened'], async (scene) =>
      setPolicy(scene, { rollout: { paceWrites: true } }),
    ),
    write('instances connect', [], connect),
    write('a rollout starts', ['rollout.started', 'rollout.stage'], async (scene) => {
      await scene.root.changeRequests.publish(ROLLED_OUT, MANUAL);
      await untilAccepted(scene, ROLLED_OUT, 1);
    }),
    write('it is paused', ['rollout.paused'], async (scene) => control(scene, ROLLED_OUT, 'pause')),
    write('it is resumed', ['rollout.resumed'], async (scene) => control(scene, ROLLED_OUT, 'resume')),
    write('it is advanced', ['rollout.advanced', 'rollout.stage'], async (scene) => {
      await control(scene, ROLLED_OUT, 'advance');
      await untilAccepted(scene, ROLLED_OUT, 2);
    }),
    write('another one queues', ['rollout.waiting'], async (scene) => {
      await scene.root.changeRequests.create(PROD, { title: 'Slow down', operations: change('mode', 'slow') });
      await scene.root.changeRequests.publish(QUEUED, { ...MANUAL, whenApproved: true });
    }),
  ],
  [
    write('the first is published', ['rollout.published', 'rollout.stage'], async (scene) => {
      await control(scene, ROLLED_OUT, 'publish');
      await expect.poll(async () => (await scene.root.changeRequests.rollout(QUEUED).catch(() => null)) !== null).toBe(true);
      await untilAccepted(scene, QUEUED, 1);
    }),
    write('the second is rolled back', ['rollout.rolled-back'], async (scene) => control(scene, QUEUED, 'rollback')),
    write('a pipeline keeps its request', ['request.kept'], async ({ root }) =>
      root.changeRequests.supersede(QUEUED, { ...FIRST, reason: 'A later run', unless: change('mode', 'slow'), keepsStopped: true }),
    ),
    write('its value is undone', ['stop.recorded'], async ({ root }) =>
      root.stops.record(PROD, { values: [{ key: 'mode', request: QUEUED.number }] }),
    ),
    write('its stop is lifted', ['stop.lifted'], async ({ root }) => root.stops.lift(PROD, { key: 'mode' })),
    write('it is published at once', ['request.published'], async ({ root }) => root.changeRequests.publish(QUEUED, FIRST)),
    write('a bad value is written', ['config.updated'], async ({ root }) => root.config.put(PROD, 'pool', { value: '0' })),
  ],
  [
    write('the instances leave', [], async ({ root, instances }) => {
      for (const instance of instances) instance.close();
      await expect.poll(async () => (await root.changeRequests.previewRollout(PROD)).data.instances).toBe(0);
    }),
    write('a policy is deleted', ['policy.deleted'], async ({ root }) => root.policies.delete(PROD, { confirm: PROD })),
    write('a group is created', ['group.created'], async ({ root }) => root.shards.createGroup({ id: 'second', members: ['n1'] })),
    write('the service moves there', ['routes.changed', 'range.fenced', 'range.taken', 'move.completed'], async ({ root }) => {
      await root.shards.putRoute({ prefix: 'shop', group: 'second' });
      await expect.poll(async () => (await root.shards.registry()).data.moves).toEqual([]);
    }),
  ],
];

const NEEDS_NODES = 'it needs further nodes, and only the cluster page and the audit log show it';
const ONLY_LOGGED = 'only the cluster page or the audit log shows it';
const FAILED_MOVE = 'it needs a move that fails; e2e/failover/shards.spec.ts follows moves';

/** The actions that no write above causes, each with its reason. */
export const OTHER_ACTIONS: Readonly<Partial<Record<AuditAction, string>>> = {
  'member.added': NEEDS_NODES,
  'member.removed': NEEDS_NODES,
  'member.promoted': NEEDS_NODES,
  'member.role-changed': NEEDS_NODES,
  'cluster.formed': 'it precedes every page',
  'cluster.restored': 'it needs a restart; see e2e/failover/restore.ci.spec.ts',
  'cluster.level-raised': 'it needs an earlier release',
  'restart.held': 'only earlier releases have stored it',
  'restart.released': 'only earlier releases have stored it',
  'retention.applied': 'it needs history that has aged',
  'group.retired': 'it needs a second move',
  'group.removed': 'it follows the retirement',
  'move.voided': FAILED_MOVE,
  'move.abort-requested': FAILED_MOVE,
  'range.unfenced': FAILED_MOVE,
  'range.refused': FAILED_MOVE,
  'person.access-lost': 'it needs an identity provider',
  'person.signed-out': ONLY_LOGGED,
  'key.signed-in': ONLY_LOGGED,
  'sign-in.refused': ONLY_LOGGED,
  'encryption.key-activated': ONLY_LOGGED,
  'backup.created': ONLY_LOGGED,
};
