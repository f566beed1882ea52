/** For each route that writes, its preparation at the leader and the request that has to succeed. */
import { randomBytes } from 'node:crypto';
import type { Stop } from '../../../lib/contract/schemas/stops.ts';
import { joinKey, recoveryProof } from '../../../server/auth/join-proof.ts';
import { idOfKey } from '../../../server/libraries/encryption/keyring.ts';
import { freePorts } from '../../../testing/harness/ports.ts';
import { OLD_KEY } from '../../encryption/fixture.ts';
import { PASSWORD, type RouteCall, type Row, type Scene } from './scene.ts';

const REVIEW = { review: { approvals: 1 } };

const row = (prepare: Row['prepare'], needs?: Row['needs']): Row => ({ prepare, ...(needs && { needs }) });

/** A row whose call needs `preparation` first. */
const after = (preparation: (scene: Scene) => Promise<unknown>, call: (scene: Scene) => RouteCall, needs?: Row['needs']): Row =>
  row(async (scene) => {
    await preparation(scene);
    return call(scene);
  }, needs);

/** A step on a change request. */
const step = (name: string, body: object = {}, request = async (s: Scene) => s.request(), needs?: Row['needs']): Row =>
  row(async (s) => ({ path: `${await request(s)}/${name}`, body: { iteration: 1, ...body } }), needs);

const put = async (s: Scene): Promise<unknown> => s.put();
const twice = async (s: Scene): Promise<unknown> => s.put('first').then(async () => s.put());
const invite = async (s: Scene): Promise<unknown> => s.invite();

/** A read replica that is never started. */
async function memberOf(s: Scene): Promise<object> {
  const [peer, port] = await freePorts(2);
  s.cleanups.push(async () => s.callLeader('DELETE', `/cluster/members/${s.mark}`).catch(() => null));
  return { id: s.mark, peer: `127.0.0.1:${peer}`, url: `http://127.0.0.1:${port}`, readReplica: true };
}
const member = async (s: Scene): Promise<unknown> => s.callLeader('POST', '/cluster/members', await memberOf(s));

/** The lagging node must not lead the group, which would then apply nothing either. */
function groupOf(s: Scene): object {
  s.cleanups.push(async () => s.settle());
  return { id: s.mark, members: [s.stage.leader.id] };
}

/** A change of the shard map, which `undo` takes back. */
const reshard = (call: (scene: Scene) => RouteCall, undo: (scene: Scene) => Promise<unknown>): Row =>
  row((s) => {
    s.cleanups.push(async () => s.settle().then(async () => undo(s)));
    return call(s);
  }, 'raft');
const allPartitions = { partitions: Array.from({ length: 256 }, (_, at) => at), to: 'default' };
const gather = async (s: Scene): Promise<unknown> =>
  s.callLeader('POST', '/cluster/partitions/move', allPartitions).then(async () => s.settle());

