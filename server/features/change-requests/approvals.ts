/** Who may see and approve change requests, and what a request still needs. An instance serves one operation, by this node's current rules. */
import { isDeepStrictEqual } from 'node:util';
import { actorKind } from '../../../lib/contract/names.ts';
import type { ReviewInForce, ReviewRule } from '../../../lib/contract/policy.ts';
import type { RequestSummary } from '../../../lib/contract/schemas/change-requests.ts';
import type { AccessRule } from '../../../lib/contract/schemas/people.ts';
import { countOf } from '../../../lib/kernel/count-of.ts';
import { type Claims, matchesRule, grantOf, grantsOf } from '../../auth/access-rules.ts';
import { type Grant, type Principal, hasRightIn } from '../../auth/principal.ts';
import { removedUserOf } from '../../auth/rule-table.ts';
import type { QueryResult, Participant, PersonRow, RequestHead, RequestRow } from '../../state/types.ts';
import { CLUSTER_GROUP } from '../../services/routing/placement.ts';
import type { Services } from '../../services/context.ts';
import type { Call } from '../../services/call.ts';
import { pendingDependencies } from './dependencies.ts';
import { LOCAL_ISSUER } from '../../../lib/contract/users.ts';
import { EXTRA_APPROVAL_TEXT } from '../../../lib/contract/change-requests.ts';
import { policyName } from '../../services/rules/policy-names.ts';

/** The access rules that a user or workload matches, and the grants that follow. */
export interface Membership {
  readonly rules: readonly string[];
  readonly grants: readonly Grant[];
}

export type Author = RequestHead['writers'][number];
type Opened = Pick<RequestHead, 'namespace' | 'author' | 'writers' | 'createdMs'>;

export function authorOf({ author, writers }: Opened): Author {
  return { id: author.id, aliases: writers[0]?.aliases ?? [] };
}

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

export class Approvals {
  readonly #services: Pick<Services, 'engine' | 'reads' | 'rules' | 'accessRules'>;
  readonly #accessRules: ReadonlyMap<string, AccessRule>;
  readonly #users = new Map<string, Membership>();
  readonly #removals = new Map<string, QueryResult<'userRemoval'>>();
  /** Names of the rules that were saved for a user who has been removed since. */
  readonly #voidRules = new Set<string>();

