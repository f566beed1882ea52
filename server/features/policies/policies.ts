/** Policies of paths. A policy applies to a namespace and everything below it, in whatever group that is. */
import { type PolicyContent, policyPaths } from '../../../lib/contract/policy.ts';
import { finding, findingLine, findingsOf } from '../../../lib/contract/policy-findings.ts';
import type {
  PolicyAnswer,
  PolicyChange,
  PolicyFinding,
  PolicyHistory,
  PolicyRevision,
  PutPolicyRequest,
} from '../../../lib/contract/schemas/policies.ts';
import { formatVersion } from '../../../lib/contract/token.ts';
import type { DocumentRow, RequestRow } from '../../state/types.ts';
import { linearizable } from '../../services/routing/linearizable.ts';
import { CLUSTER_GROUP } from '../../services/routing/placement.ts';
import { timeOf } from '../../services/rows.ts';
import type { Call, ReadResult, WriteCall, WriteResult } from '../../services/call.ts';
import { approverShortage, checkApprovers, countApprovers } from '../change-requests/review-policy.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError, invalidField } from '../../services/errors.ts';
import { requireCluster, requireNamespace, requireRight } from '../../services/guards.ts';
import { lintSchemas } from '../schemas/policy-schemas.ts';
import { changeDocument, readChange, readDocument } from '../../services/rules/documents.ts';
import { displacedPlans } from './displaced-plans.ts';
import { effectOf } from './effect.ts';
import { checkMetrics, displacedMetrics } from '../rollouts/metrics/check-policy.ts';
import { type PolicyEdit, newlyShared, weakeningsOf } from './weakened.ts';
import { cancelAutoPublish, releasedRequests } from './cancel-auto-publish.ts';
import { rulesInForce } from '../../../lib/contract/in-force.ts';
import { checkDelegations } from '../inheritance/delegation.ts';
import { policiesAfter, requireValidLinks } from '../inheritance/link-rules.ts';
import { recheckLinks } from '../inheritance/recheck.ts';
import { type RelinkResult, createEmptyLayer, planRelink, requireConsent } from '../inheritance/relink.ts';
import { type LinkRemoval, removeLinks, describeLinkRemovals, planLinkRemovals } from '../inheritance/unshare.ts';
import type { RolloutServices } from '../rollouts/runtime.ts';
import { requireMayChange } from '../restricted/policy.ts';
import { append } from '../../../lib/kernel/append.ts';
import { joinTruncated } from '../../../lib/kernel/truncate.ts';
import { jsonData } from '../../../lib/values/json-data.ts';
import { weakenedHeadline } from '../../../lib/contract/text-v06.ts';
import { commandsField, textOf } from '../../../lib/contract/sentence.ts';

const KIND = 'policy';

/** Checks the caller's right to a path. The empty path stands for the cluster, whose policy may name any namespace. */
function requirePathRight(call: Call, right: 'read' | 'admin', path: string): void {
  if (path !== '') return requireNamespace(call.principal, right, path);
  if (right === 'admin') return requireCluster(call.principal);
  requireRight(call.principal, right);
  if (call.principal.scope === null) return;
  throw new ServiceError('forbidden', 'the policy of the cluster may name any namespace: ask for the one of a namespace that you may read');
}

export function revisionOf(row: DocumentRow): PolicyRevision {
  return {
    path: row.name,
    revision: row.revision,
    policy: row.content === null ? null : (jsonData(row.content) as PolicyRevision['policy']),
    version: formatVersion(CLUSTER_GROUP, row.position),
    author: row.actor,
    message: row.message,
    time: timeOf(row.timeMs),
  };
}

/** The policy of a path, and the rules that result there from all policies above it. */
export async function getPolicy(services: Services, call: Call, path: string): Promise<ReadResult<PolicyAnswer>> {
  requirePathRight(call, 'read', path);
  const read = await readDocument(services, call, KIND, path);
  const { document } = read.data;
  const own = document === null || document.content === null ? null : revisionOf(document);
  // This loads the policies that the read has waited for.
  services.rules.epoch();
  return { ...read, data: { path, own, inForce: rulesInForce(path, services.rules.policyOf) } };
}

export async function policyHistory(
  services: Services,
  call: Call,
  { path, limit, cursor }: { readonly path: string; readonly limit: number; readonly cursor: string | null },
): Promise<ReadResult<PolicyHistory>> {
  requirePathRight(call, 'read', path);
  if (cursor !== null && !/^[1-9]\d{0,14}$/.test(cursor))
    throw new ServiceError('invalid-cursor', 'this cursor does not belong to this list');
  const beforeRevision = cursor === null ? null : Number(cursor);
  const read = await services.reads.readCluster({ type: 'documentHistory', kind: KIND, name: path, beforeRevision, rowsMax: limit }, call);
  const { rows, more } = read.data;
  const last = rows.at(-1);
  return { ...read, data: { items: rows.map(revisionOf), nextCursor: more && last !== undefined ? String(last.revision) : null } };
}

