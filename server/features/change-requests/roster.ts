/** The access of all users at one time, so that streams can tell which requests a change of users, groups or rules concerns. */
import type { AccessRule } from '../../../lib/contract/schemas/people.ts';
import { NO_CLAIMS } from '../../../lib/contract/users.ts';
import { type Claims, matchesRule } from '../../auth/access-rules.ts';
import type { Services } from '../../services/context.ts';
import { CLUSTER_GROUP } from '../../services/routing/placement.ts';
import type { PersonRow, RequestRow } from '../../state/types.ts';
import type { Membership } from '../../services/accounts.ts';
import { Approvals, isApprover } from './approvals.ts';
import { USERS_MAX } from './read.ts';

/** More users than a cluster keeps. */
const ROWS_MAX = 20_000;

export interface Roster {
  readonly approvals: Approvals;
  readonly users: ReadonlyMap<string, PersonRow>;
}

/** Users whose access has changed, by id. */
export type ChangedMembers = ReadonlyMap<string, { readonly before: Membership; readonly after: Membership }>;

const NOBODY: ChangedMembers = new Map();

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
    approvals.differingRules(last.roster.approvals).length === 0;
  const roster = isSame ? last.roster : { approvals, users: new Map(rows.map((row) => [row.id, row])) };
  latest.set(engine, { roster, epoch, commonIndex });
  return roster;
}

/** The last comparison with a roster, which all streams share. */
const comparisons = new WeakMap<Roster, { readonly after: WeakRef<Roster>; readonly members: ChangedMembers }>();

function matchesAny(rules: readonly AccessRule[], user: PersonRow | null): boolean {
  if (user === null || rules.length === 0) return false;
  const claims = JSON.parse(user.claims) as Claims;
  return rules.some((rule) => matchesRule(rule, user.issuer, claims));
}

/** Returns the users whose claims, access rules or grants differ. */
export function changedMembers(before: Roster, after: Roster): ChangedMembers {
  if (before === after) return NOBODY;
  const last = comparisons.get(before);
  if (last?.after.deref() === after) return last.members;
  const rules = after.approvals.differingRules(before.approvals);
  const changed = [...new Set([...before.users.keys(), ...after.users.keys()])].flatMap((id) => {
    const [old = null, current = null] = [before.users.get(id), after.users.get(id)];
    const hasSameClaims = old?.claims === current?.claims;
    // Each local user has a rule, so matching all users with all rules would take quadratic time.
    if (hasSameClaims && !matchesAny(rules, current)) return [];
    const member = { before: before.approvals.membershipOf(old), after: after.approvals.membershipOf(current) };
    return hasSameClaims && JSON.stringify(member.before) === JSON.stringify(member.after) ? [] : [[id, member] as const];
  });
  const members = new Map(changed);
  comparisons.set(before, { after: new WeakRef(after), members });
  return members;
}

/** Whether a change of other users shows in a request: in its approvals, or in the number of users who could approve it. */
export function concernsRequest({ rules }: Services, roster: Roster, members: ChangedMembers, row: RequestRow): boolean {
  const { namespace, keys, reviews, state } = row;
  const approvedBy = reviews.filter(({ id, verdict }) => verdict === 'approve' && members.has(id)).map(({ id }) => id);
  // The approval of a removed user disappears, even if it did not count.
  if (approvedBy.some((id) => roster.users.get(id)?.claims === NO_CLAIMS)) return true;
  const countsEligible = state === 'open' && roster.users.size <= USERS_MAX;
  const candidates = countsEligible ? [...members.values()] : approvedBy.flatMap((id) => members.get(id) ?? []);
  if (candidates.length === 0) return false;
  return rules
    .review(namespace, keys)
    .review.some(({ value: { approvers } }) =>
      candidates.some(({ before, after }) => isApprover(before, approvers, namespace) !== isApprover(after, approvers, namespace)),
    );
}