/** The writes to entries, policies, requests and rollouts. */
export const NAMESPACE_WRITE_ROWS: Readonly<Record<string, Row>> = {
  putNamespace: row((s) => ({ path: s.at, body: { description: s.mark } })),
  deleteNamespace: after(put, (s) => ({ path: s.at })),
  // The lagging node may know the policy, and not its deletion.
  putEntry: after(
    async (s) => s.policy(REVIEW).then(async () => s.callLeader('DELETE', `${s.at}/policy`)),
    (s) => ({ path: `${s.at}/config/k`, body: { value: s.mark } }),
  ),
  deleteEntry: after(put, (s) => ({ path: `${s.at}/config/k` })),
  restoreEntry: after(twice, (s) => ({ path: `${s.at}/config/k/restore`, body: { revision: 1 } })),
  writeBatch: row(async (s) => ({
    path: `${s.at}/batch`,
    body: { operations: [{ op: 'put', key: 'k', value: 'x'.repeat(500_000), ifMatch: (await s.put()).json['version'] }] },
  })),
  putPolicy: after(put, (s) => ({ path: `${s.at}/policy`, body: { restricted: ['k'], required: ['k'] } })),
  deletePolicy: after(
    async (s) => s.link(),
    (s) => ({ path: `${s.at}/policy?confirm=true` }),
  ),
  putClusterPolicy: row((s) => ({ path: '/policy', body: { label: s.mark } })),
  deleteClusterPolicy: after(
    async (s) => s.callLeader('PUT', '/policy', { label: s.mark }),
    () => ({ path: '/policy' }),
  ),
  createChangeRequest: after(put, (s) => ({
    path: `${s.at}/change-requests`,
    body: { title: s.mark, operations: [{ op: 'delete', key: 'k' }] },
  })),
  editChangeRequest: step('edits', { title: 'Edited' }),
  reviewChangeRequest: step('reviews', { verdict: 'approve' }, async (s) => s.request(REVIEW), 'user'),
  dismissReview: row(async (s) => {
    const path = await s.request(REVIEW, ['reviews', { verdict: 'request-changes', text: 'No' }, s.user]);
    const { actor } = (await s.callLeader('GET', '/session', undefined, s.user)).json;
    return { path: `${path}/dismissals`, body: { iteration: 1, reviewer: (actor as { readonly id: string }).id, reason: 'Away' } };
  }),
  commentOnChangeRequest: step('comments', { text: 'Why?' }),
  publishChangeRequest: step('publish', {}, async (s) => s.request()),
  controlRollout: row(async (s) => s.rollout().then(({ path, id }) => ({ path, body: { id, action: 'rollback' } }))),
  recordStops: row(async (s) => s.stop().then(() => ({ path: `${s.at}/stops`, body: { values: [{ key: 'k', revision: 2 }] } }))),
  liftStops: row(async (s) => s.stop().then(() => ({ path: `${s.at}/stops/lift`, body: { key: 'k' } }))),
  agreeWithStops: row(async (s) => {
    await s.stop();
    const { items } = (await s.callLeader('GET', `/stops?prefix=${s.namespace}`)).json as { items: readonly Stop[] };
    return { path: `${s.at}/stops/agree`, body: { stops: items.map(({ key, id }) => ({ key, id, revision: 3 })) } };
  }),
  cancelAutoPublish: step('cancel-auto-publish', {}, async (s) => s.request(REVIEW, ['publish', { whenApproved: true }])),
  acknowledgeEmergency: step('acknowledge', {}, async (s) => s.request(REVIEW, ['publish', { emergency: 'An outage' }]), 'user'),
  closeChangeRequest: step('close'),
  reopenChangeRequest: step('reopen', {}, async (s) => s.request(null, ['close'])),
  supersedeChangeRequest: step('supersede', { reason: 'Obsolete' }),
  revertChangeRequest: step('revert', {}, async (s) => s.request(null, ['publish'])),
  reportReader: row(async (s) => {
    const { id } = await s.rollout();
    const body = { namespace: s.namespace, version: '0:0', rollout: id, status: 'rejected', reason: 'invalid' };
    return { path: '/readers', body, headers: { 'x-confman-instance': s.instance } };
  }),
};

