/** The access of all users at one time, so that streams can tell which requests a change of users, groups or rules concerns. */
import { NO_CLAIMS } from '../../../lib/contract/users.ts';
import type { Services } from '../../services/context.ts';
import { CLUSTER_GROUP } from '../../services/routing/placement.ts';
import type { PersonRow, RequestRow } from '../../state/types.ts';
import { Approvals, type Membership, isApprover } from './approvals.ts';
import { USERS_MAX } from './read.ts';

/** More users than a cluster keeps. */
const ROWS_MAX = 20_000;

export interface Roster {
  readonly approvals: Approvals;
  readonly users: ReadonlyMap<string, PersonRow>;
}

export interface ChangedMember {
  readonly id: string;
  readonly before: Membership;
  readonly after: Membership;
}

const latest = new WeakMap<Services['engine'], { readonly roster: Roster; readonly epoch: number; readonly commonIndex: number }>();

/** Returns the present roster, which all streams of a node share. It stays the same object until a user's claims or a rule change. */
export function rosterOf(services: Services): Roster {
  const { engine, rules } = services;
  const [last, epoch, { commonIndex }] = [latest.get(engine), rules.epoch(), engine.view(CLUSTER_GROUP)];
  // A first sign-in begins no epoch. It matters only while requests count their possible approvers.
  if (last?.epoch === epoch && (last.commonIndex === commonIndex || last.roster.users.size > USERS_MAX)) return last.roster;
  const { rows } = engine.read(CLUSTER_GROUP, { type: 'people', after: null, rowsMax: ROWS_MAX }).data;
  const approvals = new Approvals(services);
  const isSame =
    last?.roster.users.size === rows.length &&
    rows.every(({ id, claims }) => last.roster.users.get(id)?.claims === claims) &&
    approvals.hasSameRules(last.roster.approvals);
  const roster = isSame ? last.roster : { approvals, users: new Map(rows.map((row) => [row.id, row])) };
  latest.set(engine, { roster, epoch, commonIndex });
  return roster;
}

/** The last comparison with a roster, which all streams share. */
const comparisons = new WeakMap<Roster, { readonly after: WeakRef<Roster>; readonly members: readonly ChangedMember[] }>();

/** Returns the users whose claims, access rules or grants differ. */
export function changedMembers(before: Roster, after: Roster): readonly ChangedMember[] {
  if (before === after) return [];
  const last = comparisons.get(before);
  if (last?.after.deref() === after) return last.members;
  const hasSameRules = after.approvals.hasSameRules(before.approvals);
  const members = [...new Set([...before.users.keys(), ...after.users.keys()])].flatMap((id) => {
    const [old = null, current = null] = [before.users.get(id), after.users.get(id)];
    const hasSameClaims = old?.claims === current?.claims;
    if (hasSameClaims && hasSameRules) return [];
    const member = { id, before: before.approvals.membershipOf(old), after: after.approvals.membershipOf(current) };
    return hasSameClaims && JSON.stringify(member.before) === JSON.stringify(member.after) ? [] : member;
  });
  comparisons.set(before, { after: new WeakRef(after), members });
  return members;
}

/** Whether a change of other users shows in a request: in its approvals, or in the number of users who could approve it. */
export function concernsRequest({ rules }: Services, roster: Roster, members: readonly ChangedMember[], row: RequestRow): boolean {
  const { namespace, keys, reviews, state } = row;
  const { review } = rules.review(namespace, keys);
  const countsEligible = state === 'open' && roster.users.size <= USERS_MAX;
  return members.some(({ id, before, after }) => {
    const hasApproved = reviews.some((one) => one.id === id && one.verdict === 'approve');
    // The approval of a removed user disappears, even if it did not count.
    if (hasApproved && roster.users.get(id)?.claims === NO_CLAIMS) return true;
    return (
      (hasApproved || countsEligible) &&
      review.some(({ value: { approvers } }) => isApprover(before, approvers, namespace) !== isApprover(after, approvers, namespace))
    );
  });
}
