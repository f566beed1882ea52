/** Access rules: they grant rights to people and workloads by what an issuer claims about them. For administrators of the whole cluster. */
import {
  AccessRule,
  type AccessRuleChange,
  type AccessRuleDocument,
  type AccessRuleHistory,
  type AccessRuleList,
  type PutAccessRuleRequest,
  type TryAccessAnswer,
  type TryAccessRequest,
} from '../../../lib/contract/schemas/people.ts';
import { grantOf, widenings } from '../../../lib/contract/rule-changes.ts';
import { formatVersion } from '../../../lib/contract/token.ts';
import { type Claims, matchesRule, grantsOf, isSimilarIssuer, mismatchReason } from '../../auth/access-rules.ts';
import { type Grant, type Principal, mayAdminister } from '../../auth/principal.ts';
import { removedUserOf } from '../../auth/rule-table.ts';
import type { DocumentRow } from '../../state/types.ts';
import type { Call, ReadResult, WriteCall, WriteResult } from '../../services/call.ts';
import { checkRuleUnused } from '../change-requests/review-policy.ts';
import type { Services } from '../../services/context.ts';
import { linearizable } from '../../services/routing/linearizable.ts';
import { CLUSTER_GROUP } from '../../services/routing/placement.ts';
import { ServiceError, invalidField } from '../../services/errors.ts';
import { requireCluster } from '../../services/guards.ts';
import { timeOf } from '../../services/rows.ts';
import { changeDocument, readChange, readDocument } from '../../services/rules/documents.ts';
import { requireMayGrant } from '../../services/credential-guards.ts';
import { checkRevealSources } from './reveal-sources.ts';

const RULES_MAX = 500;
const RULES_QUERY = { type: 'documents', kind: 'access-rule' } as const;

export async function listAccessRules(services: Services, call: Call): Promise<ReadResult<AccessRuleList>> {
  requireCluster(call.principal);
  const read = await services.reads.readCluster(RULES_QUERY, call);
  return { ...read, data: { items: read.data.rows.map((row) => toDocument(services, row)) } };
}

export async function getAccessRule(services: Services, call: Call, name: string): Promise<ReadResult<AccessRuleDocument>> {
  const { data, ...read } = await listAccessRules(services, call);
  const found = data.items.find((item) => item.name === name);
  if (found === undefined) throw new ServiceError('document-not-found', `there is no access rule ${name}`);
  return { ...read, data: found };
}

export async function accessRuleHistory(
  services: Services,
  call: Call,
  { name, limit, cursor }: { readonly name: string; readonly limit: number; readonly cursor: string | null },
): Promise<ReadResult<AccessRuleHistory>> {
  requireCluster(call.principal);
  if (cursor !== null && !/^[1-9]\d{0,14}$/.test(cursor))
    throw new ServiceError('invalid-cursor', 'this cursor does not belong to this list');
  const beforeRevision = cursor === null ? null : Number(cursor);
  const read = await services.reads.readCluster(
    { type: 'documentHistory', kind: 'access-rule', name, beforeRevision, rowsMax: limit },
    call,
  );
  const items = read.data.rows.map((row) => ({ ...revisionOf(row), rule: row.content === null ? null : ruleOf(row) }));
  return { ...read, data: { items, nextCursor: read.data.more ? String(items.at(-1)?.revision) : null } };
}

/** Rejects a misspelling of a configured issuer. Unknown issuers pass, because a rule may be written before its issuer is set up. */
export function checkIssuer(issuer: string, configured: readonly string[]): void {
  const similarIssuer = configured.find((one) => isSimilarIssuer(one, issuer));
  if (similarIssuer === undefined || configured.includes(issuer)) return;
  throw invalidField('/issuer', `this rule would never match: the issuer has to be exactly "${similarIssuer}"`);
}

export interface AccessRuleInput {
  readonly name: string;
  /** New content of the rule; null deletes it. */
  readonly body: PutAccessRuleRequest | null;
  /** Revision that the rule must have; 0 if it must not exist, null for no condition. */
  readonly expected: number | null;
  /** Whether the caller accepts that they may be unable to undo the change. */
  readonly confirmed: boolean;
}

function checkRule(call: Call, rule: PutAccessRuleRequest | null): void {
  requireCluster(call.principal);
  if (rule?.manageRules === true && !mayAdminister([grantOf(rule)]))
    throw invalidField('/manageRules', 'manageRules needs the role admin in all namespaces');
  if (rule !== null) checkRevealSources(rule);
}

export async function putAccessRule(services: Services, call: WriteCall, input: AccessRuleInput): Promise<WriteResult<AccessRuleChange>> {
  const { name, body } = input;
  checkRule(call, body);
  const { message = '', ...rule } = body ?? { message: '' };
  const flags = { reveal: body?.reveal === true || undefined, manageRules: body?.manageRules === true || undefined };
  let widens: string[] = [];
  const written = await changeDocument(services, call, { kind: 'access-rule', name }, () => {
    // A rule is validated together with all others, so the change is refused and validated again if any of them changes meanwhile.
    widens = validateChange(services, call.principal, input);
    return { content: body === null ? null : JSON.stringify({ ...rule, ...flags }), message, weakens: false };
  });
  const { revision, pending } = written.data;
  const before = written.replayed ? (await readChange(services, call, { kind: 'access-rule', name }, revision)).before : null;
  if (before !== null && body !== null) widens = widenings(toDocument(services, before), body);
  return { ...written, data: { name, revision, version: formatVersion(CLUSTER_GROUP, written.position), pending: [...pending], widens } };
}

