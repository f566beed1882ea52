/** No route sends a restricted value to a caller without the reveal permission. A new route fails here until it is listed. */
import { beforeAll, expect, test } from 'vitest';
import { routeTable } from '../route-table.ts';
import { type TestNamespace, put, reviewFixture } from '../change-requests/testing/review-fixture.ts';
import { EventReader } from '../../http/testing/sse.ts';

const MARKER = 'hunter2-marker';
const STALE = { 'if-match': '"1:1"' };
const STEP = { iteration: 1 };

/** A request, and its status without the header `X-Confman-Restricted`. `NS` stands for the namespace. */
type Probe = readonly [status: number, query?: string, body?: object | undefined, headers?: Readonly<Record<string, string>>];

const conflicting = { operations: [put('password', 'x', { ifMatch: '1:1' })] };
const PROBES: Readonly<Record<string, readonly Probe[]>> = {
  getEntry: [[403], [403, 'revision=1'], [404, 'revision=9'], [403, '', undefined, { accept: 'text/plain' }], [403, 'node=n2']],
  listEntries: [[403], [403, 'consistency=linearizable'], [200, 'values=false'], [200, 'prefix=host']],
  getResolved: [[403], [403, 'consistency=linearizable']],
  entryHistory: [[403]],
  searchEntries: [[403], [200, 'search=pass'], [200, 'search=hunter'], [200, 'values=false']],
  compareNamespaces: [[200, 'namespace=NS&previews=true']],
  putEntry: [
    [412, '', { value: 'x' }, STALE],
    [412, 'dryRun=true', { value: 'x' }, STALE],
  ],
  deleteEntry: [[412, '', undefined, STALE]],
  writeBatch: [
    [412, '', conflicting],
    [412, 'dryRun=true', conflicting],
  ],
  restoreEntry: [[403, '', { revision: 1 }]],
  purgeRevisions: [[200, 'dryRun=true', { revisions: [1] }]],
  listReaders: [[200, 'namespace=NS&key=password']],
  putPolicy: [
    [200, 'dryRun=true', { restricted: ['**password'] }],
    [403, '', { restricted: ['**password'], schemas: [{ keys: '**', schema: { maxLength: 1 } }] }],
    [403, '', {}],
  ],
  deletePolicy: [[403], [403, 'dryRun=true']],
  getChangeRequest: [[403]],
  createChangeRequest: [[201, '', { title: 'Delete', operations: [{ op: 'delete', key: 'password' }] }]],
  editChangeRequest: [[409, '', { ...STEP, title: 'Other' }]],
  publishChangeRequest: [[200, '', STEP]],
  supersedeChangeRequest: [[403, '', { ...STEP, reason: 'Later' }]],
  revertChangeRequest: [[403, '', STEP]],
  getRollout: [[404]],
  planUndo: [[200, '', { toJSON: () => ({ namespace: shop.name, to: since }) }]],
  getReach: [[200, '', {}]],
  compareStops: [[200, '', { operations: [put('password', 'x')] }]],
  backup: [[403]],
  confirmBackup: [[403]],
  ...Object.fromEntries(
    `listDeleted listNamespaces getNamespace listAudit listNamespaceAudit listTimeline checkSchemas listChangeRequests listAllChangeRequests
    listInherited listFingerprints listStops previewRollout getPolicy historyPolicy listPolicies`
      .split(/\s+/)
      .map((id) => [id, [[200] as const]]),
  ),
};

const STREAMS: Readonly<Record<string, readonly [query: string, last: string]>> = {
  watch: ['values=true', 'compacted'],
  events: ['topics=changes,audit', 'change'],
};

/** Routes that read no entries and no proposed changes. */
const WITHOUT_VALUES = `putNamespace deleteNamespace reportReader requestPermit getRestarts recordStops liftStops agreeWithStops
  reviewChangeRequest dismissReview commentOnChangeRequest controlRollout acknowledgeEmergency
  closeChangeRequest reopenChangeRequest cancelAutoPublish
  getClusterPolicy putClusterPolicy deleteClusterPolicy historyClusterPolicy
  listAccessRules accessRuleHistory getAccessRule putAccessRule deleteAccessRule tryAccess
  listWebhooks getWebhook getWebhookPayload putWebhook deleteWebhook rotateWebhookSecret testWebhook
  listKeys createKey recoverKey revokeKey listOwnKeys createOwnKey revokeOwnKey
  whoAmI signIn createSignInLink signOut startSignIn finishSignIn signInWithPassword checkInvitation
  listPeople endSessions listUsers inviteUser resetUser removeUser removeAccess updateUser revokeInvitation listLeftovers changePassword
  clusterStatus transferLeader replicaJournal openapi labState setLab health readiness readability metrics addMember setMemberRole removeMember join
  finalizeUpgrade encryptionStatus activateEncryptionKey redactText
  readRegistry placement createGroup deleteGroup putRoute deleteRoute movePartitions rebalance abortMove`.split(/\s+/);

