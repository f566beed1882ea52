/** Who may see and approve change requests, and what a request still needs. An instance serves one operation, by this node's current rules. */
import { actorKind } from '../../../lib/contract/names.ts';
import type { ReviewInForce, ReviewRule } from '../../../lib/contract/policy.ts';
import type { RequestSummary } from '../../../lib/contract/schemas/change-requests.ts';
import { countOf } from '../../../lib/kernel/count-of.ts';
import { type Principal, hasRightIn } from '../../auth/principal.ts';
import type { RequestHead, RequestRow } from '../../state/types.ts';
import { Accounts, type Membership } from '../../services/accounts.ts';
import type { Call } from '../../services/call.ts';
import { pendingDependencies } from './dependencies.ts';
import { EXTRA_APPROVAL_TEXT } from '../../../lib/contract/change-requests.ts';
import { policyName } from '../../services/rules/policy-names.ts';

export interface ApprovalStatus {
  readonly requirements: RequestSummary['requirements'];
  /** Ids of the users whose approvals count for at least one policy. */
  readonly counted: readonly string[];
  /** What keeps the request from being approved, as clauses of a sentence. */
  readonly missing: readonly string[];
  /** The contents of `missing` as short sentences, without the policies. */
  readonly needs: readonly string[];
}

/** @param approvers names of access rules; by default editors and administrators approve */
export function isApprover({ rules, grants }: Membership, approvers: readonly string[] | null | undefined, namespace: string): boolean {
  if (approvers === undefined || approvers === null) return hasRightIn(grants, 'write', namespace);
  return hasRightIn(grants, 'read', namespace) && approvers.some((name) => rules.includes(name));
}

/** Whether an API key or workload wrote an iteration. The user behind it is unknown, and might be one of the approvers. */
function hasUnknownWriter({ writers }: RequestHead, { trustedProposers = [] }: ReviewRule): boolean {
  return writers.some(({ id, aliases }) => actorKind(id) !== 'person' && ![id, ...aliases].some((name) => trustedProposers.includes(name)));
}

export class Approvals extends Accounts {
  /** The reviews of a request. Approvals by removed users are void, unless it was published with them. */
  reviewsOf(head: RequestHead): RequestHead['reviews'] {
    return head.reviews.filter((review) => head.state === 'published' || review.verdict !== 'approve' || !this.isRemoved(review, head));
  }

  /** Whether a publication has to wait: for approvals, for the part before, or for a request that it depends on. */
  async mustWait(call: Call, row: RequestRow): Promise<boolean> {
    return (
      row.waitsFor !== undefined ||
      this.statusOf(row).missing.length > 0 ||
      (await pendingDependencies(this.services, call, row)).length > 0
    );
  }

  /** Whether the caller is an approver under some policy of the keys. Without any, the editors of the namespace may review. */
  mayReview({ keyId, grants }: Principal, { namespace, keys }: Pick<RequestRow, 'namespace' | 'keys'>): boolean {
    if (actorKind(keyId) !== 'person') return false;
    const user = this.membershipById(keyId);
    // A personal key that its owner has limited to reading does not approve in their name.
    if (!hasRightIn(grants, hasRightIn(user.grants, 'write', namespace) ? 'write' : 'read', namespace)) return false;
    const { review } = this.services.rules.review(namespace, keys);
    return review.length === 0
      ? isApprover(user, null, namespace)
      : review.some(({ value }) => isApprover(user, value.approvers, namespace));
  }

  maySeeAny(principal: Principal, namespace: string): boolean {
    if (hasRightIn(principal.grants, 'write', namespace)) return true;
    return this.mayReview(principal, { namespace, keys: ['', ...this.services.rules.folders(namespace)] });
  }

  /** A viewer who approves only for some keys sees the requests with such a key. Most finished ones list no keys, so a review counts too. */
  maySee(principal: Principal, row: RequestRow): boolean {
    const { namespace, keys, reviews } = row;
    if (row.isPrivate && !this.isOpenedBy(principal.keyId, row)) return false;
    if (hasRightIn(principal.grants, 'write', namespace) || this.mayReview(principal, { namespace, keys: ['', ...keys] })) return true;
    return reviews.some(({ id }) => id === principal.keyId) && this.maySeeAny(principal, namespace);
  }

  /** @param review the rules to apply, if they are not those in force */
  statusOf(head: RequestRow, { review }: ReviewInForce = this.services.rules.review(head.namespace, head.keys)): ApprovalStatus {
    const [{ namespace }, reviews] = [head, this.reviewsOf(head)];
    const counted = new Set<string>();
    const missing = reviews
      .filter(({ verdict }) => verdict === 'request-changes')
      .map(({ name, from }) => `${name} has requested changes${from === undefined ? '' : ` in #${from}`}`);
    const objections = missing.map((clause) => `${clause}.`);
    // Of several rules with the same approvers, the strictest says all.
    const needs = new Map<string, { readonly lacking: number; readonly text: string }>();
    const requirements = review.map(({ from, value: rule }) => {
      const validApprovals = reviews.filter(
        ({ id, verdict }) => verdict === 'approve' && isApprover(this.membershipById(id), rule.approvers, namespace),
      );
      for (const { id } of validApprovals) counted.add(id);
      const needsExtra = hasUnknownWriter(head, rule);
      const required = rule.approvals + (needsExtra ? 1 : 0);
      const lacking = required - validApprovals.length;
      if (lacking > 0) {
        const who = rule.approvers?.join(' or ') ?? 'editors or administrators';
        const why = needsExtra ? EXTRA_APPROVAL_TEXT : '';
        missing.push(`${policyName(from)} requires ${lacking} more ${lacking === 1 ? 'approval' : 'approvals'} from ${who}${why}`);
        const count = countOf(lacking, validApprovals.length === 0 ? 'approval' : 'more approval');
        const text = `Needs ${count}${rule.approvers === undefined ? '' : ` from ${who}`}${why}.`;
        if (lacking > (needs.get(who)?.lacking ?? 0)) needs.set(who, { lacking, text });
      }
      return {
        path: from,
        required,
        given: validApprovals.length,
        approvers: rule.approvers ?? null,
        ...(needsExtra && { extra: true as const }),
      };
    });
    return { requirements, counted: [...counted], missing, needs: [...objections, ...Array.from(needs.values(), ({ text }) => text)] };
  }
}
