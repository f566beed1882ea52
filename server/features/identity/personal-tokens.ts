/**
 * API keys that people create for themselves, for use on the command line. Such a key acts as its person and never has more rights than
 * they have.
 */
import type { ApiKeyList, CreateKeyAnswer, CreateOwnKeyRequest, RevokeKeyAnswer } from '../../../lib/contract/schemas/access.ts';
import { type Grant, limitGrants } from '../../auth/principal.ts';
import type { Call, ReadResult, WriteCall, WriteResult } from '../../services/call.ts';
import { linearizable } from '../../services/routing/linearizable.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError, invalidField } from '../../services/errors.ts';
import { describeKey, makeKey, revokeAndPropagate } from './api-keys.ts';

/** More keys than a cluster has, so that one query returns all of them. */
const KEYS_MAX = 10_000;

function ownerOf({ principal }: Call): string {
  if (principal.by !== undefined) return principal.keyId;
  throw new ServiceError('forbidden', 'only users have personal access tokens: sign in with SSO or a password');
}

/** A token may not manage tokens, or it could outgrow its own role, scope and expiry. Nor may a session that began with one. */
function sessionOwnerOf(call: Call): string {
  const { by } = call.principal;
  if (by === undefined || 'signedInIndex' in by) return ownerOf(call);
  throw new ServiceError(
    'forbidden',
    'a personal access token cannot create or revoke tokens: sign in to the console with SSO or a password',
  );
}

export async function listOwnKeys(services: Services, call: Call): Promise<ReadResult<ApiKeyList>> {
  const person = ownerOf(call);
  const read = await services.reads.readCluster({ type: 'keys', rowsMax: KEYS_MAX, after: null }, call, 'scan');
  return {
    ...read,
    data: { items: read.data.rows.filter((row) => row.person === person).map((row) => describeKey(services, row)), nextCursor: null },
  };
}

/** A token is limited by its owner's permissions at each use. This refuses one that names what it could not reach even now. */
function requireWithinGrants(grants: readonly Grant[], token: Grant): void {
  const unreachable = token.scope?.find((pattern) => limitGrants(grants, { ...token, scope: [pattern] }).length === 0);
  if (unreachable !== undefined) throw invalidField('/scope', `you have no access to ${unreachable}, so your token cannot have any`);
  const revealed = new Set(limitGrants(grants, token).flatMap(({ revealSources = [] }) => revealSources));
  const denied = token.revealSources?.find((source) => !revealed.has(source));
  if (denied !== undefined)
    throw invalidField('/revealSources', `you may not reveal the values of ${denied}, so your token may not either`);
}

export async function createOwnKey(services: Services, call: WriteCall, body: CreateOwnKeyRequest): Promise<WriteResult<CreateKeyAnswer>> {
  const person = sessionOwnerOf(call);
  const token = { ...body, role: body.role ?? 'admin', scope: body.scope ?? null };
  requireWithinGrants(call.principal.grants, token);
  return makeKey(services, call, token, person);
}

export async function revokeOwnKey(services: Services, call: WriteCall, id: string): Promise<WriteResult<RevokeKeyAnswer>> {
  const person = sessionOwnerOf(call);
  const { data } = await services.reads.readCluster({ type: 'keyById', id }, linearizable(call));
  if (data?.person !== person) throw new ServiceError('key-not-found', `you have no key ${id}`);
  return revokeAndPropagate(services, call, id);
}