const hasRestrictions = (policy: PolicyContent | null): boolean => (policy?.restricted ?? []).length > 0;
const isLinking = (policy: PolicyContent | null): boolean => policy?.inherits !== undefined || policy?.sharedWith !== undefined;

interface ContentCheck {
  readonly warnings: readonly PolicyFinding[];
  /** How many users could approve, and why that is too few. */
  readonly approvers?: number | undefined;
  readonly shortage: string | null;
}

/** Checks the schemas and metrics of a policy, and counts its approvers. */
async function validateContent(services: RolloutServices, call: Call, { path, body }: PutPolicyInput): Promise<ContentCheck> {
  const { schemas = [], review } = body ?? {};
  const ignored = findingsOf('schema-keyword-ignored', await lintSchemas(services, path, schemas));
  const warnings = [...ignored, ...(await checkMetrics(services, call, path, body ?? {}))];
  if (review === undefined) return { warnings, shortage: null };
  const approvers = await countApprovers(services, call, path, review);
  const shortage = approverShortage(review, approvers);
  return { warnings: shortage === null ? warnings : [...warnings, finding('approver-shortage', shortage)], approvers, shortage };
}

function checkRevision(path: string, current: DocumentRow | null, expected: number | null): void {
  if (expected === null || expected === (current?.revision ?? 0)) return;
  const where = path === '' ? 'the cluster' : path;
  if (expected === 0) throw new ServiceError('version-conflict', `${where} has a policy already, at revision ${current?.revision}`);
  const actualText = current === null ? `${where} has no policy` : `the policy of ${where} is at revision ${current.revision}`;
  throw new ServiceError('version-conflict', `${actualText}, not ${expected}: read it again, and change what is there now`);
}

function checkExcept(path: string, pointer: string, except: readonly string[] = []): void {
  const outside = except.find((one) => !policyPaths(one).includes(path) || one === path);
  if (outside === undefined) return;
  throw invalidField(`${pointer}/${except.indexOf(outside)}`, `${outside} is not below ${path}`);
}

export interface PutPolicyInput {
  readonly path: string;
  /** New content of the policy; null deletes it. */
  readonly body: PutPolicyRequest | null;
  /** Revision that the policy must have; 0 if it must not exist, null for no condition. */
  readonly expected: number | null;
  /** Whether the caller accepts that too few users could approve. */
  readonly confirmed: boolean;
  /** Reason for a change of links that alters values without review. */
  readonly emergency: string | null;
  /** Whether to remove the links of consumers with which the namespace is no longer shared. */
  readonly unlink: boolean;
}

function validateEdit(
  services: Services,
  call: Call,
  shortage: string | null,
  input: PutPolicyInput,
  current: DocumentRow | null,
): PolicyEdit {
  const { path, body, expected } = input;
  checkRevision(path, current, expected);
  const before = current === null ? {} : (jsonData(current.content ?? '{}') as PolicyContent);
  if (body === null) {
    if (current === null) throw new ServiceError('document-not-found', `${path === '' ? 'the cluster' : path} has no policy`);
    requireMayChange(services, call, path, before, {});
    requireValidLinks(services, call, { path, after: {} }, input.unlink);
    return { path, before, after: {} };
  }
  const { message: _message, ...content } = body;
  checkExcept(path, '/except', content.except);
  checkExcept(path, '/review/except', content.review?.except);
  if (content.review !== undefined) checkApprovers(services, content.review);
  const [oldReview, newReview] = [before, content].map(({ review }) => JSON.stringify({ ...review, except: undefined }));
  if (shortage !== null && !input.confirmed && oldReview !== newReview)
    throw new ServiceError(
      'confirmation-needed',
      `${shortage}: add users (a user counts after the first sign-in), or save it anyway with ?confirm=true`,
      { confirm: 'true' },
    );
  requireMayChange(services, call, path, before, content);
  requireValidLinks(services, call, { path, after: content }, input.unlink);
  return { path, before, after: content };
}

/** What an edit weakens in other policies than its own. */
function indirectEffects(services: RolloutServices, call: Call, edit: PolicyEdit): readonly PolicyFinding[] {
  const { weaker, warnings } = checkDelegations(services, call, edit);
  const policyOf = policiesAfter(services, edit);
  const displaced = [...displacedPlans(services, edit.path, policyOf), ...displacedMetrics(services, edit.path, policyOf)];
  return [
    ...findingsOf('delegation-added', weaker),
    ...findingsOf('plan-displaced', displaced),
    ...findingsOf('delegation-kept', warnings),
  ];
}

function findingFields(findings: readonly PolicyFinding[]): { weaker: string[]; warnings: string[]; findings: PolicyFinding[] } {
  const linesOf = (weakens: boolean): string[] => findings.filter((one) => one.weakens === weakens).map(findingLine);
  return { weaker: linesOf(true), warnings: linesOf(false), findings: [...findings] };
}