  constructor(services: Pick<Services, 'engine' | 'reads' | 'rules' | 'accessRules'>) {
    this.#services = services;
    const { rows } = services.engine.read(CLUSTER_GROUP, { type: 'documents', kind: 'access-rule' }).data;
    this.#accessRules = new Map(
      rows.map((row) => {
        const rule = JSON.parse(row.content ?? '{}') as AccessRule;
        if (removedUserOf(services.engine, rule, row) !== undefined) this.#voidRules.add(row.name);
        return [row.name, rule];
      }),
    );
  }

  hasRule(name: string): boolean {
    return this.#accessRules.has(name);
  }

  /** Returns the access rules that were added, removed, changed or voided, in both versions. */
  differingRules(other: Approvals): readonly AccessRule[] {
    return [...new Set([...this.#accessRules.keys(), ...other.#accessRules.keys()])].flatMap((name) => {
      const versions = [this, other].map((one) => (one.#voidRules.has(name) ? undefined : one.#accessRules.get(name)));
      return isDeepStrictEqual(versions[0], versions[1]) ? [] : versions.filter((rule) => rule !== undefined);
    });
  }

  #match(issuer: string, claims: Claims): Membership {
    if (issuer === LOCAL_ISSUER && !this.#services.accessRules.localUsers) return { rules: [], grants: [] };
    const matching = new Map(
      [...this.#accessRules].filter(([name, rule]) => !this.#voidRules.has(name) && matchesRule(rule, issuer, claims)),
    );
    return { rules: [...matching.keys()], grants: grantsOf([...matching.values()], issuer, claims) };
  }

  membershipOf(user: Pick<PersonRow, 'issuer' | 'claims'> | null): Membership {
    return user === null ? { rules: [], grants: [] } : this.#match(user.issuer, JSON.parse(user.claims) as Claims);
  }

  membershipById(id: string): Membership {
    const membership = this.#users.get(id) ?? this.membershipOf(this.#services.engine.read(CLUSTER_GROUP, { type: 'person', id }).data);
    this.#users.set(id, membership);
    return membership;
  }

  /**
   * Whether a user was removed after taking part in a request, so that whoever has their id now is somebody else. Older steps have no
   * epoch: they count as before the removal if the request is.
   */
  #isRemoved({ id, epoch }: Participant, { createdMs }: Opened): boolean {
    const { engine } = this.#services;
    if (!this.#removals.has(id)) {
      const user = engine.read(CLUSTER_GROUP, { type: 'person', id }).data;
      this.#removals.set(id, user && engine.read(CLUSTER_GROUP, { type: 'userRemoval', issuer: user.issuer, subject: user.subject }).data);
    }
    const removal = this.#removals.get(id) ?? null;
    return removal !== null && (epoch === undefined ? createdMs <= removal.timeMs : epoch < removal.index);
  }

  /** Whether this very account opened a request. */
  isOpenedBy(keyId: string, head: Opened): boolean {
    return head.author.id === keyId && !this.#isRemoved(head.author, head);
  }

  /** The reviews of a request. Approvals by removed users are void, unless it was published with them. */
  reviewsOf(head: RequestHead): RequestHead['reviews'] {
    return head.reviews.filter((review) => head.state === 'published' || review.verdict !== 'approve' || !this.#isRemoved(review, head));
  }

  /** What `trustedProposers` may call the caller, besides its id. */
  aliasesOf({ keyId, name, vouched }: Principal): readonly string[] {
    if (vouched !== undefined) return this.#match(vouched.issuer, vouched.claims).rules;
    return actorKind(keyId) === 'key' ? [name] : [];
  }

  asAuthor(principal: Principal): Author {
    return { id: principal.keyId, aliases: this.aliasesOf(principal) };
  }

  isAuthor(principal: Principal, head: RequestHead): boolean {
    return this.hasAuthor(head, this.asAuthor(principal));
  }

  /**
   * Whether somebody opened a request. A pipeline outlives its credentials: a rotated API key keeps its name, and some issuers give each
   * job another subject, so workloads are the same if the same access rule lets them write.
   */
  hasAuthor(head: Opened, { id, aliases }: Author): boolean {
    const { namespace, author, writers } = head;
    if (this.isOpenedBy(id, head)) return true;
    const kind = actorKind(author.id);
    if (kind === 'person' || kind !== actorKind(id)) return false;
    const sharedAliases = aliases.filter((alias) => writers[0]?.aliases.includes(alias));
    if (kind === 'key') return sharedAliases.length > 0;
    return hasRightIn(
      [...this.#accessRules].filter(([name]) => sharedAliases.includes(name)).map(([, rule]) => grantOf(rule)),
      'write',
      namespace,
    );
  }

  /** Whether a publication has to wait: for approvals, for the part before, or for a request that it depends on. */
  async mustWait(call: Call, row: RequestRow): Promise<boolean> {
    return (
      row.waitsFor !== undefined ||
      this.statusOf(row).missing.length > 0 ||
      (await pendingDependencies(this.#services, call, row)).length > 0
    );
  }

  /** Whether the caller is an approver under some policy of the keys. Without any, the editors of the namespace may review. */
  mayReview({ keyId, grants }: Principal, { namespace, keys }: Pick<RequestRow, 'namespace' | 'keys'>): boolean {
    if (actorKind(keyId) !== 'person') return false;
    const user = this.membershipById(keyId);
    // A personal key that its owner has limited to reading does not approve in their name.
    if (!hasRightIn(grants, hasRightIn(user.grants, 'write', namespace) ? 'write' : 'read', namespace)) return false;
    const { review } = this.#services.rules.review(namespace, keys);
    return review.length === 0
      ? isApprover(user, null, namespace)
      : review.some(({ value }) => isApprover(user, value.approvers, namespace));
  }

  maySeeAny(principal: Principal, namespace: string): boolean {
    if (hasRightIn(principal.grants, 'write', namespace)) return true;
    return this.mayReview(principal, { namespace, keys: ['', ...this.#services.rules.folders(namespace)] });
  }

  /** A viewer who approves only for some keys sees the requests with such a key. Most finished ones list no keys, so a review counts too. */
  maySee(principal: Principal, row: RequestRow): boolean {
    const { namespace, keys, reviews } = row;
    if (row.isPrivate && !this.isOpenedBy(principal.keyId, row)) return false;
    if (hasRightIn(principal.grants, 'write', namespace) || this.mayReview(principal, { namespace, keys: ['', ...keys] })) return true;
    return reviews.some(({ id }) => id === principal.keyId) && this.maySeeAny(principal, namespace);
  }

  /** @param review the rules to apply, if they are not those in force */
  statusOf(head: RequestRow, { review }: ReviewInForce = this.#services.rules.review(head.namespace, head.keys)): ApprovalStatus {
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