/** Validates a change like `putAccessRule`, and saves nothing. */
export async function previewAccessRule(services: Services, call: Call, input: AccessRuleInput): Promise<ReadResult<AccessRuleChange>> {
  const { name, body } = input;
  checkRule(call, body);
  const read = await readDocument(services, linearizable(call), 'access-rule', name);
  const [revision, version] = [(read.data.document?.revision ?? 0) + 1, formatVersion(CLUSTER_GROUP, read.applied)];
  const widens = validateChange(services, call.principal, input);
  return { ...read, rendered: undefined, data: { name, revision, version, pending: [], widens, dryRun: true } };
}

/** @returns the ways in which the change widens an existing rule */
function validateChange(services: Services, principal: Principal, { name, body, expected, confirmed }: AccessRuleInput): string[] {
  const rows = services.engine.read(CLUSTER_GROUP, RULES_QUERY).data.rows.map((row) => toDocument(services, row));
  const current = rows.find((row) => row.name === name);
  const revision = current?.revision ?? 0;
  if (body === null && current === undefined) throw new ServiceError('document-not-found', `there is no access rule ${name}`);
  if (expected !== null && expected !== revision)
    throw new ServiceError('version-conflict', revision === 0 ? `there is no access rule ${name}` : `${name} is at revision ${revision}`);
  if (current === undefined && rows.length >= RULES_MAX)
    throw new ServiceError('invalid-body', `a cluster has at most ${RULES_MAX} access rules`);
  if (body === null) checkRuleUnused(services, name);
  const widens = body === null || current === undefined ? [] : widenings(current, body);
  if (current === undefined || widens.length > 0) requireMayGrant(services, principal, widens[0] ?? 'the rule is new');
  const others = rows.filter((row) => row.name !== name && row.removedUser === undefined).map(({ rule }) => rule);
  if (confirmed || remainsAdmin(services, principal, body === null ? others : [...others, body])) return widens;
  throw new ServiceError(
    'confirmation-needed',
    'with this change you could no longer change access rules yourself: an administrator’s API key could. Repeat it with ?confirm=true if you mean it',
    { confirm: 'true' },
  );
}

/** Whether a caller whose rights come from rules would still administer the cluster after the change. */
function remainsAdmin({ engine }: Services, principal: Principal, rules: readonly AccessRule[]): boolean {
  const { vouched, by, keyId } = principal;
  const person = by === undefined ? null : engine.read(CLUSTER_GROUP, { type: 'person', id: keyId }).data;
  const identity = vouched ?? (person === null ? null : { issuer: person.issuer, claims: JSON.parse(person.claims) as Claims });
  return identity === null || mayAdminister(grantsOf(rules, identity.issuer, identity.claims));
}

/** Which rules match a person or workload, and the rights that follow. */
export async function tryAccess(services: Services, call: Call, body: TryAccessRequest): Promise<ReadResult<TryAccessAnswer>> {
  requireCluster(call.principal);
  const read = await services.reads.readCluster(RULES_QUERY, call);
  const { issuer, claims } = 'person' in body ? claimsOf(services, body.person) : body;
  const documents = read.data.rows.map((row) => toDocument(services, row));
  const matching = documents.filter(({ rule, removedUser }) => removedUser === undefined && matchesRule(rule, issuer, claims));
  const grants = grantsOf(
    matching.map(({ rule }) => rule),
    issuer,
    claims,
  );
  const misses = documents.flatMap(({ name, rule, removedUser }) => {
    const reason =
      mismatchReason(rule, issuer, claims) ??
      (removedUser !== undefined && rule.issuer === issuer ? `it was saved for the removed user ${removedUser}` : null);
    return reason === null ? [] : [{ rule: name, reason }];
  });
  return { ...read, data: { issuer, claims, misses, rules: matching.map(({ name }) => name), grants: grants.map(mutableGrant) } };
}

function claimsOf({ engine }: Services, id: string): { readonly issuer: string; readonly claims: Claims } {
  const person = engine.read(CLUSTER_GROUP, { type: 'person', id }).data;
  if (person === null) throw new ServiceError('person-not-found', 'nobody with this id has signed in here');
  return { issuer: person.issuer, claims: JSON.parse(person.claims) as Claims };
}

/** A grant with a mutable copy of its scope, as the contract's types require. */
export function mutableGrant({ scope, ...grant }: Grant): Omit<Grant, 'scope'> & { scope: string[] | null } {
  return { ...grant, scope: scope === null ? null : [...scope] };
}

function ruleOf({ content }: DocumentRow): AccessRule {
  return AccessRule.parse(JSON.parse(content ?? 'null'));
}

function toDocument({ engine }: Services, row: DocumentRow): AccessRuleDocument {
  const rule = ruleOf(row);
  return { ...revisionOf(row), rule, removedUser: removedUserOf(engine, rule, row) };
}

function revisionOf(row: DocumentRow): Omit<AccessRuleDocument, 'rule'> {
  const { name, revision, position, timeMs, actor, message } = row;
  return {
    name,
    revision,
    version: formatVersion(CLUSTER_GROUP, position),
    updatedAt: timeOf(timeMs),
    updatedBy: actor,
    message,
  };
}
