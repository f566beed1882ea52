/** Lists, creates and revokes API keys. Only administrators of the whole cluster may do so. */
import type { ApiKeyList, ApiKeysQuery, CreateKeyAnswer, CreateKeyRequest, RevokeKeyAnswer } from '../../../lib/contract/schemas/access.ts';
import { revealFields } from '../../../lib/contract/restricted.ts';
import { formatVersion } from '../../../lib/contract/token.ts';
import { BACKUP_SECRET_PREFIX, hashSecret, isBackupOnly, mintKeyId, mintSecret } from '../../auth/secret.ts';
import type { Call, ReadResult, WriteCall, WriteResult } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { CLUSTER_GROUP } from '../../services/routing/placement.ts';
import { decodeCursor, encodeCursor, isText, withCursorVersion } from '../../services/lists/cursor.ts';
import { ServiceError, invalidField } from '../../services/errors.ts';
import { requireCluster } from '../../services/guards.ts';
import { writeOrThrow } from '../../services/write/refusals.ts';
import { writeDeadline } from '../../services/write/write-command.ts';
import { propagateEpoch } from '../../services/rules/documents.ts';
import type { ApiKey } from '../../../lib/contract/model.ts';
import type { Claims } from '../../auth/access-rules.ts';
import { limitGrants, summaryOf } from '../../auth/principal.ts';
import type { ApiKeyRow, QueryResult } from '../../state/types.ts';
import { requireMayIssue } from '../../services/credential-guards.ts';
import { pendingNodes } from './pending-nodes.ts';
import { checkRevealSources } from './reveal-sources.ts';
import { byKeyName, searchApiKeys } from '../../../lib/contract/api-key-search.ts';

const GROUP = CLUSTER_GROUP;
const SCAN_ROWS = 1000;

/** A key as the API shows it: without its hash, and for a personal access token with its owner and effective permissions. */
export function describeKey({ engine, accessRules }: Services, { secretHash: _secretHash, person, ...key }: ApiKeyRow): ApiKey {
  if (person === null) return isBackupOnly(key) ? { ...key, backupOnly: true } : key;
  const user = engine.read(GROUP, { type: 'person', id: person }).data;
  const grants = user === null ? [] : limitGrants(accessRules.grants(user.issuer, JSON.parse(user.claims) as Claims), key);
  const sources = [...new Set(grants.flatMap(({ revealSources = [] }) => revealSources))];
  return {
    ...key,
    ...summaryOf(grants),
    reveal: grants.some(({ reveal }) => reveal === true) || undefined,
    revealSources: sources.length === 0 ? undefined : sources,
    grants,
    owner: { id: person, name: user?.name ?? key.createdBy },
  };
}

export async function listKeys(services: Services, call: Call, input: ApiKeysQuery): Promise<ReadResult<ApiKeyList>> {
  requireCluster(call.principal);
  if (input.search !== undefined || input.active !== undefined) return searchKeys(services, call, input);
  const { engine, reads } = services;
  const listKey = ['keys'];
  const cursor = input.cursor === null ? null : decodeCursor(engine, listKey, input.cursor, isText);
  const read = await reads.readCluster(
    { type: 'keys', rowsMax: input.limit, after: cursor?.position ?? null },
    withCursorVersion(call, cursor),
    'scan',
  );
  const { rows, more } = read.data;
  const last = rows.at(-1);
  const nextCursor = more && last !== undefined ? encodeCursor(services, GROUP, listKey, read.applied, last.id) : null;
  return { ...read, data: { items: rows.map((row) => describeKey(services, row)), nextCursor } };
}

function isNameAndId(value: unknown): value is readonly [string, string] {
  return Array.isArray(value) && value.length === 2 && value.every(isText);
}

