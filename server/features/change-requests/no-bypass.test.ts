/** No writing route gets around review or schemas. A new route fails the first test until it is entered in one of the two tables. */
import { expect, test } from 'vitest';
import { routeTable } from '../route-table.ts';
import { type TestNamespace, put, reviewFixture } from './testing/review-fixture.ts';

const reviewed = reviewFixture();

const REVIEW = 'requires review';
const UNAPPROVED = 'more approvals';
const SCHEMA = 'must be at most 100';

interface Attempt {
  readonly route: string;
  /** Method and path. A path without `/v1/` is below the namespace; `NS` and `INDEX` are replaced. */
  readonly request: string;
  readonly body?: unknown;
  /** Text of the refusal under each policy; null if the request stores no entry under review, or no value. */
  readonly review: string | null;
  readonly schema: string | null;
}

const storing = (route: string, request: string, body: unknown): Attempt => ({ route, request, body, review: REVIEW, schema: SCHEMA });
const valueless = (route: string, request: string, body?: unknown): Attempt => ({ route, request, body, review: REVIEW, schema: null });
const txn = (Verb: string): unknown => [{ KV: { Verb, Key: 'NS/pool', Value: btoa('500'), Index: 'INDEX' } }];
const operations = [put('pool', '500')];

const ATTEMPTS: readonly Attempt[] = [
  ...['', '?dryRun=true'].flatMap((query) => [
    storing('putEntry', `PUT /config/pool${query}`, { value: '500' }),
    storing('writeBatch', `POST /batch${query}`, { operations }),
  ]),
  storing('restoreEntry', 'POST /config/pool/restore', { revision: 1 }),
  valueless('writeBatch', 'POST /batch', { operations: [{ op: 'describe', key: 'pool', description: 'd' }] }),
  valueless('deleteEntry', 'DELETE /config/pool'),
  valueless('deleteNamespace', 'DELETE '),
  { ...storing('createChangeRequest', 'POST /change-requests', { title: 't', operations }), review: null },
  { ...storing('revertChangeRequest', 'POST /change-requests/1/revert', {}), review: null },
  { ...storing('publishChangeRequest', 'POST /change-requests/2/publish', { iteration: 1 }), review: UNAPPROVED },
  { ...storing('publishChangeRequest', 'POST /change-requests/2/publish', { iteration: 1, whenApproved: true }), review: null },
  { ...storing('publishChangeRequest', 'POST /change-requests/2/publish', { iteration: 1, emergency: 'now' }), review: 'does not allow' },
  { ...storing('editChangeRequest', 'POST /change-requests/2/edits', { iteration: 1, operations }), review: null },
  ...['', '?cas=INDEX'].map((query) => storing('consul', `PUT /v1/kv/NS/pool${query}`, 500)),
  ...['pool', 'pool?cas=INDEX', '?recurse'].map((rest) => valueless('consul', `DELETE /v1/kv/NS/${rest}`)),
  ...['set', 'cas'].map((verb) => storing('consul', 'PUT /v1/txn', txn(verb))),
  ...['delete', 'delete-cas', 'delete-tree'].map((verb) => valueless('consul', 'PUT /v1/txn', txn(verb))),
];

/** A required rollout refuses what review refuses, and `whenApproved` without a plan. */
function rolloutRefusal({ route, review }: Pick<Attempt, 'route' | 'review'>): string | null {
  return review === REVIEW || (route === 'publishChangeRequest' && review !== 'does not allow') ? 'requires a staged rollout' : review;
}

/** Routes that neither change an entry nor take a value for one. */
const WITHOUT_ENTRIES = `
  requestPermit getReach planUndo compareStops recordStops liftStops agreeWithStops
  putNamespace putPolicy deletePolicy putClusterPolicy deleteClusterPolicy reportReader controlRollout supersedeChangeRequest
  reviewChangeRequest dismissReview commentOnChangeRequest cancelAutoPublish acknowledgeEmergency closeChangeRequest reopenChangeRequest
  putAccessRule deleteAccessRule tryAccess createKey recoverKey revokeKey signIn signOut endSessions createOwnKey revokeOwnKey
  inviteUser resetUser removeUser removeAccess updateUser revokeInvitation checkInvitation changePassword signInWithPassword createSignInLink
  putWebhook deleteWebhook rotateWebhookSecret testWebhook
  backup confirmBackup transferLeader setLab addMember setMemberRole removeMember join activateEncryptionKey purgeRevisions redactText
  finalizeUpgrade createGroup deleteGroup putRoute deleteRoute movePartitions rebalance abortMove
`;

test('every writing route is either tried here, or listed as one that changes no entry', () => {
  const writing = routeTable(true)
    .filter(({ method }) => method !== 'GET')
    .map(({ id }) => id);
  expect(new Set([...ATTEMPTS.map(({ route }) => route), ...WITHOUT_ENTRIES.trim().split(/\s+/)])).toEqual(new Set([...writing, 'consul']));
});

/** `pool` was 500 until request 1 made it 5. Request 2 would make it 500 again. */
async function prepared(): Promise<TestNamespace> {
  const n = await reviewed({});
  await n.fixture.api.put(`${n.path}/config/pool`, { value: '500', type: 'number' });
  await n.propose('root', [put('pool', '5')]);
  await n.act('root', '1/publish');
  await n.propose('root', operations);
  await n.endFirstValues();
  return n;
}

test.each([
  ['review', { review: { approvals: 1 }, emergency: false }],
  ['rollout', { rollout: { required: true }, emergency: false }],
  ['schema', { schemas: [{ keys: 'pool', schema: { type: 'integer', maximum: 100 } }] }],
] as const)('not even a cluster administrator gets around a %s policy', async (kind, policy) => {
  const n = await prepared();
  await n.setPolicy(policy);
  const send = async (method: string, path: string, body: string | null = null): Promise<Response> => {
    const headers = { authorization: `Bearer ${n.as('root').key}`, ...(body === null ? {} : { 'content-type': 'application/json' }) };
    return fetch(`${n.fixture.urls[0]}${path.startsWith('/v1/') ? '' : n.path}${path}`, { method, headers, body });
  };
  const [{ ModifyIndex }] = (await (await send('GET', `/v1/kv/${n.name}/pool`)).json()) as [{ ModifyIndex: number }];
  const fill = (text: string): string => text.replace('NS/', `${n.name}/`).replace(/"?INDEX"?/, String(ModifyIndex));
  for (const { request, body, ...refusals } of ATTEMPTS) {
    const refusal = kind === 'rollout' ? rolloutRefusal(refusals) : refusals[kind];
    if (kind === 'schema' && refusal === null) continue;
    const [method = '', path = ''] = fill(request).split(' ');
    const response = await send(method, path, body === undefined ? null : fill(JSON.stringify(body)));
    expect([response.ok, await response.text()], request).toEqual([refusal === null, expect.stringContaining(refusal ?? '"open"')]);
    expect(await n.entries(), request).toEqual(['pool=5@2']);
  }
});
