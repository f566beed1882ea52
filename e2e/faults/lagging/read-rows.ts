/** For each route that reads, a change at the leader and the request that has to show it. */
import type { RouteCall, Row, Scene } from './scene.ts';

const row = (prepare: Row['prepare'], needs?: Row['needs']): Row => ({ prepare, ...(needs && { needs }) });

/** A row whose change is made by `change`. */
const after = (change: (scene: Scene) => Promise<unknown>, call: (scene: Scene) => string | RouteCall, needs?: Row['needs']): Row =>
  row(async (scene) => {
    await change(scene);
    const made = call(scene);
    return typeof made === 'string' ? { path: made } : made;
  }, needs);

const put = async (s: Scene): Promise<unknown> => s.put();
const link = async (s: Scene): Promise<unknown> => s.link();
const request = async (s: Scene): Promise<unknown> => s.request();
const stop = async (s: Scene): Promise<unknown> => s.stop();
const policy = async (s: Scene): Promise<unknown> => s.policy({ label: s.mark });
const clusterPolicy = async (s: Scene): Promise<unknown> => s.callLeader('PUT', '/policy', { label: s.mark });
const invite = async (s: Scene): Promise<unknown> => s.invite();
const webhook = async (s: Scene): Promise<unknown> => s.webhook();
const route = async (s: Scene): Promise<unknown> => s.reshard('PUT', '/cluster/routes', { prefix: s.mark, group: 'g' });

/** A response that does not show the change has at least its version. */
const atVersion = (path: string): Row =>
  row(async (s) => ({ path, shows: (await s.callLeader('PUT', '/policy', { label: s.mark })).version }));

export const READ_ROWS: Readonly<Record<string, Row>> = {
  listNamespaces: after(put, (s) => `/namespaces?prefix=${s.namespace}`),
  getNamespace: after(put, (s) => s.at),
  listEntries: after(put, (s) => `${s.at}/config`),
  listDeleted: after(
    async (s) => s.put('v', s.mark).then(async () => s.callLeader('DELETE', `${s.at}/config/${s.mark}`)),
    (s) => `${s.at}/deleted`,
  ),
  listFingerprints: after(
    async (s) => s.put('Hunter-2024', 'password'),
    (s) => ({ path: `${s.at}/fingerprints`, shows: '"length":11' }),
  ),
  getEntry: after(put, (s) => `${s.at}/config/k`),
  entryHistory: after(put, (s) => `${s.at}/config/k/history`),
  searchEntries: after(put, (s) => `/configs?search=${s.mark}`),
  getResolved: after(link, (s) => ({ path: `${s.at}/resolved`, shows: `"${s.mark}"` })),
  listInherited: after(link, (s) => ({ path: `${s.at}/inherited`, shows: `"${s.mark}"` })),
  getReach: after(link, (s) => ({ path: `${s.at}-source/reach`, body: {}, shows: `"${s.namespace}"` })),
  planUndo: row(async (s) => {
    const { version } = (await s.put()).json;
    return { path: '/undo-plan', body: { writes: [{ namespace: s.namespace, version }] }, shows: '"key":"k"' };
  }),
  compareNamespaces: after(link, (s) => ({ path: `/compare?namespace=${s.namespace}&namespace=${s.namespace}-source`, shows: '"own"' })),
  listPolicies: after(policy, () => '/policies'),
  checkSchemas: after(
    async (s) => s.put('text', s.mark).then(async () => s.policy({ schemas: [{ keys: '*', schema: { const: 'other' } }] })),
    (s) => ({ path: `${s.at}/schema-mismatches`, shows: `"${s.mark}"` }),
  ),
  getPolicy: after(policy, (s) => ({ path: `${s.at}/policy`, shows: `"${s.mark}"` })),
  historyPolicy: after(policy, (s) => `${s.at}/policy/history`),
  getClusterPolicy: after(clusterPolicy, () => '/policy'),
  historyClusterPolicy: after(clusterPolicy, () => '/policy/history'),
  listAllChangeRequests: after(request, () => '/change-requests'),
  listChangeRequests: after(request, (s) => `${s.at}/change-requests`),
  getChangeRequest: after(request, (s) => `${s.at}/change-requests/1`),
  previewRollout: row(async (s) => ({ path: `${s.at}/rollout`, shows: `"${(await s.rollout()).id}"` })),
  getRollout: row(async (s) => s.rollout().then(({ path, id }) => ({ path, shows: `"${id}"` }))),
  listStops: after(stop, (s) => `/stops?prefix=${s.namespace}`),
  compareStops: after(stop, (s) => ({ path: `${s.at}/stops/compare`, body: { operations: [{ op: 'put', key: 'k', value: s.mark }] } })),
  getRestarts: atVersion('/restarts'),
  listAudit: after(put, (s) => `/audit?namespace=${s.namespace}`),
  listTimeline: after(put, (s) => `${s.at}/timeline`),
  listNamespaceAudit: after(put, (s) => `${s.at}/audit`),
  listReaders: after(
    async (s) => s.put().then(async () => s.subscribe()),
    (s) => ({ path: `/readers?namespace=${s.namespace}`, shows: `"${s.mark}"` }),
  ),
  listWebhooks: after(webhook, () => '/webhooks'),
  getWebhook: after(webhook, (s) => `/webhooks/${s.mark}`),
  getWebhookPayload: row(async (s) => {
    const path = await s.webhook();
    await s.put();
    return { path: `${path}/deliveries/${await s.delivery(path)}` };
  }),
  encryptionStatus: atVersion('/cluster/encryption'),
  readRegistry: after(route, () => '/cluster/registry', 'raft'),
  placement: after(route, (s) => ({ path: `/cluster/placement?namespace=${s.mark}`, shows: '"g"' }), 'raft'),
  listKeys: after(
    async (s) => s.callLeader('POST', '/keys', { name: s.mark, role: 'viewer' }),
    () => '/keys?limit=1000',
  ),
  listAccessRules: after(invite, () => '/access-rules'),
  accessRuleHistory: after(invite, (s) => `/access-rules/user-${s.mark}/history`),
  getAccessRule: after(invite, (s) => `/access-rules/user-${s.mark}`),
  tryAccess: after(invite, (s) => ({
    path: '/access-rules/try',
    body: { issuer: 'local', claims: { sub: s.mark } },
    shows: `"rules":["user-${s.mark}"]`,
  })),
  listPeople: after(
    async (s) => s.signUp(),
    () => '/people?limit=1000',
  ),
  listOwnKeys: after(
    async (s) => s.callLeader('POST', '/session/keys', { name: s.mark }, s.user),
    () => '/session/keys',
    'user',
  ),
  listUsers: after(invite, () => '/users'),
  listLeftovers: row(async (s) => {
    await s.callLeader('POST', '/keys', { name: `left-${s.mark}`, role: 'viewer' }, (await s.signUp()).session);
    return { path: `/users/${s.mark}/leftovers`, shows: `left-${s.mark}` };
  }),
  watch: row(async (s) => {
    const { token } = await s.put('first');
    await s.put();
    return { path: `/watch?namespace=${s.namespace}&values=true&since=${token}`, shows: `"${s.mark}"` };
  }),
  events: atVersion('/events?topics=changes'),
  backup: atVersion('/backup'),
  'consul GET': after(put, (s) => `/v1/kv/${s.namespace}/k?raw&consistent`),
};
