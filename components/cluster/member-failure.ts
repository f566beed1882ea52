import { membersText } from '../catalogue/members.ts';
import { outcomeOf } from '../entries/editor/use-save.ts';

/** Time limit for a change of members. It is longer than an election and the steps of the change. */
export const MEMBERS_MS = 20_000;

export interface MemberFailure {
  /** Whether the change may have taken effect although the request failed. */
  readonly unknown: boolean;
  readonly title: string;
  readonly body: string;
}

/** Describes why a change of members has failed, or may have failed. */
export function memberFailure(error: Error): MemberFailure {
  const unknown = outcomeOf(error).kind === 'unknown';
  return unknown
    ? { unknown, title: membersText.unknownTitle, body: membersText.unknown }
    : { unknown, title: membersText.failed, body: `${error.message.charAt(0).toUpperCase()}${error.message.slice(1).replace(/\.$/, '')}.` };
}
