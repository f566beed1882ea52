import { confOf } from '../raft/confchange.ts';
import type { ConfState } from '../raft/types.ts';

/** Names and addresses of a member, as configuration changes (`ConfChange.context`) and the state contain them. */
export interface MemberInfo {
  /** Raft id: `name@incarnation`. */
  readonly id: string;
  readonly name: string;
  readonly incarnation: string;
  /** `host:port` of the peer port, as other nodes reach it. */
  readonly peer: string;
  /** Base URL of the public port, as clients reach it. */
  readonly url: string;
  /**
   * Random token from the disk of a member that was added to a formed cluster, so that no other disk can join in its name. Null until the
   * member has joined.
   */
  readonly claim?: string | null | undefined;
  /** Id of the member that this one replaces when it becomes a voter. */
  readonly replaces?: string | undefined;
  /** Set for a learner that is not promoted until an administrator asks for it. */
  readonly readReplica?: true | undefined;
}

/** Returns the configuration with these members as voters and no change under way. */
export function confOfMembers(members: readonly MemberInfo[]): ConfState {
  return confOf(members.map(({ id }) => id).toSorted());
}