const routes = routeTable(true);
const make = reviewFixture();
let shop: TestNamespace;
/** The strongest caller without the permission: an administrator of the namespace. */
let key: string;
let since: string;

beforeAll(async () => {
  shop = await make({ restricted: ['**password'] });
  const { api } = shop.fixture;
  key = String((await api.post('/api/v1/keys', { name: 'owner', role: 'admin', scope: ['shop'] })).json['secret']);
  since = (await api.put(`${shop.path}/config/host`, { value: 'db' })).version;
  for (const name of ['password', 'Old-PASSWORD']) await api.put(`${shop.path}/config/${name}`, { value: MARKER });
  await api.delete(`${shop.path}/config/Old-PASSWORD`);
  await shop.propose('ann', [put('password', `${MARKER}-2`)]);
  await shop.act('ann', '1/publish');
});

test('every route is listed', () => {
  expect([...Object.keys(PROBES), ...Object.keys(STREAMS), ...WITHOUT_VALUES].toSorted()).toEqual(routes.map(({ id }) => id).toSorted());
});

test.each(routes.filter(({ id }) => id in PROBES))('$id sends no restricted value', async ({ id, method, path }) => {
  const { api } = shop.fixture;
  for (const [status, query = '', body, headers] of PROBES[id] ?? []) {
    const url = `${path}?${query}`
      .replace(/:namespace|NS/, encodeURIComponent(shop.name))
      .replace(':key', 'password')
      .replace(':number', '1');
    const hasValues = method === 'GET' && status === 403;
    // The administrator's read fills the cache, and shows that the request would find the value.
    const permitted = method === 'GET' || status === 412 ? (await api.send(method, url, { body, headers })).text : '';
    expect(permitted.includes(MARKER), url).toBe(hasValues);
    const plain = await api.send(method, url, { key, body, headers });
    const omitting = await api.send(method, url, { key, body, headers: { ...headers, 'x-confman-restricted': 'omit' } });
    expect([plain.status, omitting.status], `${url} ${plain.text}`).toEqual([status, hasValues ? 200 : status]);
    expect(plain.text + omitting.text, url).not.toContain(MARKER);
    expect(!hasValues || omitting.text.includes('"restricted":true'), url).toBe(true);
  }
});

test.each(['env', 'properties', 'yaml', 'json', 'json&plain=true'])(
  'resolved as %s omits a value that another caller has just revealed',
  async (format) => {
    const url = `${shop.path}/resolved?format=${format}`;
    expect((await shop.fixture.api.get(url)).text).toContain(MARKER);
    expect((await shop.fixture.api.get(url, { key, headers: { 'if-none-match': '*' } })).status).toBe(403);
    const { text } = await shop.fixture.api.get(url, { key, headers: { 'x-confman-restricted': 'omit' } });
    expect([text.includes('host'), text.includes(MARKER)]).toEqual([true, false]);
  },
);

test.each(Object.entries(STREAMS))('the stream %s sends no restricted value', async (id, [query, last]) => {
  const stream = await EventReader.open(`${shop.fixture.urls[0]}/api/v1/${id}?${query}`, { 'x-api-key': key, 'last-event-id': since });
  const seen: unknown[] = [];
  const end = await stream.next((event) => seen.push(event) > 0 && event.event === last);
  stream.close();
  expect(end).not.toBeNull();
  expect(JSON.stringify(seen)).not.toContain(MARKER);
});

test('the Consul protocol refuses values, and lists keys', async () => {
  const statuses = async (as: { readonly key: string }): Promise<readonly number[]> => {
    const reads = ['password', 'password?raw', 'password?index=1', '?recurse', '?keys'].map(async (rest) =>
      fetch(`${shop.fixture.urls[0]}/v1/kv/${shop.name}/${rest}`, { headers: { 'x-consul-token': as.key } }),
    );
    const transactions = ['get', 'get-tree', 'get-or-empty'].map(async (Verb) =>
      fetch(`${shop.fixture.urls[0]}/v1/txn`, {
        method: 'PUT',
        headers: { 'x-consul-token': as.key },
        body: JSON.stringify([{ KV: { Verb, Key: `${shop.name}/password` } }]),
      }),
    );
    return (await Promise.all([...reads, ...transactions])).map(({ status }) => status);
  };
  expect(await statuses({ key })).toEqual([403, 403, 403, 403, 200, 403, 403, 403]);
  expect(new Set(await statuses(shop.as('root')))).toEqual(new Set([200]));
});