/** Names have no index, so each page reads all keys. It has the version of the first read. */
async function searchKeys(services: Services, call: Call, input: ApiKeysQuery): Promise<ReadResult<ApiKeyList>> {
  const filter = { search: input.search ?? '', active: input.active === 'true' };
  const listKey = ['keys', filter.search, filter.active];
  const cursor = input.cursor === null ? null : decodeCursor(services.engine, listKey, input.cursor, isNameAndId);
  const readAfter = async (after: string | null): Promise<ReadResult<QueryResult<'keys'>>> =>
    services.reads.readCluster({ type: 'keys', rowsMax: SCAN_ROWS, after }, withCursorVersion(call, cursor), 'scan');
  const first = await readAfter(null);
  const rows = [...first.data.rows];
  for (let { data } = first; data.more;) {
    ({ data } = await readAfter(rows.at(-1)?.id ?? null));
    rows.push(...data.rows);
  }
  const { items, counts } = searchApiKeys(rows, filter, services.sources.wallMs());
  const rest = cursor === null ? items : items.filter((key) => byKeyName(key, { name: cursor.position[0], id: cursor.position[1] }) > 0);
  const last = rest.length > input.limit ? rest[input.limit - 1] : undefined;
  const nextCursor = last === undefined ? null : encodeCursor(services, GROUP, listKey, first.applied, [last.name, last.id]);
  return { ...first, data: { items: rest.slice(0, input.limit).map((row) => describeKey(services, row)), nextCursor, counts } };
}

export async function createKey(services: Services, call: WriteCall, body: CreateKeyRequest): Promise<WriteResult<CreateKeyAnswer>> {
  requireCluster(call.principal);
  requireMayIssue(services, call.principal, typeof body.expiresAt === 'string' ? Date.parse(body.expiresAt) : null);
  if (body.backupOnly !== true) return makeKey(services, call, body);
  if (body.role !== 'viewer' || Array.isArray(body.scope) || body.reveal === true) {
    const detail = 'a backup-only key has the role viewer and no scope or reveal permission: a backup contains all namespaces';
    throw invalidField('/backupOnly', detail);
  }
  return makeKey(services, call, { ...body, scope: [] });
}

/**
 * Creates an API key.
 *
 * @param person id of the person that the key acts as; absent if it stands for itself
 */
export async function makeKey(
  services: Services,
  call: WriteCall,
  body: CreateKeyRequest,
  person?: string,
): Promise<WriteResult<CreateKeyAnswer>> {
  const { sources } = services;
  const expiresAtMs = typeof body.expiresAt === 'string' ? Date.parse(body.expiresAt) : null;
  if (expiresAtMs !== null && expiresAtMs <= sources.wallMs()) {
    throw new ServiceError('invalid-body', 'the key would have expired already', {
      errors: [{ pointer: '/expiresAt', detail: 'it must lie in the future' }],
    });
  }
  checkRevealSources(body);
  const secret = mintSecret(sources.randomBytes, body.backupOnly === true ? BACKUP_SECRET_PREFIX : undefined);
  const id = mintKeyId(sources.randomBytes);
  const command = {
    type: 'create-key',
    id,
    name: body.name,
    role: body.role,
    scope: body.scope ?? null,
    expiresAtMs,
    secretHash: hashSecret(secret),
    ...revealFields(body),
    ...(person === undefined ? {} : { person }),
  } as const;
  const written = await writeOrThrow(services, call, { namespace: null, body: command, frees: false });
  const { data } = written;
  if (data.kind !== 'key') throw new TypeError(`a new key was answered with ${data.kind}`);
  const key = describeKey(services, { ...data.key, secretHash: command.secretHash, person: person ?? null });
  // The stored result has no secret, so the key of an earlier request cannot be shown again.
  return { ...written, data: { ...key, version: formatVersion(GROUP, written.position), secret: data.key.id === id ? secret : null } };
}

export async function revokeKey(services: Services, call: WriteCall, id: string): Promise<WriteResult<RevokeKeyAnswer>> {
  requireCluster(call.principal);
  return revokeAndPropagate(services, call, id);
}

/** Revokes an API key. Returns once no group accepts writes by it any more, or at the deadline. */
export async function revokeAndPropagate(services: Services, call: WriteCall, id: string): Promise<WriteResult<RevokeKeyAnswer>> {
  const deadlineMs = writeDeadline(services, call);
  const written = await writeOrThrow(services, call, { namespace: null, body: { type: 'revoke-key', id }, frees: true }, deadlineMs);
  await propagateEpoch(services, call, written.position.index, deadlineMs);
  return {
    ...written,
    data: { version: formatVersion(GROUP, written.position), id, pendingNodes: await pendingNodes(services, written.position.index) },
  };
}
