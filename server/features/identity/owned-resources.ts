/** Lists what a user has created that outlives their removal. For cluster administrators. */
import { AccessRule } from '../../../lib/contract/schemas/people.ts';
import type { Leftover, Leftovers } from '../../../lib/contract/schemas/users.ts';
import { ruleEffect } from '../../../lib/contract/rule-changes.ts';
import { LOCAL_ISSUER } from '../../../lib/contract/users.ts';
import { namedUsers } from '../../auth/access-rules.ts';
import { removedUserOf } from '../../auth/rule-table.ts';
import { isBackupOnly } from '../../auth/secret.ts';
import type { DocumentRow, RequestRow } from '../../state/types.ts';
import { linearizable } from '../../services/routing/linearizable.ts';
import { CLUSTER_GROUP } from '../../services/routing/placement.ts';
import type { Call, ReadResult } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError, asServiceError } from '../../services/errors.ts';
import { requireCluster } from '../../services/guards.ts';
import { fanOut } from '../../services/lists/fan-out.ts';
import { isKnownPaused } from '../webhooks/storage.ts';
import { localUserId, userStateOf } from './local-users.ts';
import { groupBy } from '../../../lib/kernel/group-by.ts';

/** Maximum number of unfinished change requests that are searched in each group. */
const REQUESTS_MAX = 10_000;

/** Returns the usable API keys that `creatorIds` have created, and adds the ids of all their keys to it, since keys create keys. */
function keysOf({ engine, sources }: Services, creatorIds: Set<string>, name: string | undefined, callerKeyId: string): Leftover[] {
  const creatorByKey = new Map(engine.read(CLUSTER_GROUP, { type: 'keyCreators' }).data.map(({ keyId, creatorId }) => [keyId, creatorId]));
  const keysByCreator = groupBy(creatorByKey.keys(), (keyId) => creatorByKey.get(keyId));
  // The iteration of a set also visits what is added meanwhile.
  for (const creatorId of creatorIds) for (const keyId of keysByCreator.get(creatorId) ?? []) creatorIds.add(keyId);
  return engine
    .read(CLUSTER_GROUP, { type: 'keys', rowsMax: creatorByKey.size, after: null })
    .data.rows.filter((key) => key.person === null && key.revokedAt === null)
    .filter(({ expiresAt }) => expiresAt === null || Date.parse(expiresAt) > sources.wallMs())
    .filter(({ id, createdBy }) => creatorIds.has(id) || (creatorByKey.get(id) === null && createdBy === name))
    .toSorted((a, b) => a.createdAt.localeCompare(b.createdAt))
    .map((key) => {
      const isCertain = creatorIds.has(key.id);
      const origin = `created by ${isCertain ? '' : 'somebody named '}${key.createdBy}${key.id === callerKeyId ? ', which you are using' : ''}`;
      const rights = isBackupOnly(key)
        ? 'backup-only'
        : `${key.role}, ${key.scope?.join(', ') ?? 'all namespaces'}${key.reveal === true ? ', may reveal' : ''}`;
      return {
        kind: 'key',
        id: key.id,
        text: `API key ${key.name} (${rights}), ${key.id}, ${origin}`,
        revocable: isCertain && key.id !== callerKeyId,
      };
    });
}

function invitationsOf({ engine, sources }: Services, creatorIds: ReadonlySet<string>): Leftover[] {
  return engine
    .read(CLUSTER_GROUP, { type: 'localUsers' })
    .data.filter((user) => userStateOf(user, sources.wallMs()) === 'invited' && (user.invitedBy === null || creatorIds.has(user.invitedBy)))
    .map(({ username, invitedBy }) => {
      const text = `pending invitation of ${username}${invitedBy === null ? ', whose sender is not known' : ''}`;
      return { kind: 'invitation', id: username, text, revocable: invitedBy !== null };
    });
}

