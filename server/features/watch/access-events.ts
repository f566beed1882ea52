/** Tells a console what a change of users, groups or access rules means for it. Most callers may not see the audit events of those. */
import type { AccessEvent } from '../../../lib/contract/schemas/access.ts';
import type { Call } from '../../services/call.ts';
import type { Services } from '../../services/context.ts';
import type { StreamEvent } from '../../services/streams/stream-event.ts';
import { approvalsEvents } from '../change-requests/events.ts';
import { type Roster, changedMembers, rosterOf } from '../change-requests/roster.ts';
import { whoAmI } from '../identity/session.ts';

export class AccessFollower {
  readonly #services: Services;
  #roster: Roster;
  /** The session that was sent last, as JSON. */
  #session = '';

  /** Create it before the start of the stream is known, so that no change falls between the two. */
  constructor(services: Services) {
    this.#services = services;
    this.#roster = rosterOf(services);
  }

  /** @param missingGroups groups that the stream goes without */
  async next(call: Call, missingGroups: ReadonlySet<string>): Promise<readonly StreamEvent[]> {
    const data: AccessEvent = { session: whoAmI(this.#services, call.principal) };
    const [session, roster] = [this.#session, this.#roster];
    [this.#session, this.#roster] = [JSON.stringify(data), rosterOf(this.#services)];
    const members = changedMembers(roster, this.#roster);
    return [
      ...(session === this.#session ? [] : [{ event: 'access', data }]),
      ...(members.size === 0 ? [] : await approvalsEvents(this.#services, call, this.#roster, members, missingGroups)),
    ];
  }
}