/** Changes or deletes the policy of a path. */
export async function putPolicy(services: RolloutServices, call: WriteCall, input: PutPolicyInput): Promise<WriteResult<PolicyChange>> {
  const { path, body } = input;
  requirePathRight(call, 'admin', path);
  const { warnings, approvers, shortage } = await validateContent(services, call, input);
  let edit: PolicyEdit = { path, before: {}, after: {} };
  let relinked: RelinkResult = { warnings: [] };
  let indirect: readonly PolicyFinding[] = [];
  const stoppedRequests: RequestRow[] = [];
  const removals: LinkRemoval[] = [];
  const written = await changeDocument(services, call, { kind: KIND, name: path }, async (current) => {
    edit = validateEdit(services, call, shortage, input, current);
    indirect = indirectEffects(services, call, edit);
    relinked = await planRelink(services, call, edit);
    requireConsent(call, path, relinked, input.emergency);
    const plannedRemovals = input.unlink ? await planLinkRemovals(services, call, edit) : [];
    if (plannedRemovals.length > 0) {
      await removeLinks(services, call, path, plannedRemovals, input.emergency);
      removals.push(...plannedRemovals);
      return null;
    }
    for (const namespace of relinked.absent ?? []) await createEmptyLayer(services, call, namespace);
    const released = await releasedRequests(services, call, edit);
    await cancelAutoPublish(services, call, path, released);
    append(stoppedRequests, released);
    const content = body === null ? null : JSON.stringify(edit.after);
    const isEmergency = relinked.links?.emergency === true;
    const weakenings =
      Number(isEmergency) + [...indirect, ...weakeningsOf(path, edit.before, edit.after)].filter((one) => one.weakens).length;
    const weakens = weakenings > 0;
    const userMessage = body?.message ?? '';
    const shared = newlyShared(edit.before, edit.after);
    const sharedWith = weakenings > shared.length ? null : joinTruncated(shared, 1);
    const headline = isEmergency ? `Emergency: ${input.emergency}` : weakens ? weakenedHeadline(sharedWith, userMessage) : '';
    const message = [headline, userMessage].filter((part) => part !== '').join('\n');
    // Like a restriction, a link has to be known to a node before it serves what was written afterwards.
    return { content, message, weakens, sharing: sharedWith !== null, restricts: hasRestrictions(body) || isLinking(body) || undefined };
  });
  const { revision, pending } = written.data;
  if (written.replayed) {
    const { before, after } = await readChange(services, call, { kind: KIND, name: path }, revision);
    edit = { path, before: jsonData(before?.content ?? '{}') as PolicyContent, after: jsonData(after?.content ?? '{}') as PolicyContent };
  }
  const version = formatVersion(CLUSTER_GROUP, written.position);
  const recheckWarnings = await recheckLinks(services, call, edit);
  // A lagging replica would report incomplete matches as complete, so read linearizably. The exception is a group that has not confirmed
  // the change, since it may have no leader.
  const effect = await effectOf(services, pending.length === 0 ? linearizable(call) : call, edit, stoppedRequests, false);
  const { unlinked, weaker } = describeLinkRemovals(call, path, removals);
  const ofLinks = findingsOf('link-affected', [...new Set([...relinked.warnings, ...recheckWarnings.map(textOf)])]);
  const data = { path, revision, dryRun: false, pending: [...pending], version, approvers, links: relinked.links, unlinked, ...effect };
  return {
    ...written,
    data: {
      ...data,
      ...findingFields([...warnings, ...ofLinks, ...effect.findings, ...indirect, ...findingsOf('unlinked', weaker)]),
      ...commandsField(recheckWarnings),
    },
  };
}

export async function dryRunPolicy(services: RolloutServices, call: WriteCall, input: PutPolicyInput): Promise<ReadResult<PolicyChange>> {
  const { path } = input;
  requirePathRight(call, 'admin', path);
  await services.lag.forwardIfBehind(call);
  const { warnings, approvers } = await validateContent(services, call, input);
  const read = await readDocument(services, call, KIND, path);
  const { document } = read.data;
  const edit = validateEdit(services, call, null, input, document?.content === null ? null : document);
  const indirect = indirectEffects(services, call, edit);
  const { links, warnings: linkWarnings } = await planRelink(services, call, edit);
  const { unlinked, weaker } = describeLinkRemovals(call, path, await planLinkRemovals(services, call, edit));
  const effect = await effectOf(services, call, edit, await releasedRequests(services, call, edit), true);
  const data = {
    path,
    revision: (document?.revision ?? 0) + 1,
    dryRun: true,
    pending: [],
    version: null,
    approvers,
    links,
    unlinked,
    ...effect,
  };
  const ofLinks = findingsOf('link-affected', linkWarnings);
  return {
    ...read,
    data: { ...data, ...findingFields([...warnings, ...ofLinks, ...effect.findings, ...indirect, ...findingsOf('unlinked', weaker)]) },
  };
}
