/** Checks of the policy fields `review` and `emergency`, and of the access rules that they name. */
import type { PolicyContent, ReviewRule } from '../../../lib/contract/policy.ts';
import type { Query } from '../../state/types.ts';
import { linearizable } from '../../services/routing/linearizable.ts';
import { CLUSTER_GROUP } from '../../services/routing/placement.ts';
import type { Call } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import { ServiceError, invalidField } from '../../services/errors.ts';
import { Approvals, isApprover } from './approvals.ts';
import { policyName } from '../../services/rules/policy-names.ts';

const PAGE_ROWS = 200;

function additions(before: readonly string[] = [], after: readonly string[] = []): readonly string[] {
  return after.filter((name) => !before.includes(name));
}

/** Describes in which ways a change requires less review. */
export function reviewWeakenings(
  scopeName: string,
  { review: before, ...old }: PolicyContent,
  { review: after, emergency }: PolicyContent,
): readonly string[] {
  const weakenings = old.emergency === false && emergency !== false ? [`emergency publications become possible in ${scopeName}`] : [];
  if (before === undefined) return weakenings;
  if (after === undefined) return [...weakenings, `changes in ${scopeName} no longer need review`];
  if (after.approvals < before.approvals) weakenings.push(`required approvals go down from ${before.approvals} to ${after.approvals}`);
  if (before.approvers !== undefined && after.approvers === undefined) weakenings.push('every editor can approve');
  return [
    ...weakenings,
    ...additions([...(before.except ?? []), ...(old.except ?? [])], after.except).map((path) => `changes in ${path} no longer need review`),
    ...additions(before.approvers, after.approvers).map((name) => `users of the access rule ${name} can approve`),
    ...additions(before.trustedProposers, after.trustedProposers).map((name) => `requests by ${name} need no extra approval`),
  ];
}

/** @throws ServiceError `invalid-body` if `approvers` names an access rule that does not exist */
export function checkApprovers(services: Services, { approvers = [] }: ReviewRule): void {
  const approvals = new Approvals(services);
  const at = approvers.findIndex((name) => !approvals.hasRule(name));
  if (at === -1) return;
  throw invalidField(`/review/approvers/${at}`, `there is no access rule ${approvers[at]}: approvers are names of access rules`);
}

/** Number of known users who could approve everywhere below a path. */
export async function countApprovers(services: Services, call: Call, path: string, { approvers }: ReviewRule): Promise<number> {
  let count = 0;
  for (let after: string | null = null; ;) {
    const query: Query<'people'> = { type: 'people', after, rowsMax: PAGE_ROWS };
    const { rows, more } = (await services.reads.readCluster(query, linearizable(call), 'scan')).data;
    const approvals = new Approvals(services);
    count += rows.filter((user) => isApprover(approvals.membershipOf(user), approvers, path)).length;
    if (!more) return count;
    after = rows.at(-1)?.id ?? null;
  }
}

/** Warns of a rule that might block every change. An author's own approval does not count, so one more user is needed. */
export function approverShortage({ approvals }: ReviewRule, count: number): string | null {
  if (count > approvals) return null;
  return `${count} ${count === 1 ? 'user' : 'users'} could approve, but ${approvals + 1} are needed, because nobody approves their own request`;
}

/** @throws ServiceError `in-use` if a policy names the access rule */
export function checkRuleUnused({ engine }: Services, rule: string): void {
  for (const { name, content } of engine.read(CLUSTER_GROUP, { type: 'documents', kind: 'policy' }).data.rows) {
    const { approvers = [], trustedProposers = [] } = (JSON.parse(content ?? '{}') as PolicyContent).review ?? {};
    if (approvers.includes(rule) || trustedProposers.includes(rule))
      throw new ServiceError('in-use', `${policyName(name)} names the access rule ${rule}: remove it there first`);
  }
}