/** Rules that are still in use are only listed: those saved for others, and those of an account that exists. */
function documentsOf({ engine }: Services, creatorIds: ReadonlySet<string>, person: string): Leftover[] {
  const hasAccount = engine.read(CLUSTER_GROUP, { type: 'localUser', person }).data !== null;
  const rules = engine.read(CLUSTER_GROUP, { type: 'documents', kind: 'access-rule' }).data.rows.flatMap((row): Leftover[] => {
    const rule = AccessRule.parse(JSON.parse(row.content ?? 'null'));
    const namesUser = namedUsers(rule).some((username) => localUserId(username) === person);
    const revocable = namesUser && (!hasAccount || removedUserOf(engine, rule, row) !== undefined);
    const text = `access rule ${row.name}, ${namesUser ? 'which names the user' : 'last saved by the user'}: ${ruleEffect(rule)}`;
    return namesUser || creatorIds.has(row.actorId) ? [{ kind: 'rule', id: row.name, text, revocable }] : [];
  });
  const webhooks = engine.read(CLUSTER_GROUP, { type: 'documents', kind: 'webhook' }).data.rows.filter(({ name, revision }) => {
    const query = { type: 'documentHistory', kind: 'webhook', name, beforeRevision: null, rowsMax: revision } as const;
    const { rows } = engine.read(CLUSTER_GROUP, query).data;
    const deletion = rows.findIndex(({ content }) => content === null);
    return rows.slice(0, deletion === -1 ? undefined : deletion).some(({ actorId }) => creatorIds.has(actorId));
  });
  const webhookLeftover = (row: DocumentRow): Leftover => {
    const revocable = !isKnownPaused(engine, row);
    return {
      kind: 'webhook',
      id: row.name,
      text: `${revocable ? '' : 'paused '}webhook ${row.name}, created or changed by the user`,
      revocable,
    };
  };
  return [...rules, ...webhooks.map(webhookLeftover)];
}

function requestLeftover({ namespace, number, state, whenApproved }: RequestRow): Leftover {
  const autoPublishText = whenApproved === null ? '' : ', set to publish when approved';
  const text = state === 'draft' ? `draft #${number} in ${namespace}` : `open change request #${number} in ${namespace}${autoPublishText}`;
  return { kind: 'request', id: String(number), namespace, text, revocable: state === 'open' };
}

async function requestsOf(services: Services, call: Call, person: string): Promise<Leftovers> {
  const query = { type: 'changeRequests', namespace: null, scope: null, among: 'active', before: null, rowsMax: REQUESTS_MAX } as const;
  try {
    const parts = await fanOut<'changeRequests'>(services, call, () => query);
    const rows = parts.flatMap(({ data }) => data.rows).filter(({ state }) => state !== 'published');
    const items = rows.filter(({ author, whenApproved }) => author.id === person || whenApproved?.id === person).map(requestLeftover);
    return { items, complete: parts.every(({ data }) => !data.more) };
  } catch (error) {
    // An unavailable group must not hide the credentials.
    if (asServiceError(error) === null) throw error;
    return { items: [], complete: false };
  }
}

/** @param id of a user, who need not be removed */
export async function listOwnedResources(services: Services, call: Call, id: string): Promise<ReadResult<Leftovers>> {
  requireCluster(call.principal);
  const read = await services.reads.readCluster({ type: 'person', id }, linearizable(call));
  const creatorIds = new Set([id]);
  const keys = keysOf(services, creatorIds, read.data?.name, call.principal.keyId);
  const items = [...keys, ...(read.data === null ? [] : invitationsOf(services, creatorIds)), ...documentsOf(services, creatorIds, id)];
  const requests = await requestsOf(services, linearizable(call), id);
  return { ...read, rendered: undefined, data: { ...requests, items: [...items, ...requests.items] } };
}

/** @param user a username, or the id of any user */
export async function findOwnedResources(services: Services, call: Call, user: string): Promise<ReadResult<Leftovers>> {
  requireCluster(call.principal);
  const { engine, reads } = services;
  if ((await reads.readCluster({ type: 'person', id: user }, linearizable(call))).data !== null)
    return listOwnedResources(services, call, user);
  const id = localUserId(user);
  const traces = [
    { type: 'person', id },
    { type: 'localUser', person: id },
    { type: 'userRemoval', issuer: LOCAL_ISSUER, subject: user },
  ] as const;
  if (traces.some((query) => engine.read(CLUSTER_GROUP, query).data !== null)) return listOwnedResources(services, call, id);
  throw new ServiceError('person-not-found', `there never was a user ${user}: give a username, or an id from the list of users`);
}