export const WRITE_ROWS: Readonly<Record<string, Row>> = {
  ...NAMESPACE_WRITE_ROWS,
  putWebhook: row((s) => {
    s.cleanups.push(async () => s.callLeader('DELETE', `/webhooks/${s.mark}`).catch(() => null));
    return { path: `/webhooks/${s.mark}`, body: { url: s.stage.receiver, paused: true }, shows: '"secret":"whsec_' };
  }),
  deleteWebhook: row(async (s) => ({ path: await s.webhook() })),
  rotateWebhookSecret: row(async (s) => ({ path: `${await s.webhook()}/rotate`, shows: '"secret":"whsec_' })),
  testWebhook: row(async (s) => ({ path: `${await s.webhook()}/test`, shows: '204' })),
  activateEncryptionKey: row(() => ({ path: '/cluster/encryption', body: { keyId: idOfKey(OLD_KEY) }, shows: '"pending":[]' })),
  purgeRevisions: after(twice, (s) => ({
    path: `${s.at}/config/k/purge?confirm=${s.namespace}`,
    body: { revisions: [1] },
    shows: '"pending":[]',
  })),
  redactText: after(
    async (s) => s.callLeader('PUT', s.at, { description: `leaked-${s.mark}` }),
    (s) => ({ path: '/redactions?confirm=true', body: { text: `leaked-${s.mark}` }, shows: '"description"' }),
  ),
  transferLeader: row((s) => ({ path: '/cluster/groups/default/leader', body: { node: s.stage.leader.id } })),
  finalizeUpgrade: row(() => ({ path: '/cluster/finalize-upgrade', shows: '"changed":false' })),
  addMember: row(async (s) => ({ path: '/cluster/members', body: await memberOf(s) }), 'raft'),
  setMemberRole: after(member, (s) => ({ path: `/cluster/members/${s.mark}/role`, body: { role: 'read-replica' } }), 'raft'),
  removeMember: after(member, (s) => ({ path: `/cluster/members/${s.mark}` }), 'raft'),
  createGroup: row((s) => {
    s.cleanups.push(async () => s.reshard('DELETE', `/cluster/groups/${s.mark}`));
    return { path: '/cluster/groups', body: groupOf(s) };
  }, 'raft'),
  deleteGroup: after(
    async (s) => s.reshard('POST', '/cluster/groups', groupOf(s)),
    (s) => ({ path: `/cluster/groups/${s.mark}` }),
    'raft',
  ),
  putRoute: reshard(
    (s) => ({ path: '/cluster/routes', body: { prefix: s.mark, group: 'g' } }),
    async (s) => s.reshard('DELETE', `/cluster/routes/${s.mark}`),
  ),
  deleteRoute: row(async (s) => {
    await s.reshard('PUT', '/cluster/routes', { prefix: s.mark, group: 'g' });
    s.cleanups.push(async () => s.settle());
    return { path: `/cluster/routes/${s.mark}` };
  }, 'raft'),
  movePartitions: reshard(() => ({ path: '/cluster/partitions/move', body: { partitions: [0], to: 'g' } }), gather),
  rebalance: reshard(() => ({ path: '/cluster/rebalance' }), gather),
  // A move of nothing ends too soon to be cancelled.
  abortMove: row((s) => ({ path: `/cluster/moves/${s.mark}`, refusal: 'move-not-found' }), 'raft'),
  createKey: row((s) => ({ path: '/keys', body: { name: s.mark, role: 'viewer' }, shows: '"secret":"confman_' })),
  recoverKey: row((s) => {
    const newKey = { name: s.mark, secretHash: randomBytes(32).toString('hex') };
    const proof = recoveryProof(joinKey(s.stage.leader.spec.env['CONFMAN_CLUSTER_SECRET'] ?? ''), newKey);
    return { path: '/keys/recover', body: { ...newKey, proof }, as: {} };
  }),
  revokeKey: row(async (s) => ({
    path: `/keys/${String((await s.callLeader('POST', '/keys', { name: s.mark, role: 'viewer' })).json['id'])}`,
  })),
  signIn: row(async (s) => ({
    path: '/session',
    body: { key: (await s.callLeader('POST', '/keys', { name: s.mark, role: 'viewer' })).json['secret'] },
    as: {},
    shows: s.mark,
  })),
  signOut: row(async (s) => ({ path: '/session', as: (await s.signUp()).session })),
  putAccessRule: row((s) => ({
    path: `/access-rules/${s.mark}`,
    body: { issuer: 'local', when: [{ claim: 'groups', is: s.mark }], role: 'viewer' },
  })),
  deleteAccessRule: after(invite, (s) => ({ path: `/access-rules/user-${s.mark}` })),
  endSessions: row(async (s) => ({ path: `/people/${(await s.signUp()).id}/sessions` })),
  createOwnKey: row((s) => ({ path: '/session/keys', body: { name: s.mark }, shows: '"secret":"confman_' }), 'user'),
  revokeOwnKey: row(
    async (s) => ({ path: `/session/keys/${String((await s.callLeader('POST', '/session/keys', { name: s.mark }, s.user)).json['id'])}` }),
    'user',
  ),
  inviteUser: row((s) => ({ path: '/users', body: { username: s.mark, role: 'editor' }, shows: '"grants":[{"role":"editor"' })),
  resetUser: after(invite, (s) => ({ path: `/users/${s.mark}/reset`, body: {}, shows: '&token=' })),
  updateUser: after(invite, (s) => ({ path: `/users/${s.mark}`, body: { groups: ['leads'] }, shows: '"role":"admin"' })),
  revokeInvitation: after(invite, (s) => ({ path: `/users/${s.mark}/invitation` })),
  removeUser: after(invite, (s) => ({ path: `/users/${s.mark}`, shows: '"remainingRules":[]' })),
  removeAccess: row(async (s) => ({ path: `/people/${(await s.signUp()).id}`, shows: '"remainingRules":[]' })),
  signInWithPassword: row(async (s) => ({ path: '/session/password', body: await s.invite(), as: {}, shows: '"role":"admin"' })),
  checkInvitation: row(async (s) => {
    const { username, invitation } = await s.invite();
    return { path: '/session/invitation', body: { username, invitation }, as: {}, shows: '"valid":true' };
  }),
  changePassword: row(async (s) => ({
    path: '/session/password',
    body: { password: PASSWORD, newPassword: `${PASSWORD}, changed` },
    as: (await s.signUp()).session,
  })),
  'consul PUT': after(put, (s) => ({ path: `/v1/kv/${s.namespace}/k`, body: 'changed', shows: 'true' })),
  'consul DELETE': after(put, (s) => ({ path: `/v1/kv/${s.namespace}/?recurse`, shows: 'true' })),
  'consul PUT txn': after(put, (s) => ({
    path: '/v1/txn',
    body: [{ KV: { Verb: 'set', Key: `${s.namespace}/k`, Value: 'dg==' } }],
    shows: s.mark,
  })),
};
