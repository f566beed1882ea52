/** `If-Match` and `If-None-Match` (RFC 9110, section 13): preconditions of writes, and conditional reads. */
import { ServiceError } from '../services/errors.ts';
import { versionPosition } from '../services/routing/version-position.ts';
import type { Call } from '../services/call.ts';
import type { Services } from '../services/context.ts';
import type { ApiRequest } from './exchange.ts';
import type { Precondition } from '../state/types.ts';

/** Entity tag of a version. The bare value is another representation and has its own tag. */
export function entityTag(version: string, isBareValue: boolean): string {
  return isBareValue ? `"${version};text"` : `"${version}"`;
}

/** Apache appends these to the entity tag of a response that it compresses. */
const CODING_SUFFIX = /-(?:gzip|br)(?="?$)/;

function invalidHeaderError(parameter: string, detail: string): ServiceError {
  return new ServiceError('invalid-parameter', `${parameter}: ${detail}`, { errors: [{ parameter, detail }] });
}

/** Condition of a write on the resource: it does not exist yet, it has this entity tag, or none. */
type WriteCondition = { readonly kind: 'absent' } | { readonly kind: 'tag'; readonly tag: string } | { readonly kind: 'none' };

/** @param example entity tag of such a resource, for the error message */
function conditionOf({ headers }: ApiRequest, example: string): WriteCondition {
  const { 'if-match': ifMatch, 'if-none-match': ifNoneMatch } = headers;
  if (ifMatch !== undefined && ifNoneMatch !== undefined)
    throw invalidHeaderError('If-None-Match', 'If-Match and If-None-Match cannot be used together');
  if (ifNoneMatch !== undefined) {
    if (ifNoneMatch.trim() !== '*') throw invalidHeaderError('If-None-Match', 'a write accepts only *: create, but do not change');
    return { kind: 'absent' };
  }
  if (ifMatch === undefined) return { kind: 'none' };
  // The tag may have the quotes of an ETag, or none, as a version in a body.
  const [, quoted, bare] = /^(?:"([^"]*)"|([^"*,\s]+))$/.exec(ifMatch.trim()) ?? [];
  const tag = quoted ?? bare;
  if (tag === undefined)
    throw invalidHeaderError('If-Match', `name one version as its ETag gave it, in double quotes, for example ${example}`);
  return { kind: 'tag', tag: tag.replace(CODING_SUFFIX, '') };
}

/** Precondition of a write on an entry or a namespace. */
export async function entryPrecondition(services: Services, call: Call, request: ApiRequest): Promise<Precondition> {
  const condition = conditionOf(request, '"5:42"');
  if (condition.kind === 'none') return {};
  if (condition.kind === 'absent') return { ifAbsent: true };
  const { tag } = condition;
  return { ifMatch: await versionPosition(services, call, tag.endsWith(';text') ? tag.slice(0, -5) : tag, { parameter: 'If-Match' }) };
}

/** Revision that a policy or access rule must have for a change; 0 if it must not exist, null for no condition. */
export function expectedRevision(request: ApiRequest): number | null {
  const condition = conditionOf(request, '"3"');
  if (condition.kind === 'none') return null;
  if (condition.kind === 'absent') return 0;
  if (!/^[1-9]\d{0,14}$/.test(condition.tag))
    throw invalidHeaderError('If-Match', 'name the revision as its ETag gave it, in double quotes, for example "3"');
  return Number(condition.tag);
}

/** Epoch that the registry must have for a change; null for no condition. */
export function expectedEpoch(request: ApiRequest): number | null {
  const condition = conditionOf(request, '"3"');
  if (condition.kind === 'none') return null;
  if (condition.kind === 'absent') throw invalidHeaderError('If-None-Match', 'the registry always exists: name its epoch in If-Match');
  if (!/^(?:0|[1-9]\d{0,14})$/.test(condition.tag)) throw invalidHeaderError('If-Match', 'name the epoch of the registry, for example "3"');
  return Number(condition.tag);
}

/** Entity tag that an existing resource must have for a change; null for no condition. */
export function expectedTag(request: ApiRequest): string | null {
  const condition = conditionOf(request, '"4f2a9c"');
  if (condition.kind === 'absent') throw invalidHeaderError('If-None-Match', 'this request creates nothing: use If-Match');
  return condition.kind === 'tag' ? condition.tag : null;
}

/** Whether `If-None-Match` of a read names this entity tag, so that the caller already has the representation. */
export function isUnchanged(ifNoneMatch: string | undefined, tag: string): boolean {
  if (ifNoneMatch === undefined) return false;
  if (ifNoneMatch === tag) return true;
  return ifNoneMatch.split(',').some((candidate) => {
    const strong = candidate.trim().replace(/^W\/(?=")/, '');
    // A digest can itself end like such a suffix.
    return strong === '*' || strong === tag || strong.replace(CODING_SUFFIX, '') === tag;
  });
}
